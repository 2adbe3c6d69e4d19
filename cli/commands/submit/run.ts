import { statSync } from "node:fs";
import type { Command } from "commander";
import { canonical } from "../../../jobfile/canonical.ts";
import {
  everyNode as onEveryNode,
  launchOf,
  launchWith,
  mpiRanks,
  type LaunchOfLine,
} from "../../../jobfile/command/launch-of.ts";
import type { Entries } from "../../../jobfile/merge-patch.ts";
import { defined } from "../../../model/defined.ts";
import type { Mesh } from "../../client/client.ts";
import {
  callerPath,
  note,
  requireOwnProcess,
  withMesh,
  type Bind,
  type Cli,
  type GlobalOptions,
} from "../../cli.ts";
import { CliError, EXIT } from "../../exit-code.ts";
import {
  optionFor,
  parseSweepOptions,
  withFirstValues,
  withoutParameterVariables,
  withPlaceholders,
  type SweepFlags,
} from "../sweep/parameter-options.ts";
import { placeTrials, preferCopy } from "../sweep/trial-place.ts";
import { attend } from "./attend.ts";
import { commandLineOf, leavesNodesIdle } from "./command-line.ts";
import { withCallerValues } from "./common-options.ts";
import { noteEnvironment } from "./environment/python-environment.ts";
import { notePlace, requestFromOptions } from "./code/working-directory.ts";
import { noteOtherAccount } from "./code/node-folders.ts";
import { textStartingIn } from "./folder-of-files.ts";
import { addJobOptions } from "./declare-options.ts";
import { checkDownload, downloadResults, findDownloadFolders, type DownloadFlags } from "./download.ts";
import { printFaults } from "./print-faults.ts";
import { overlayOptions, type JobFlags } from "./job-options.ts";
import { withJobInput } from "./job-input.ts";
import { leaveRunning } from "./leave-running.ts";
import { withPlace } from "./over-file.ts";
import { resolveResumeFlags } from "./resume-from.ts";
import { prepareSubmission, submitPrepared } from "./submission.ts";
import { faultsOfOptions } from "./typed-options.ts";
import { wholeNumber } from "../whole-number.ts";
import { defaultName } from "../../../model/job/default-name.ts";
import { ASSIGNMENT } from "../../../model/command-line/assignments.ts";

export interface RunFlags extends JobFlags, SweepFlags, DownloadFlags {
  readonly pty?: true;
  readonly detach?: true;
  readonly in?: string;
}

/** Releases have accepted these beside `--pty`, so they are not among its conflicts. */
const UNUSED_WITH_PTY: readonly (keyof RunFlags)[] = [
  "processes",
  "everyNode",
  "metric",
  "minimize",
  "maximize",
  "earlyStopping",
  "atOnce",
  "maxFailures",
];

/** `gpumesh run` */
export function addRunCommand(program: Command, bind: Bind): void {
  const command = program
    .command("run")
    .description("submit a command, show its output, and exit with its exit code")
    .argument("<command...>", "its words, or one shell command line")
    .passThroughOptions();
  bind<RunFlags>(addJobOptions(command, "run"), async (caller, flags, words) => {
    refuseJobFile(caller, words[0] ?? "");
    if (flags.in !== undefined)
      return (await import("../run-in/run-in.ts")).runInShell(caller, flags, flags.in, commandLineOf(words));
    const [cli, typed] = flags.pty
      ? [caller, flags]
      : await withJobInput(caller, flags, commandLineOf(words));
    checkDownload(cli, typed, typed.detach ? "remove --detach" : typed.pty ? "remove --pty" : null);
    const implied =
      typed.resumeFrom !== undefined &&
      (await withMesh(cli, typed, (mesh) => resolveResumeFlags(mesh, typed)));
    const options = { ...typed, ...implied };
    if (options.pty) {
      requireOwnProcess(cli);
      for (const name of UNUSED_WITH_PTY.filter((one) => one in options))
        note(cli, `warning: ${optionFor(name)} has no effect with --pty: remove one of the two`);
      const { openShell } = await import("../job/shell-job.ts");
      const used = Object.entries(options).filter(([name]) => !UNUSED_WITH_PTY.some((one) => one === name));
      const own = { name: programName(words), output: options.output, ...Object.fromEntries(used) };
      return openShell(cli, own, {}, commandLineOf(words));
    }
    const sweep = parseSweepOptions(options);
    const own = withoutParameterVariables(options, [...(sweep?.parameters.keys() ?? [])]);
    const job = jobDocument(withCallerValues(cli, own), words);
    const downloadFrom = await findDownloadFolders(options, [JSON.stringify(job)]);
    return withMesh(cli, options, async (mesh) => {
      if (sweep === null) return runJob(cli, { ...options, downloadFrom }, mesh, job, commandLineOf(words));
      const line = commandLineOf(words.map((word) => withFirstValues(word, sweep)));
      const request = preferCopy(cli, requestFromOptions(cli, options, line, isGang(job)));
      const { place, attached } = await prepareSubmission(cli, mesh, options, request, line);
      const placed = placeTrials(withPlaceholders(job, sweep), place);
      notePlace(cli, place);
      noteIdleNodes(cli, job);
      const { runSweep } = await import("../sweep/run-sweep.ts");
      return runSweep(cli, { ...options, downloadFrom }, mesh, { ...sweep, job: placed, attached });
    });
  });
}

/** SkyPilot's `launch` takes a file or a command. Such a job would wait for its nodes, only to fail. */
function refuseJobFile(cli: Cli, word: string): void {
  if (!/^[\w./-]{1,200}\.(?:ya?ml|json)$/.test(word)) return;
  const file = statSync(callerPath(cli, word), { throwIfNoEntry: false });
  if (file !== undefined && (file.mode & 0o111) === 0)
    throw new CliError(`${word} is no program; for a job file, use: gpumesh job submit ${word}`, EXIT.usage);
}

async function runJob(
  cli: Cli,
  options: RunFlags & GlobalOptions,
  mesh: Mesh,
  job: Entries,
  line: string,
): Promise<number> {
  const folder = requestFromOptions(cli, options, line, isGang(job));
  const needsFolder = "setup" in job && folder.workdir !== undefined;
  const request = { ...folder, triesFolder: !folder.inContainer && !needsFolder };
  const { place, attached } = await prepareSubmission(cli, mesh, options, request, line);
  const placed = withPlace(job, place);
  // On the way to an uploaded environment, a job sees folders that its node lacks.
  const triesFolder = place.kind === "anywhere" && !options.uploadEnv && !("workdir" in canonical(job).job);
  if (triesFolder && !folder.inContainer) await noteOtherAccount(cli, mesh, folder.nodes, cli.cwd);
  const ownFile = triesFolder ? textStartingIn(cli.cwd, placed) : JSON.stringify(placed);
  const submitted = await submitPrepared(cli, mesh, ownFile, attached);
  if (submitted.kind === "faults") {
    const faults = faultsOfOptions(submitted.faults, options);
    const output = options.detach === true ? options.output : "table";
    return printFaults(cli, { output }, { jobId: 0, faults });
  }
  if (triesFolder)
    note(
      cli,
      folder.inContainer
        ? `the job starts in an empty folder, unless its container has ${cli.cwd}; to send that folder, add --upload`
        : `the job runs in place, in ${cli.cwd} if its node has that folder, and otherwise in an empty folder`,
    );
  notePlace(cli, place);
  if (folder.inContainer && (folder.workdir === undefined || folder.isGuess))
    note(cli, "the image's WORKDIR is not used; to start in a folder of the image, add --workdir FOLDER");
  await noteEnvironment(cli, mesh, submitted.jobId, attached.pythonEnvironment);
  noteIdleNodes(cli, job);
  if (options.detach === true) return leaveRunning(cli, options, mesh, submitted.jobId);
  const exitCode = await attend(cli, mesh, submitted.jobId, options.array, options.workdir);
  return downloadResults(cli, mesh, [submitted.jobId], options, exitCode);
}

function isGang(job: Entries): boolean {
  return Number(canonical(job).job["nodes"]) > 1;
}

function noteIdleNodes(cli: Cli, job: Entries): void {
  if (leavesNodesIdle(canonical(job).job))
    note(cli, "the command runs only on the job's first node; to run it on each node, add --every-node");
}

/** The native job file for a command line. Throws a usage error for options that cannot be written there. */
export function jobDocument(typed: RunFlags, words: readonly string[]): Entries {
  // The block says how the command starts.
  const { launcher: _, mpi: __, everyNode: ___, processes: ____, maxFailures, ...flags } = typed;
  const { block, nodes, gpus = 0 } = blockOf(typed, commandLineOf(words));
  // With `--gpus 0` the launcher still starts as many processes.
  const given = Math.ceil(Number(flags.gpus ?? 0));
  if (given > 0 && gpus > given) {
    const lack = `the launcher asks for ${gpus} GPUs per node, but --gpus is ${flags.gpus}`;
    throw new CliError(`${lack}: type --gpus ${gpus}`, EXIT.usage);
  }
  if (nodes !== undefined && flags.nodes !== undefined && nodes.count !== flags.nodes) {
    const both = `--nodes ${flags.nodes} and ${nodes.option}=${nodes.count}`;
    throw new CliError(`${both}: give one of the two`, EXIT.usage);
  }
  const job = { name: programName(words), ...defined({ array: flags.array }), ...block };
  // With `--param`, the limit is the sweep's.
  const own = defined({ nodes: nodes?.count, maxFailures: flags.param ? undefined : maxFailures });
  const document = overlayOptions(job, { ...flags, ...own });
  // `MODEL=a python train.py` and `MODEL=b python train.py` may be one series, or two.
  const isUnnamed = flags.name === undefined && document["name"] === job.name;
  if (isUnnamed && document["singleton"] === true && ASSIGNMENT.test(words[0]?.trimStart() ?? "")) {
    const harm = `this singleton would continue all your jobs that are named ${job.name}, whatever their variables`;
    throw new CliError(`${harm}: name its series with --name`, EXIT.usage);
  }
  return document;
}

function blockOf(flags: RunFlags, commandLine: string): LaunchOfLine {
  const { mpi, everyNode, launcher } = flags;
  const processes = wholeNumber("--processes", flags.processes);
  if (processes !== undefined && mpi !== true && launcher !== "horovod")
    throw new CliError("--processes needs --mpi: give both, or neither", EXIT.usage);
  if (everyNode && mpi) throw new CliError("--every-node and --mpi: give one of the two", EXIT.usage);
  if (everyNode) return { block: onEveryNode(commandLine) };
  if (mpi) return { block: mpiRanks(commandLine, processes) };
  const launch = launcher
    ? launchWith(launcher, commandLine, canonical(overlayOptions({}, flags)).job, processes)
    : launchOf(commandLine);
  if ("refused" in launch) throw new CliError(`${launch.refused}: ${launch.cure}`, EXIT.usage);
  return launch;
}

/** Quotes would become part of the name. */
function programName(words: readonly string[]): string {
  return defaultName(words.find((word) => words.length === 1 || !ASSIGNMENT.test(word)) ?? "");
}
