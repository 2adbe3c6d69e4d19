import { DETACHED_SHELL_START } from "../../../model/job/preemption.ts";
import { SHELL_UNUSED } from "../../../model/job/shells.ts";
import { onFirstNode } from "../../../jobfile/command/launch-of.ts";
import { interruptibleLine, quoteWord, userLine } from "../../../launch/shell.ts";
import { SHELL_COMMANDS, SHELL_PIPE as PIPE } from "../../../slurm/model/shell-job.ts";
import type { Mesh } from "../../client/client.ts";
import { note, withMesh, type Cli, type GlobalOptions } from "../../cli.ts";
import { CliError, EXIT, exitCodeOfJob } from "../../exit-code.ts";
import { span } from "../../output/times.ts";
import { commentUploadOptions } from "../run-in/shell-folder.ts";
import { isCatchAll } from "../submit/code/folder-need.ts";
import { noteEnvironment } from "../submit/environment/python-environment.ts";
import { filePath } from "../submit/file-path.ts";
import { leaveRunning } from "../submit/leave-running.ts";
import { withSettings } from "../submit/settings.ts";
import { prepareSubmission, submitPrepared } from "../submit/submission.ts";
import { A_SHELL, runExecSession } from "./exec-session.ts";
import { reportStateChanges } from "./report-state.ts";
import { SESSION_FOLDER, untilIdle } from "./shell-idle.ts";
import { describeEnd } from "./describe-job.ts";
import { printFaults } from "../submit/print-faults.ts";
import { withCallerValues } from "../submit/common-options.ts";
import { overlayOptions, type JobFlags } from "../submit/job-options.ts";
import { notePlace, requestFromOptions } from "../submit/code/working-directory.ts";
import { withPlace } from "../submit/over-file.ts";
import { spanOf } from "../time-flags.ts";
import { faultsOfOptions } from "../submit/typed-options.ts";

export interface ShellFlags extends JobFlags {
  readonly detach?: true;
  readonly idle?: string;
}

export const IDLE_DEFAULT = "30m";
const IDLE_MS_MAX = 24 * 86_400_000;

/** How long the job may take to end after its shell. */
const END_MS_MAX = 5_000;

/**
 * Submits a job that only holds its resources, and runs a command in it at the caller's terminal.
 *
 * @param properties of the job file, over those of the options
 * @param commandLine by default a shell. Only a shell has an idle limit.
 */
export async function openShell(
  cli: Cli,
  options: ShellFlags & GlobalOptions,
  properties: object = {},
  commandLine?: string,
): Promise<number> {
  const { idle = IDLE_DEFAULT } = options;
  const idleMs = spanOf("--idle", idle);
  if (idleMs === 0 || idleMs > IDLE_MS_MAX)
    throw new CliError(`--idle ${JSON.stringify(idle)}: give a time such as 30m, up to 24d`, EXIT.usage);
  if (options.nodes !== undefined && !options.detach)
    throw new CliError("--nodes needs -d: a shell in your terminal has one node", EXIT.usage);
  const attachedLine = commandLine === undefined ? `${endWhenIdle(idleMs)}\n${KEEP_PLACE}` : KEEP_PLACE;
  const block = onFirstNode(
    options.detach ? detachedLine(idleMs) + commentUploadOptions(cli, options) : `set +e; ${attachedLine}`,
  );
  const { set = [], ...flags } = withCallerValues(cli, options);
  const asked = overlayOptions({ name: "shell", onNodeLost: "fail", hangAfter: "never" }, flags);
  const document = { ...asked, ...properties, ...block };
  return withMesh(cli, options, async (mesh) => {
    const named = requestFromOptions(
      cli,
      options,
      commandLine ?? "",
      Number.parseInt(options.nodes ?? "1", 10) > 1,
    );
    // An editor is opened for the files of this folder, even if nothing marks it as a project.
    const isGuess = options.detach && named.workdir === undefined && !isCatchAll(cli.cwd);
    const request = isGuess ? { ...named, workdir: filePath(".", cli.cwd), isGuess } : named;
    const { place, attached } = await prepareSubmission(
      cli,
      mesh,
      options,
      request,
      commandLine ?? "python3",
    );
    // So edits outlast a preemption, and the loss of the node.
    const keepsEdits = options.detach && place.kind !== "there" && { checkpoint: ".", onNodeLost: undefined };
    const job = withPlace(withSettings({ ...document, ...keepsEdits }, { set }), place);
    const submitted = await submitPrepared(cli, mesh, JSON.stringify(job), attached);
    if (submitted.kind === "faults")
      return printFaults(cli, { output: "table" }, { faults: faultsOfOptions(submitted.faults, options) });
    notePlace(cli, place);
    await noteEnvironment(cli, mesh, submitted.jobId, attached.pythonEnvironment);
    if (options.detach) {
      // A name of digits would be read as a job's number.
      const host = /^\w.*[a-z]|^[a-z]/i.test(String(job["name"])) ? String(job["name"]) : submitted.jobId;
      note(
        cli,
        `To connect: ssh ${host}.gpumesh (first add the output of gpumesh ssh-config to ~/.ssh/config)`,
      );
      note(cli, `To run a command there with your edits: gpumesh run --in ${host} -- COMMAND`);
      return leaveRunning(cli, options, mesh, submitted.jobId);
    }
    return (await begun(cli, mesh, submitted.jobId))
      ? use(cli, mesh, submitted.jobId, commandLine)
      : EXIT.interrupted;
  });
}

/**
 * The job's own command. It ends when a reason comes through the pipe, or when no process has the pipe open any more.
 * Both the job and its shell make the pipe, because either may come first.
 * A number is the exit code of the user's session. The job then waits for a second, because its end would kill
 * the shell before the user has its exit code.
 */
const KEEP_PLACE = `mkfifo ${PIPE} 2>/dev/null
{ sleep 60; : >${PIPE}; } &
read -r why <${PIPE} || why="${SHELL_UNUSED}"
case $why in [0-9]*) sleep 1; exit "$why" ;; esac
echo "$why" >&2
exit 1`;

/** The last command in a shell does not make its job fail. */
const sessionLine = (commandLine?: string): string => `mkfifo ${PIPE} 2>/dev/null
exec 9>${PIPE}
trap : INT
export GPUMESH_EXEC="${SESSION_FOLDER}shell"
${commandLine === undefined ? `PATH="${SHELL_COMMANDS}:$PATH" ${A_SHELL}` : `/bin/sh -c ${quoteWord(interruptibleLine(userLine({ detectBash: true, commandShell: "bash" }, commandLine)))}`} 9>&-
code=$?
echo ${commandLine === undefined ? "0" : '"$code"'} >&9
exit "$code"`;

/** A terminal echoes what is typed, so the output of the sessions shows input too. */
function endWhenIdle(idleMs: number): string {
  const hasOutput = `(for out in "${SESSION_FOLDER}"*.out; do [ "$out" -nt "$mark" ] && exit; done)`;
  return `{
mark=$GPUMESH_JOB_TEMP/.idle
${untilIdle(idleMs, hasOutput)}
echo "no input, output, CPU use or GPU use for ${span(idleMs)}" >${PIPE}
} &`;
}

/**
 * The command of a detached shell. Each connection is a `job exec`, which keeps a pipe in the folder rsh open
 * (user-command.sh).
 */
function detachedLine(idleMs: number): string {
  const isConnected = `(for pipe in "${SESSION_FOLDER}"*.read; do
    for open in /proc/[0-9]*/fd/3; do [ "$open" -ef "$pipe" ] && exit; done
  done) || [ "${SESSION_FOLDER}" -nt "$mark" ]`;
  return `${DETACHED_SHELL_START}${untilIdle(idleMs, isConnected)}
echo "no connection, CPU use or GPU use for ${span(idleMs)}; to fetch your edits: gpumesh job files get $GPUMESH_JOB_ID"`;
}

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
async function use(cli: Cli, mesh: Mesh, jobId: number, line?: string): Promise<number> {
  const code = await runExecSession(cli, (how) =>
    mesh.exec(jobId, { ...how, commandLine: sessionLine(line) }),
  );
  // A preempted job is queued again. Without its shell it is useless, so cancel it.
  const job = await reportStateChanges(cli, mesh, jobId, AbortSignal.timeout(END_MS_MAX)).catch(async () => {
    await mesh.cancel(jobId);
    return mesh.wait(jobId);
  });
  if (job.state === "succeeded") return code;
  note(cli, describeEnd(job));
  return exitCodeOfJob(job);
}
