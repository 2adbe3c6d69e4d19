import { Option, type Command } from "commander";
import { namesOne, parseJobWord } from "../../../model/job/selection/job-word.ts";
import { collect } from "../../../runtime/repeated-options.ts";
import type { Job, LogsOptions, Mesh, Selected } from "../../client/client.ts";
import { note, withMesh, type Bind, type Cli, type GlobalOptions } from "../../cli.ts";
import { noteLeftOut } from "../submit/code/left-out.ts";
import { addChoice, type ChoiceFlags } from "./choice/chosen-jobs.ts";
import { checkSelection, selectJobs } from "./choice/job-words.ts";
import { CliError, EXIT } from "../../exit-code.ts";
import { beginOf } from "../time-flags.ts";
import { wholeNumber } from "../whole-number.ts";
import { copyLogs } from "./copy-logs.ts";
import { describeEnd } from "./describe-job.ts";
import { copyGroupLogs, findJob } from "./group-logs.ts";
import { describeOtherAttempts } from "./other-attempts.ts";
import { defined } from "../../../model/defined.ts";

interface LogsFlags extends ChoiceFlags {
  readonly follow?: true;
  readonly timestamps?: true;
  readonly attempt?: string;
  readonly tail?: string;
  readonly since?: string;
  readonly command?: readonly string[];
  readonly rank?: string;
  readonly stderrOnly?: true;
  readonly stdoutOnly?: true;
}

/** `gpumesh job logs` */
export function addJobLogsCommand(group: Command, bind: Bind): void {
  const command = group
    .command("logs")
    .description("the output of jobs, components, arrays or sweeps: stdout on stdout, stderr on stderr")
    .option("-f, --follow", "continue until the job has ended; Ctrl-C leaves the job running")
    .option("-n, --tail <lines>", "begin with so many last lines of each command")
    .option("--since <time>", "begin with what was written since then, such as 10m or 2026-12-24T18:00Z")
    .option("-t, --timestamps", "begin each line with the time when the job wrote it, in UTC")
    .option("--attempt <number>", "only this attempt (default: the newest, with -f also those after it)")
    .option("--command <name>", "only this command, e.g. task-0; may be repeated", collect)
    .addOption(new Option("--rank <number>", "only this rank").conflicts("command"))
    .addOption(new Option("--stdout-only", "leave stderr out").conflicts("stderrOnly"))
    .addOption(new Option("--stderr-only", "leave stdout out").conflicts("stdoutOnly"));
  bind<LogsFlags>(addChoice(command), async (cli, options, words) => {
    const selection = { words, states: options.state, user: options.user, purpose: "logs" } as const;
    checkSelection(selection);
    const chosen = logsOptions(options);
    // The form of the output does not depend on how many jobs a pattern matches.
    const isOne = words.length === 1 && words.map(parseJobWord).every(namesOne);
    return withMesh(cli, options, async (mesh) => {
      const selected = (await selectJobs(cli, mesh, selection)).toSorted((a, b) => a.id - b.id);
      return showLogs(cli, options, mesh, { selected, isOne }, chosen);
    });
  });
}

async function showLogs(
  cli: Cli,
  options: GlobalOptions,
  mesh: Mesh,
  { selected, isOne }: { readonly selected: readonly Selected[]; readonly isOne: boolean },
  { logs, rank }: Chosen,
): Promise<number> {
  const ids = selected.map(({ id }) => id);
  // The main component has the number of the whole, so only its label tells them apart.
  const components = new Map(
    selected.flatMap(({ id, label }) =>
      label.startsWith(`${id}+`) ? [[id, label.slice(`${id}+`.length)]] : [],
    ),
  );
  const detached = new AbortController();
  const release = cli.onInterrupt(() => detached.abort());
  let isCut = false;
  const asked = { ...logs, onTailCut: () => void (isCut = true), signal: detached.signal };
  const check = async (job: Job) => (rank === undefined ? undefined : checkRank(job, rank));
  try {
    const only = isOne && ids[0] !== undefined ? await findJob(mesh, ids[0]) : null;
    if (only) await check(only);
    if (only && logs.attempt === undefined) noteOtherAttempts(cli, only);
    const { lost, hasGap } = await (only?.array === null
      ? copyLogs(cli, options, mesh, only.id, {
          ...asked,
          ...defined({ component: components.get(only.id) }),
        })
      : copyGroupLogs(cli, options, mesh, ids, { ...asked, check, components }));
    if (isCut)
      note(cli, `\nThe lines are too long for --tail, so their start is cut. To see all, leave it out`);
    // The job may have failed before it wrote any output.
    const job = only && logs.follow === true ? await mesh.job(only.id) : null;
    if (job?.state === "failed" || job?.state === "cancelled") note(cli, describeEnd(job));
    if (job) await noteLeftOut(cli, job);
    return lost > 0 || hasGap ? EXIT.failed : EXIT.ok;
  } catch (error) {
    if (!detached.signal.aborted) throw error;
    const again = isOne
      ? `the job continues. To follow it again: gpumesh job logs -f ${selected[0]?.label}`
      : "the jobs continue.";
    note(cli, `\nDetached; ${again}`);
    return EXIT.interrupted;
  } finally {
    release();
  }
}

function noteOtherAttempts(cli: Cli, job: Job): void {
  // The servers of an attempt may have output although the main component has none.
  if (job.components.length > 0) {
    const shown = job.attempts.findLast(({ placedAtMs }) => placedAtMs <= job.startedAtMs);
    const others = shown && describeOtherAttempts(job, shown.number);
    return others ? note(cli, others) : undefined;
  }
  const shown = job.attempts.findLast(({ startedAtMs }) => startedAtMs > 0);
  const withOutput = job.attempts.filter(({ parts }) => parts.some(({ commands }) => commands.length > 0));
  const others = shown && describeOtherAttempts({ ...job, attempts: withOutput }, shown.number);
  if (others) note(cli, others);
}

interface Chosen {
  readonly logs: LogsOptions;
  readonly rank: number | undefined;
}

/** Where mpirun starts the ranks, they have no output of their own. */
async function checkRank({ id, specJson }: Job, rank: number): Promise<void> {
  const { isUnderMpirun } = await import("../../../model/job/ranks.ts");
  const { parseJobSpec } = await import("../../../model/schemas.ts");
  const spec = parseJobSpec(specJson);
  if (spec.kind === "malformed" || !isUnderMpirun(spec.value)) return;
  throw new CliError(
    `cannot show only rank ${rank}: mpirun merges the output of all ranks of job ${id}. Leave out --rank`,
    EXIT.usage,
  );
}

function logsOptions(flags: LogsFlags): Chosen {
  const attempt = flags.attempt === undefined ? undefined : Number(flags.attempt);
  if (attempt !== undefined && (!Number.isInteger(attempt) || attempt < 1)) {
    throw new CliError(`--attempt ${JSON.stringify(flags.attempt)}: give a number of 1 or more`, EXIT.usage);
  }
  const tail = wholeNumber("--tail", flags.tail);
  const sinceMs = flags.since === undefined ? undefined : beginOf("--since", flags.since, Date.now());
  const rank = wholeNumber("--rank", flags.rank);
  const commands = rank === undefined ? flags.command : [`task-${rank}`];
  const logs = {
    follow: flags.follow === true,
    timestamps: flags.timestamps === true,
    inOrder: true,
    ...(tail === undefined ? {} : { tail }),
    ...(sinceMs === undefined ? {} : { sinceMs }),
    ...(attempt === undefined ? {} : { attempt }),
    ...(commands === undefined ? {} : { commands }),
    stream: flags.stdoutOnly === true ? "stdout" : flags.stderrOnly === true ? "stderr" : "both",
  } as const;
  return { logs, rank };
}
