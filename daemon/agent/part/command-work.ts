import { every } from "../../../runtime/periodic.ts";
import { fileSize, type CommandLog } from "../../artifacts/logs/output-file.ts";
import type { Executor, PartHandle } from "../../executor/executor.ts";
import type { Work } from "./idle-detector.ts";

const MEASURE_INTERVAL_MS = 2_000;

export async function measureWork(
  executor: Pick<Executor, "cpuMs">,
  part: PartHandle,
  command: string,
  { stdoutPath, stderrPath }: Pick<CommandLog, "stdoutPath" | "stderrPath">,
): Promise<Work> {
  const outputBytes = (await fileSize(stdoutPath)) + (await fileSize(stderrPath));
  return { outputBytes, cpuMs: await executor.cpuMs(part, command) };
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
