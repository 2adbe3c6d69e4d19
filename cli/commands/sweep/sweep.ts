import { createHash } from "node:crypto";
import { dirname } from "node:path";
import { Option, type Command } from "commander";
import type { Job, Mesh, Sweep } from "../../client/client.ts";
import { jobNumber, note, present, withMesh, type Bind, type GlobalOptions } from "../../cli.ts";
import { CliError, EXIT } from "../../exit-code.ts";
import { facts, table } from "../../output/table.ts";
import { instant } from "../../output/times.ts";
import { parametersOf } from "../job/describe-job.ts";
import {
  addFile,
  fileOf,
  noteOddLetter,
  printFaults,
  readJobFile,
  type FileOption,
} from "../submit/job-file.ts";
import { jobsShown, LIMIT_OPTION, noteMore } from "../job/jobs-shown.ts";
import { measureAll, metricOf, PICKS, type MetricPick } from "./metric.ts";

/** `gpumesh sweep create|list|show|stop|resubmit-failed|best` */
export function addSweepCommands(program: Command, bind: Bind): void {
  const group = program.command("sweep").description("run jobs that differ only in their parameters");
  addCreateCommand(group, bind);
  addListCommand(group, bind);
  addShowCommand(group, bind);
  addChangeCommand(group, bind, {
    name: "stop",
    description: "end the trials that have not ended, and submit no more trials",
    change: (mesh, id) => mesh.stopSweep(id),
  });
  addChangeCommand(group, bind, {
    name: "resubmit-failed",
    description: "submit failed and cancelled trials again",
    change: (mesh, id) => mesh.resubmitSweep(id),
  });
  addBestCommand(group, bind);
}

function addCreateCommand(group: Command, bind: Bind): void {
  const command = group
    .command("create")
    .description("submit a sweep; the same file again makes no new sweep")
    .option("--again", "make a new sweep, even if the file was submitted before");
  addFile(command, "the sweep file: YAML or JSON; - for stdin");
  bind<FileOption & { readonly again?: true }>(command, async (cli, options, words) => {
    const path = fileOf(options, words);
    const { expandFileParameters } = await import("../submit/file-parameters.ts");
    const text = await readJobFile(cli, path);
    const file = await expandFileParameters(text, dirname(path));
    const requestId = createHash("sha256").update(file).digest("hex");
    return withMesh(cli, options, async (mesh) => {
      const submitted = await mesh.createSweep(file, options.again === true ? {} : { requestId });
      if (submitted.kind === "faults")
        return printFaults(cli, options, { jobId: 0, faults: submitted.faults });
      const { jobId: sweepId } = submitted;
      const { wasThere } = submitted;
      noteOddLetter(cli, path, text);
      await present(cli, options, { sweepId, wasThere }, () => `${sweepId}\n`);
      if (options.output === "json") return EXIT.ok;
      if (wasThere) {
        const { submittedAtMs } = await mesh.sweep(sweepId);
        const made = `Sweep ${sweepId} was made from the same file at ${instant(submittedAtMs)}`;
        note(cli, `${made}: nothing was submitted. For a new one add --again`);
      }
      note(cli, `To see its progress: gpumesh sweep show ${sweepId}`);
      return EXIT.ok;
    });
  });
}

function addListCommand(group: Command, bind: Bind): void {
  const command = group
    .command("list")
    .description("sweeps, the newest first")
    .option(...LIMIT_OPTION);
  bind<{ readonly limit?: string }>(command, async (cli, options) => {
    const limit = jobsShown(options);
    return withMesh(cli, options, async (mesh) => {
      const list = await mesh.sweeps({ limit });
      await present(cli, options, list, (width) => table(LIST_TITLES, list.sweeps.map(listRow), width));
      noteMore(cli, list.more);
      return EXIT.ok;
    });
  });
}

const LIST_TITLES = ["ID", "NAME", "SUBMITTED", "BY", "TRIALS"];

function listRow(sweep: Sweep): readonly string[] {
  const { id, name, submittedAtMs, submittedBy, stopped } = sweep;
  const trials = stopped === "" ? trialsOf(sweep) : `${trialsOf(sweep)}; ${stopped}`;
  return [String(id), name, instant(submittedAtMs), submittedBy, trials];
}

function addShowCommand(group: Command, bind: Bind): void {
  const command = group
    .command("show")
    .description("the progress of a sweep, and its newest trials")
    .argument("<id>", "the sweep's number")
    .option(...LIMIT_OPTION);
  bind<{ readonly limit?: string }>(command, async (cli, options, [word]) => {
    const id = jobNumber(word);
    const limit = jobsShown(options);
    return withMesh(cli, options, async (mesh) => {
      const sweep = await mesh.sweep(id);
      const { jobs: trials, more } = await mesh.jobs({ sweep: id, limit });
      await present(cli, options, { sweep, trials, more }, () => describeSweep(sweep, trials));
      noteMore(cli, more);
      return EXIT.ok;
    });
  });
}

interface Change {
  readonly name: string;
  readonly description: string;
  readonly change: (mesh: Mesh, id: number) => Promise<Sweep>;
}

function addChangeCommand(group: Command, bind: Bind, { name, description, change }: Change): void {
  const command = group.command(name).description(description);
  bind(command.argument("<id>", "the sweep's number"), async (cli, options, [word]) => {
    const id = jobNumber(word);
    return withMesh(cli, options, async (mesh) => {
      const sweep = await change(mesh, id);
      await present(cli, options, sweep, () => describeSweep(sweep, []));
      return EXIT.ok;
    });
  });
}

interface BestFlags extends GlobalOptions {
  readonly metric: string;
  readonly pick: MetricPick;
  readonly minimize?: true;
}

function addBestCommand(group: Command, bind: Bind): void {
  const command = group
    .command("best")
    .description("the trials that succeeded, by a metric in their output, the best first")
    .argument("<id>", "the sweep's number")
    .requiredOption(
      "--metric <pattern>",
      "regular expression for a line of stdout; its first group is the metric",
    )
    .addOption(
      new Option("--pick <which>", "which value to take if the output has several")
        .choices(PICKS)
        .default("last"),
    )
    .option("--minimize", "the lowest value is the best (default: the highest)")
    .addOption(new Option("--least").implies({ minimize: true }).hideHelp());
  bind<BestFlags>(command, async (cli, options, [word]) => {
    const id = jobNumber(word);
    const metric = metricOf(options.metric, options.pick);
    return withMesh(cli, options, async (mesh) => {
      const { jobs } = await mesh.jobs({ sweep: id, states: ["succeeded"] });
      if (jobs.length === 0)
        throw new CliError(`no trial has succeeded yet: see gpumesh sweep show ${id}`, EXIT.failed);
      const trials: { readonly job: Job; readonly figure: number }[] = [];
      const leftOut: { readonly jobId: number; readonly reason: string }[] = [];
      let isWhole = true;
      for (const [job, measured] of await measureAll(mesh, jobs, metric)) {
        if (measured.kind === "value") trials.push({ job, figure: measured.value });
        else leftOut.push({ jobId: job.id, reason: measured.kind === "none" ? NO_MATCH : measured.reason });
        isWhole &&= measured.kind !== "unread";
      }
      const sign = options.minimize === true ? 1 : -1;
      const sorted = trials.toSorted((a, b) => sign * (a.figure - b.figure));
      await present(cli, options, { trials: sorted, leftOut }, () =>
        table(
          ["METRIC", "JOB", "PARAMETERS"],
          sorted.map(({ job, figure: value }) => [String(value), String(job.id), parametersOf(job)]),
        ),
      );
      for (const [reason, some] of Map.groupBy(leftOut, (one) => one.reason)) {
        const ids = some.map(({ jobId }) => jobId).join(", ");
        note(cli, `${some.length} of ${jobs.length} trials left out: job ${ids}: ${reason}`);
      }
      return isWhole && trials.length > 0 ? EXIT.ok : EXIT.failed;
    });
  });
}

const NO_MATCH = "nothing in its stdout matches --metric";

/** The number of trials, and how many are in each state. */
function trialsOf({ trials, trialsByState }: Sweep): string {
  const submitted = Object.values(trialsByState).reduce((sum, count) => sum + count, 0);
  const states = Object.entries(trialsByState).map(([state, count]) => `${count} ${state}`);
  const left = trials - submitted;
  return [`${trials}`, ...states, ...(left > 0 ? [`${left} to come`] : [])].join(", ");
}

function describeSweep(sweep: Sweep, trials: readonly Job[]): string {
  const summary = facts([
    ["sweep", `${sweep.id} (${sweep.name})`],
    ["trials", trialsOf(sweep)],
    ["at once", String(sweep.atOnce)],
    ["submitted", `${instant(sweep.submittedAtMs)} by ${sweep.submittedBy}`],
    ...(sweep.heldBy
      ? [["held", `by ${sweep.heldBy}; to release it: gpumesh job release ${sweep.id}`] as const]
      : []),
    ...(sweep.stopped === "" ? [] : [["stopped", sweep.stopped] as const]),
  ]);
  if (trials.length === 0) return summary;
  const rows = trials.map((job) => [
    String(job.id),
    job.state,
    String(job.exitCode),
    parametersOf(job),
    job.reason,
  ]);
  return `${summary}\n${table(["JOB", "STATE", "EXIT CODE", "PARAMETERS", "REASON"], rows)}`;
}
