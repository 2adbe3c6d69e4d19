import { every } from "../../../runtime/periodic.ts";
import { shareThread } from "../../../runtime/turns.ts";
import { fileSize, type CommandLog } from "../../artifacts/logs/output-file.ts";
import type { Executor, PartHandle } from "../../executor/executor.ts";
import type { Work } from "./idle-detector.ts";
import { isUserCommand } from "./part-plan.ts";
import { sumWriteOffsets } from "./writable-files.ts";

const MEASURE_INTERVAL_MS = 2_000;
/** Ranks may have thousands of open files, so only one in so many measurements reads them. */
const MEASUREMENTS_PER_FILE_SCAN = 5;

type LogPaths = Pick<CommandLog, "stdoutPath" | "stderrPath">;

export async function measureWork(
  executor: Pick<Executor, "cpuMs">,
  part: PartHandle,
  command: string,
  log: LogPaths,
): Promise<Work> {
  return { outputBytes: await measureOutput(log), cpuMs: await executor.cpuMs(part, command) };
}

async function measureOutput({ stdoutPath, stderrPath }: LogPaths): Promise<number> {
  return (await fileSize(stdoutPath)) + (await fileSize(stderrPath));
}

export interface WorkWatch {
  /** For how long the command was seen to do nothing; 0 once the watch is stopped. */
  readonly idleMs: () => number;
  readonly stop: () => void;
}

/** Watches a command that prepares a job. Unlike for a rank, the least CPU time counts: a quiet download uses next to none. */
export function watchWork(measure: () => Promise<Work>): WorkWatch {
  const stopped = new AbortController();
  let last: Work | null = null;
  let idleMs = 0;
  const look = async (): Promise<void> => {
    const work = await measure();
    const isIdle = work.outputBytes === last?.outputBytes && work.cpuMs === last.cpuMs;
    idleMs = isIdle ? idleMs + MEASURE_INTERVAL_MS : 0;
    last = work;
  };
  // A measurement that fails proves nothing.
  every(MEASURE_INTERVAL_MS, look, { onError: () => (idleMs = 0), signal: stopped.signal });
  return { idleMs: () => (stopped.signal.aborted ? 0 : idleMs), stop: () => stopped.abort() };
}

/** Watches the output of a part's ranks, also to their own files, until the signal aborts. CPU time does not count: a rank that hangs may spin. */
export function watchOutput(
  signal: AbortSignal,
  commands: ReadonlySet<string>,
  logOf: (command: string) => LogPaths | null,
  pids: () => readonly number[],
): WorkWatch {
  let measurements = 0;
  let fileBytes = 0;
  const watch = watchWork(async () => {
    if (measurements % MEASUREMENTS_PER_FILE_SCAN === 0) fileBytes = await measureOpenFiles(pids());
    measurements += 1;
    let outputBytes = fileBytes;
    for (const command of commands) {
      const log = isUserCommand(command) ? null : logOf(command);
      if (log !== null) outputBytes += await measureOutput(log);
    }
    return { outputBytes, cpuMs: 0 };
  });
  if (signal.aborted) watch.stop();
  signal.addEventListener("abort", watch.stop, { once: true });
  return watch;
}

async function measureOpenFiles(pids: readonly number[]): Promise<number> {
  let bytes = 0;
  for (const pid of pids) {
    bytes += sumWriteOffsets(pid);
    await shareThread();
  }
  return bytes;
}
