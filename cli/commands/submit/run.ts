import { Option, type Command } from "commander";
import { errorMessage } from "../../../runtime/errors.ts";
import {
  everyNode as onEveryNode,
  launchOf,
  launchWith,
  type LaunchOfLine,
} from "../../../scheduler/jobfile/command/launch-of.ts";
import { NODE_RANGE_ALLOWED, parseNodeRange } from "../../../scheduler/jobfile/command/node-range.ts";
import type { Entries } from "../../../scheduler/jobfile/merge-patch.ts";
import { defined } from "../../../scheduler/model/defined.ts";
import { NOTICE_MS } from "../../../scheduler/model/job/job.ts";
import { COMMAND_LAUNCHERS, type CommandLauncher } from "../../../scheduler/model/job/toolkit.ts";
import type { Mesh, SubmitOptions } from "../../client/client.ts";
import { note, withMesh, type Bind, type Cli, type GlobalOptions } from "../../cli.ts";
import { CliError, EXIT, exitCodeOfJob } from "../../exit-code.ts";
import { span } from "../../output/times.ts";
import { reportStateChanges } from "../job/report-state.ts";
import {
  addSweepOptions,
  parseSweepOptions,
  withFirstValues,
  withPlaceholders,
  type SweepFlags,
} from "../sweep/parameter-options.ts";
import { placeTrials, preferCopy } from "../sweep/trial-place.ts";
import { commandLineOf, leavesNodesIdle } from "./command-line.ts";
import { addResumeOptions, withCallerValues, type ResumeFlags } from "./common-options.ts";
import { copyLogs } from "../job/copy-logs.ts";
import { describeEnd } from "../job/describe-job.ts";
import { withJobNumbers } from "./after-names.ts";
import { readGitCommit } from "./code/git-commit.ts";
import { chooseEnvironment, noteEnvironment, usesEnvironment } from "./environment/python-environment.ts";
import {
  environmentToUpload,
  findJobCode,
  UPLOAD_ENV_HELP,
  uploadEnvironment,
} from "./environment/upload-environment.ts";
import {
  notePlace,
  requestFromOptions,
  findWorkingDirectory,
  type PlaceRequest,
  type WorkingDirectory,
} from "./code/working-directory.ts";
import { textStartingIn } from "./folder-of-files.ts";
import { ARRAY_HELP, printFaults } from "./job-file.ts";
import { addJobOptions, jobProperties, type JobFlags } from "./job-options.ts";
import { leaveRunning } from "./leave-running.ts";
import { withPlace } from "./over-file.ts";
import { ownSecrets } from "./own-secrets.ts";
import { resolveResumeFlags } from "./resume-from.ts";
import { faultsOfOptions } from "./typed-options.ts";
import { wholeNumber } from "../whole-number.ts";

export interface RunFlags extends JobFlags, ResumeFlags, SweepFlags {
  readonly nodes?: string;
  readonly launcher?: CommandLauncher;
  readonly mpi?: true;
  readonly processes?: string;
  readonly everyNode?: true;
  readonly retries?: string;
  readonly nodeTimeout?: string;
  readonly array?: string;
  readonly uploadEnv?: true;
  readonly detach?: true;
}

/** `gpumesh run` */
export function addRunCommand(program: Command, bind: Bind): void {
  const command = program
    .command("run")
    .description("submit a command, show its output, and exit with its exit code")
    .argument("<command...>", "the command; a single word is run as a shell command line")
    .passThroughOptions()
    .option(
      "--nodes <number>",
      "number of nodes, which start together, or the fewest and the most: 2:4 (default: 1)",
    )
    .addOption(
      new Option("--launcher <framework>", "run the command in a cluster of this framework")
        .choices(COMMAND_LAUNCHERS)
        .conflicts(["mpi", "everyNode"]),
    )
    .option("--mpi", "start the command as the ranks of an MPI job: python3 -m mpi4py train.py")
    .option(
      "--processes <number>",
      "total number of ranks (default: one on each node with --mpi, one for each GPU with Horovod)",
    )
    .option("--every-node", "run the command on each node, not only on the first")
    .option(
      "--node-timeout <duration>",
      "stay paused for a lost node for at most this time (default: 5m; 30s on spot nodes)",
    )
    .option(
      "--retries <number>",
      "how often to try again after a failure; a lost node does not count (default: 0)",
    )
    .option("--array <indexes>", ARRAY_HELP)
    .option("--upload-env", UPLOAD_ENV_HELP)
    .option("-d, --detach", "print the job's number, and leave it running");
  bind<RunFlags>(addSweepOptions(addResumeOptions(addJobOptions(command))), async (cli, typed, words) => {
    const implied =
      typed.resumeFrom !== undefined &&
      (await withMesh(cli, typed, (mesh) => resolveResumeFlags(mesh, typed)));
    const options = { ...typed, ...implied };
    const { workdir: _, ...others } = withCallerValues(cli, options);
    const sweep = parseSweepOptions(options);
    const job = jobDocument(others, words);
    return withMesh(cli, options, async (mesh) => {
      if (sweep === null) return runJob(cli, options, mesh, job, commandLineOf(words));
      const line = commandLineOf(words.map((word) => withFirstValues(word, sweep)));
      const request = preferCopy(cli, requestFromOptions(cli, options, line));
      const { place, attached } = await prepare(cli, mesh, options, request, line);
      const placed = placeTrials(withPlaceholders(job, sweep), place);
      notePlace(cli, place);
      noteIdleNodes(cli, job);
      const { runSweep } = await import("../sweep/run-sweep.ts");
      return runSweep(cli, options, mesh, { ...sweep, job: placed, attached });
    });
  });
}

async function runJob(
  cli: Cli,
  options: RunFlags & GlobalOptions,
  mesh: Mesh,
  job: Entries,
  line: string,
): Promise<number> {
  const request = { ...requestFromOptions(cli, options, line), triesFolder: isPlain(options) };
  const { place, attached } = await prepare(cli, mesh, options, request, line);
  const placed = withPlace(job, place);
  // On the way to an uploaded environment, a job sees folders that its node lacks.
  const triesFolder = place.kind === "anywhere" && !options.uploadEnv;
  const ownFile = triesFolder ? textStartingIn(cli.cwd, placed) : JSON.stringify(placed);
  const jobFile = await withJobNumbers(mesh, ownFile);
  const submitted = await mesh.submit(jobFile, { secrets: await ownSecrets(cli, jobFile), ...attached });
  if (submitted.kind === "faults") {
    const faults = faultsOfOptions(submitted.faults, options);
    const output = options.detach === true ? options.output : "table";
    return printFaults(cli, { output }, { jobId: 0, faults });
  }
  if (triesFolder)
    note(cli, `it runs in place, in ${cli.cwd} where a node has that folder, else in an empty one`);
  notePlace(cli, place);
  await noteEnvironment(cli, mesh, submitted.jobId, attached.pythonEnvironment);
  noteIdleNodes(cli, job);
  return options.detach === true
    ? leaveRunning(cli, options, mesh, submitted.jobId)
    : attend(cli, mesh, submitted.jobId, options.array);
}

/** Decides where the command line starts, and uploads the code and the environment that it needs. */
export async function prepare(
  cli: Cli,
  mesh: Mesh,
  flags: RunFlags,
  request: PlaceRequest,
  line: string,
): Promise<{ readonly place: WorkingDirectory; readonly attached: SubmitOptions }> {
  const toUpload = flags.uploadEnv && environmentToUpload(cli, isPlain(flags));
  const place = await findWorkingDirectory(cli, mesh, { ...request, environment: toUpload?.prefix });
  const environment = toUpload
    ? await uploadEnvironment(cli, mesh, toUpload, findJobCode(cli, request, place))
    : isPlain(flags) && (await chooseEnvironment(cli, mesh, request.nodes, usesEnvironment(cli, line)));
  const git = await readGitCommit(cli, flags.workdir ?? ".");
  return { place, attached: { ...(place.kind === "copy" && { code: place.code }), ...git, ...environment } };
}

/** Whether the job has no environment of its own. */
function isPlain({ image, setup }: RunFlags): boolean {
  return image === undefined && setup === undefined;
}

function noteIdleNodes(cli: Cli, job: Entries): void {
  if (leavesNodesIdle(job))
    note(cli, "it runs only on the first of its nodes; to run it on each node, add --every-node");
}

/** The native job file for a command line. Throws a usage error for options that cannot be written there. */
export function jobDocument(flags: RunFlags, words: readonly string[]): Readonly<Record<string, unknown>> {
  if (flags.processes !== undefined && flags.mpi !== true && flags.launcher !== "horovod") {
    throw new CliError("--processes is for --mpi: give both, or neither", EXIT.usage);
  }
  if (flags.everyNode === true && flags.mpi === true) {
    throw new CliError("--every-node and --mpi: give one of the two", EXIT.usage);
  }
  const { block, nodes, gpus = 0 } = blockOf(flags, commandLineOf(words));
  // With `--gpus 0` the launcher still starts as many processes.
  const given = Math.ceil(Number(flags.gpus ?? 0));
  if (given > 0 && gpus > given) {
    const lack = `the launcher asks for ${gpus} GPUs of each node, and --gpus gives it ${flags.gpus}`;
    throw new CliError(`${lack}: type --gpus ${gpus}`, EXIT.usage);
  }
  if (nodes !== undefined && flags.nodes !== undefined && nodes.count !== flags.nodes) {
    const both = `--nodes ${flags.nodes} and ${nodes.option}=${nodes.count}`;
    throw new CliError(`${both}: give one of the two`, EXIT.usage);
  }
  return {
    name: nameOf(words[0] ?? ""),
    ...nodeCounts(flags.nodes ?? nodes?.count),
    ...jobProperties(flags),
    ...defined({
      maxRetries: wholeNumber("--retries", flags.retries),
      array: flags.array,
      nodeTimeout: flags.nodeTimeout,
    }),
    ...block,
  };
}

function blockOf(flags: RunFlags, commandLine: string): LaunchOfLine {
  const { mpi, everyNode, launcher } = flags;
  const processCount = wholeNumber("--processes", flags.processes);
  if (everyNode === true) return { block: onEveryNode(commandLine) };
  if (mpi !== true) {
    const size = { ...nodeCounts(flags.nodes), ...jobProperties(flags) };
    const launch = launcher ? launchWith(launcher, commandLine, size, processCount) : launchOf(commandLine);
    if ("refused" in launch) throw new CliError(`${launch.refused}: ${launch.cure}`, EXIT.usage);
    return launch;
  }
  return {
    block: { customMpiSettings: { commandLine, ...(processCount === undefined ? {} : { processCount }) } },
  };
}

function nodeCounts(text: string | undefined): Readonly<Record<string, number>> {
  if (text === undefined) return {};
  const range = parseNodeRange(text);
  if (range === null)
    throw new CliError(`--nodes ${JSON.stringify(text)}: give ${NODE_RANGE_ALLOWED}`, EXIT.usage);
  const { nodeCount: most, minNodeCount: fewest = 0 } = range;
  if (fewest > most)
    throw new CliError(`--nodes ${text}: give the fewest first, ${most}:${fewest}`, EXIT.usage);
  return range;
}

/**
 * Shows the job's state and output until it has ended. The first Ctrl-C cancels the job. The second returns while the
 * job still saves its work.
 */
export async function attend(cli: Cli, mesh: Mesh, jobId: number, array?: string): Promise<number> {
  note(cli, `job ${jobId} is submitted; Ctrl-C cancels it`);
  if (array !== undefined)
    note(
      cli,
      `each array task has its own output: gpumesh job logs -f ${jobId}_${Number.parseInt(array, 10)}`,
    );
  let interrupts = 0;
  const left = new AbortController();
  const release = cli.onInterrupt(() => {
    interrupts++;
    if (interrupts > 1) {
      left.abort();
      return;
    }
    note(
      cli,
      `\nCancelling job ${jobId}, which has ${span(NOTICE_MS)} to save its work. Press Ctrl-C again to stop watching.`,
    );
    note(cli, `To end it at once: gpumesh job cancel ${jobId} --now`);
    mesh.cancel(jobId).catch((error: unknown) => {
      if (!left.signal.aborted) note(cli, errorMessage(error));
    });
  });
  const { signal } = left;
  try {
    const [{ lost }, job] = await Promise.all([
      array === undefined
        ? copyLogs(cli, { output: "table" }, mesh, jobId, { follow: true, signal })
        : { lost: 0 },
      reportStateChanges(cli, mesh, jobId, signal),
    ]);
    note(cli, describeEnd(job));
    if (lost > 0) note(cli, "Some of its output is lost, as said above.");
    return exitCodeOfJob(job);
  } catch (error) {
    if (!signal.aborted) throw error;
    note(cli, `Stopped watching. To see how the job ended: gpumesh job show ${jobId}`);
    return EXIT.interrupted;
  } finally {
    release();
    left.abort();
  }
}

/** The program's name as a job's name: letters, digits, "-" and "_". */
function nameOf(word: string): string {
  const program = word.trim().split(/\s/, 1)[0]?.split("/").at(-1) ?? "";
  const name = program.replaceAll(/[^-\w]+/g, "-").slice(0, 64);
  return name === "" || name === "-" ? "job" : name;
}
