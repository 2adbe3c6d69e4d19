import type { Command } from "commander";
import { quoteWord } from "../../../scheduler/launch/shell.ts";
import type { Mesh } from "../../client/client.ts";
import { note, withMesh, type Bind, type Cli, type GlobalOptions } from "../../cli.ts";
import { CliError, EXIT, exitCodeOfJob } from "../../exit-code.ts";
import { span } from "../../output/times.ts";
import { A_SHELL, runExecSession } from "./exec-session.ts";
import { reportStateChanges } from "./report-state.ts";
import { describeEnd } from "./describe-job.ts";
import { printFaults } from "../submit/job-file.ts";
import { withCallerValues } from "../submit/common-options.ts";
import { addJobOptions, jobProperties, type JobFlags } from "../submit/job-options.ts";
import { notePlace, requestFromOptions, findWorkingDirectory } from "../submit/code/working-directory.ts";
import { withPlace } from "../submit/over-file.ts";
import { ownSecrets } from "../submit/own-secrets.ts";
import { spanOf } from "../time-flags.ts";
import { faultsOfOptions } from "../submit/typed-options.ts";

interface ShellFlags extends JobFlags {
  readonly idle?: string;
}

/** A timer can wait for at most 2^31 ms. */
const IDLE_MS_MAX = 24 * 86_400_000;
/** How long the job may take to end after its shell. */
const END_MS_MAX = 5_000;

/** `gpumesh shell` */
export function addShellCommand(program: Command, bind: Bind): void {
  const command = program
    .command("shell")
    .description("open a shell with GPUs of its own; they are free again when you leave it")
    .option("--idle <duration>", "end it when nothing was typed or printed for this time (default: 30m)");
  bind<ShellFlags>(addJobOptions(command), (cli, options) => openShell(cli, options));
}

/** @param properties of the job file, over those of the options */
export async function openShell(
  cli: Cli,
  options: ShellFlags & GlobalOptions,
  properties: object = {},
): Promise<number> {
  const { idle = "30m" } = options;
  const idleMs = spanOf("--idle", idle);
  if (idleMs === 0 || idleMs > IDLE_MS_MAX)
    throw new CliError(`--idle ${JSON.stringify(idle)}: give a time such as 30m, up to 24d`, EXIT.usage);
  const customToolkitSettings = { commandLine: KEEP_PLACE };
  const { workdir: _, ...others } = withCallerValues(cli, options);
  const document = {
    name: "shell",
    onNodeLost: "fail",
    hangAfter: "never",
    ...jobProperties(others),
    ...properties,
    customToolkitSettings,
  };
  return withMesh(cli, options, async (mesh) => {
    const place = await findWorkingDirectory(cli, mesh, requestFromOptions(cli, options, ""));
    const jobFile = JSON.stringify(withPlace(document, place));
    const submitted = await mesh.submit(jobFile, {
      secrets: await ownSecrets(cli, jobFile),
      ...(place.kind === "copy" && { code: place.code }),
    });
    if (submitted.kind === "faults")
      return printFaults(cli, { output: "table" }, { faults: faultsOfOptions(submitted.faults, options) });
    notePlace(cli, place);
    return (await begun(cli, mesh, submitted.jobId))
      ? use(cli, mesh, submitted.jobId, idleMs)
      : EXIT.interrupted;
  });
}

/** A named pipe. Both the job and its shell make it, because either may come first. */
const PIPE = '"$GPUMESH_ATTEMPT_DIR/.shell"';

/**
 * The job's own command. It ends when a reason comes through the pipe, or when no process has the pipe open any more.
 * An empty reason means that the user has left the shell. The job then waits for a second, because its end would kill
 * the shell before the user has its exit code.
 */
const KEEP_PLACE = `mkfifo ${PIPE} 2>/dev/null
{ sleep 60; : >${PIPE}; } &
read -r why <${PIPE} || why="nobody uses its shell any more"
[ -z "$why" ] && sleep 1 && exit
echo "$why" >&2
exit 1`;

const SHELL = `mkfifo ${PIPE} 2>/dev/null
exec 9>${PIPE}
${A_SHELL} 9>&-
code=$?
echo >&9
exit "$code"`;

/** Waits until the job runs. Returns false if Ctrl-C cancelled it before that. */
async function begun(cli: Cli, mesh: Mesh, jobId: number): Promise<boolean> {
  note(cli, `job ${jobId} is submitted`);
  const left = new AbortController();
  const release = cli.onInterrupt(() => left.abort());
  try {
    await reportStateChanges(cli, mesh, jobId, left.signal, ({ state }) => state === "running");
    return true;
  } catch (error) {
    if (!left.signal.aborted) throw error;
    await mesh.cancel(jobId);
    return false;
  } finally {
    release();
  }
}

/** Connects the user's terminal with the shell until the shell ends. The job ends with it. */
async function use(cli: Cli, mesh: Mesh, jobId: number, idleMs: number): Promise<number> {
  const idle = setTimeout(() => {
    const commandLine = `echo ${quoteWord(`nothing was typed or printed for ${span(idleMs)}`)} >${PIPE}`;
    mesh.exec(jobId, { commandLine, onOutput: () => Promise.resolve() });
  }, idleMs);
  const code = await runExecSession(
    cli,
    (how) => mesh.exec(jobId, { ...how, commandLine: SHELL }),
    () => void idle.refresh(),
  ).finally(() => clearTimeout(idle));
  // A preempted job is queued again. Without its shell it is useless, so cancel it.
  const job = await reportStateChanges(cli, mesh, jobId, AbortSignal.timeout(END_MS_MAX)).catch(async () => {
    await mesh.cancel(jobId);
    return mesh.wait(jobId);
  });
  if (job.state === "succeeded") return code;
  note(cli, describeEnd(job));
  return exitCodeOfJob(job);
}
