import { Option, type Command } from "commander";
import { collect } from "../../../runtime/repeated-options.ts";
import { foldCommand, foldText } from "../../../scheduler/model/text/search.ts";
import { hasErrorCode } from "../../../runtime/errors.ts";
import { defined, given } from "../../../scheduler/model/defined.ts";
import { jobNumber, print, terminalWidth, withMesh, type Bind, type Cli } from "../../cli.ts";
import type { Job, JobList, JobsOptions, Mesh } from "../../client/client.ts";
import { EXIT } from "../../exit-code.ts";
import { jsonDocument } from "../../output/json.ts";
import { live } from "../../output/live.ts";
import { beginOf } from "../time-flags.ts";
import { STATES, type ChoiceFlags } from "./choice/chosen-jobs.ts";
import { jobTable, summaryTable } from "./job-table.ts";
import { jobsShown, LIMIT_OPTION, noteMore } from "./jobs-shown.ts";

interface ListFlags extends Pick<ChoiceFlags, "state"> {
  readonly user?: readonly string[];
  readonly name?: readonly string[];
  readonly since?: string;
  readonly search?: string;
  readonly array?: string;
  readonly limit?: string;
  readonly watch?: true;
}

/** One reply of SearchJobs has at most so many. */
const ROWS_MAX = 1_000;

/** `gpumesh job list` */
export function addListCommand(group: Command, bind: Bind, name = "list"): void {
  const command = group
    .command(name)
    .description("jobs, the newest first")
    .addOption(new Option("--state <states...>", "only jobs in these states").choices(STATES))
    .option("--user <name>", "only the jobs of this user, or me; may be given again", collect)
    .option("--name <name>", "only the jobs of this name; may be given again", collect)
    .option("--since <time>", "leave out jobs that ended before: 7d ago, or 2026-12-24")
    .option("--search <text>", "only jobs with this text in their command, in any case")
    .option("--array <id>", "the tasks of this array")
    .option("-w, --watch", "show them live until Ctrl-C")
    .option(...LIMIT_OPTION);
  bind<ListFlags>(command, async (cli, options) => {
    const array = options.array === undefined ? 0 : jobNumber(options.array);
    const limit = jobsShown(options);
    const sinceMs = given(options.since, (text) => beginOf("--since", text, Date.now()));
    return withMesh(cli, options, async (mesh) => {
      const filter = defined({
        users: options.user?.map((user) => (user === "me" ? mesh.user : user)),
        names: options.name?.slice(),
        command: options.search,
        sinceMs,
      });
      const asked = {
        states: options.state ?? [],
        limit,
        array,
        ...(Object.keys(filter).length > 0 && { filter }),
      };
      if (options.output === "json") {
        const list = await listJobs(mesh, asked);
        await print(cli, jsonDocument(list));
        noteMore(cli, list.more);
      } else if (options.watch === true)
        await live(cli, async (width) => (await showJobs(cli, mesh, asked, width)).text);
      else {
        const { text, more } = await showJobs(cli, mesh, asked, terminalWidth(cli));
        await print(cli, text);
        noteMore(cli, more);
      }
      return EXIT.ok;
    });
  });
}

/** Scripts read the columns of piped output, so those stay. They also serve for an older leader, and for very long lists. */
export async function showJobs(
  { stdout }: Pick<Cli, "stdout">,
  mesh: Mesh,
  asked: JobsOptions,
  width: number,
): Promise<{ readonly text: string; readonly more: number }> {
  const summaries = stdout.columns === undefined ? null : await summarizeJobs(mesh, asked);
  if (summaries !== null) return { text: summaryTable(summaries.jobs, width), more: summaries.more };
  const { jobs, more } = await listJobs(mesh, asked);
  return { text: jobTable(jobs, Date.now(), width), more };
}

async function summarizeJobs(
  mesh: Mesh,
  { states = [], limit = Infinity, array = 0, filter = {} }: JobsOptions,
) {
  try {
    const search = { states: [...states], limit: Math.min(limit, ROWS_MAX), arrayId: array, filter };
    const { jobs, total } = await mesh.searchJobs(search);
    const isWhole =
      jobs.length === Math.min(limit, total) && jobs.every(({ command }) => command !== undefined);
    return isWhole ? { jobs, more: total - jobs.length } : null;
  } catch (error) {
    if (hasErrorCode(error, "UNIMPLEMENTED")) return null;
    throw error;
  }
}

/** Older leaders ignore the filter, or a part of it. Then the client reads on, and filters by itself. */
async function listJobs(mesh: Mesh, asked: JobsOptions): Promise<JobList> {
  const { limit = Infinity, filter: { users, names, sinceMs = 0, command = "" } = {} } = asked;
  const passes = (job: Job): boolean =>
    (users?.includes(job.submittedBy) ?? true) &&
    (names?.includes(job.name) ?? true) &&
    (job.endedAtMs || Infinity) >= sinceMs &&
    foldCommand(job.invocation?.command ?? "").includes(foldText(command));
  const list = await mesh.jobs(asked);
  if (list.jobs.every(passes)) return list;
  const jobs = (await mesh.jobs({ ...asked, limit: Infinity })).jobs.filter(passes);
  return { jobs: jobs.slice(0, limit), more: Math.max(0, jobs.length - limit) };
}
