import { Option, type Command } from "commander";
import { collect } from "../../../runtime/repeated-options.ts";
import { defined, given } from "../../../model/defined.ts";
import { isNamePattern } from "../../../model/job/selection/job-word.ts";
import { STATES, UNENDED } from "../../../model/job/selection/selection.ts";
import { jobNumber, print, terminalWidth, withMesh, type Bind, type Cli } from "../../cli.ts";
import type { Job, JobsOptions, Mesh } from "../../client/client.ts";
import { EXIT } from "../../exit-code.ts";
import { jsonDocument } from "../../output/json.ts";
import { live } from "../../output/live.ts";
import { beginOf } from "../time-flags.ts";
import type { ChoiceFlags } from "./choice/chosen-jobs.ts";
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
/** Without `--limit`, a table has up to so many jobs that have not ended, however old they are. */
const UNENDED_ROWS_MAX = 100;

/** `gpumesh job list` */
export function addListCommand(group: Command, bind: Bind, name = "list"): void {
  const command = group
    .command(name)
    .description("jobs, the newest first; without --limit, the table also has older ones that have not ended")
    .addOption(new Option("--state <states...>", "only jobs in these states").choices(STATES))
    .option("--user <name>", "only the jobs of this user, or me; may be given again", collect)
    .option(
      "--name <name>",
      "only the jobs of this name, which may hold * and ?; may be given again",
      collect,
    )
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
        users: options.user?.includes("all")
          ? undefined
          : options.user?.map((user) => (user === "me" ? mesh.user : user)),
        ...(options.name?.some(isNamePattern)
          ? { namePatterns: [...options.name] }
          : { names: options.name?.slice() }),
        command: options.search,
        sinceMs,
      });
      const asked = {
        states: options.state ?? [],
        limit,
        array,
        ...(Object.keys(filter).length > 0 && { filter }),
      };
      const show = (width: number) => showJobs(cli, mesh, asked, width, options.limit === undefined);
      if (options.output === "json") {
        const list = await mesh.jobs(asked);
        await print(cli, jsonDocument(list));
        noteMore(cli, list.more);
      } else if (options.watch === true) await live(cli, async (width) => (await show(width)).text);
      else {
        const { text, more, moreUnended } = await show(terminalWidth(cli));
        await print(cli, text);
        noteMore(cli, more, moreUnended);
      }
      return EXIT.ok;
    });
  });
}

/** Scripts read the columns of piped output, so those stay. They also serve for very long lists. */
export async function showJobs(
  { stdout }: Pick<Cli, "stdout">,
  mesh: Mesh,
  asked: JobsOptions,
  width: number,
  addsUnended = false,
): Promise<{ readonly text: string; readonly more: number; readonly moreUnended: number }> {
  const { states = [] } = asked;
  const unended = UNENDED.filter((state) => states.length === 0 || states.includes(state));
  const second = addsUnended && unended.length > 0 && { ...asked, states: unended, limit: UNENDED_ROWS_MAX };
  const summaries = stdout.columns === undefined ? null : await summarizeJobs(mesh, asked);
  if (summaries !== null) {
    const others = second && summaries.more > 0 ? await summarizeJobs(mesh, second) : null;
    const { jobs, ...counts } = withOlder(summaries, others);
    return { text: summaryTable(jobs, width), ...counts };
  }
  const listRows = (options: JobsOptions) => mesh.jobs({ ...options, withoutSpec: true });
  const list = await listRows(asked);
  const { jobs, ...counts } = withOlder(list, second && list.more > 0 ? await listRows(second) : null);
  return { text: jobTable(jobs, Date.now(), width), ...counts };
}

interface Rows<Row> {
  readonly jobs: readonly Row[];
  readonly more: number;
}

/** The newest jobs, and after them the older ones of `unended`. */
function withOlder<Row extends Pick<Job, "id">>(newest: Rows<Row>, unended: Rows<Row> | null) {
  const oldest = newest.jobs.at(-1)?.id ?? 0;
  const older = unended?.jobs.filter(({ id }) => id < oldest) ?? [];
  return {
    jobs: [...newest.jobs, ...older],
    more: newest.more - older.length,
    moreUnended: unended?.more ?? 0,
  };
}

/** Null if one reply does not have all rows. */
async function summarizeJobs(
  mesh: Mesh,
  { states = [], limit = Infinity, array = 0, filter = {} }: JobsOptions,
) {
  const { jobs, total } = await mesh.searchJobs({
    states: [...states],
    limit: Math.min(limit, ROWS_MAX),
    arrayId: array,
    withFailedTasks: true,
    filter,
  });
  return jobs.length === Math.min(limit, total) ? { jobs, more: total - jobs.length } : null;
}
