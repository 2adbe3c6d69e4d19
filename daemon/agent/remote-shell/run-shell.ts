import type { Surroundings } from "../part/part-plan.ts";
import type { PartRunner } from "../part/part-runner.ts";
import { readHeldLog } from "../output/held-log.ts";

/** How long a remote command may take to end after its caller has given it up. */
const STOP_GRACE_MS = 2_000;

/** The exit code with which ssh says that it could not connect. */
export const EXIT_NOT_PERMITTED = 255;

/** Takes a piece of output; resolves when the caller can take more. */
export type ShellSink = (stream: "stdout" | "stderr", data: Buffer) => Promise<void>;

export interface ShellCommand extends Surroundings {
  /** The command's name in the part, from the caller's id. */
  readonly name: string;
  readonly commandLine: string;
  readonly stdoutOffset: number;
  readonly stderrOffset: number;
}

export interface ShellExit {
  readonly code: number;
  readonly reason: string;
}

/** Where a command runs that is not part of a launch: in a part of a job, or on the node itself. */
export type CommandSite = Pick<
  PartRunner,
  "name" | "owner" | "isEnding" | "remoteFolder" | "runRemote" | "stopRemote" | "waitRemote" | "log"
> & {
  /** Only for a place that is made for a single command: ends the command, and removes all that it has left. */
  readonly remove?: () => Promise<void>;
  /** Only for a part: for how long it has not been paused. */
  readonly runningMs?: () => number;
};

/** A caller's id as the name of a command. */
export function shellCommandName(id: string): string {
  return `rsh-${id}`;
}

/**
 * Runs a command in this node's part, or attaches to it, and copies its output until it ends, at the caller's pace. If
 * `signal` aborts, the command runs on: the caller may come back for it.
 */
export async function runShell(
  part: Pick<CommandSite, "runRemote" | "waitRemote" | "log">,
  command: ShellCommand,
  sink: ShellSink,
  signal: AbortSignal,
): Promise<ShellExit> {
  await part.runRemote(command.name, command.commandLine, command);
  const ended = new AbortController();
  const copy = async (stream: "stdout" | "stderr", offset: number): Promise<void> => {
    const options = { stream, offset, follow: true, signal, ended: ended.signal };
    const pieces = readHeldLog(() => part.log(command.name), options);
    for await (const { data, afterGap } of pieces) {
      if (afterGap) throw new Error("the command's output was dropped because it was not read in time");
      await sink(stream, data);
    }
  };
  const [exit] = await Promise.all([
    part.waitRemote(command.name, signal).finally(() => ended.abort()),
    copy("stdout", command.stdoutOffset),
    copy("stderr", command.stderrOffset),
  ]);
  return { code: exit.code, reason: exit.reason ?? "" };
}

export function stopShell(part: CommandSite, name: string): Promise<void> {
  return part.stopRemote(name, STOP_GRACE_MS);
}
