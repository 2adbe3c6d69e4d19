import { setMaxListeners } from "node:events";
import type { Socket } from "node:net";
import { toFault, type Fault } from "../../transfer/faults.ts";

const PROGRESS_EVERY_MS = 500;
export const HEARTBEAT_EVERY_MS = 5_000;

/** Both sides of a call between a daemon and its worker process have this. */
export interface CallContext {
  readonly signal: AbortSignal;
  /** Counts bytes that the call has moved. */
  readonly onBytes: (bytes: number) => void;
  readonly socket: Socket | undefined;
}

export type WorkerCalls = Record<string, (input: never, context: CallContext) => unknown>;

export type WorkerRequest = { readonly id: number } & (
  | { readonly method: string; readonly input: unknown }
  | { readonly abort: true }
);

export type WorkerReply = { readonly id: number } & (
  | { readonly bytes: number }
  | { readonly value: unknown }
  | { readonly error: Fault }
);

/**
 * Serves the daemon that has started this process, and ends with it.
 *
 * @param finishesCalls the process outlives the daemon until its calls have ended
 */
export function serveCalls(calls: WorkerCalls, finishesCalls: boolean): void {
  const running = new Map<number, AbortController>();
  const daemon = process.ppid;
  const orphaned = (): void => {
    if (!finishesCalls || running.size === 0) process.exit();
  };
  const reply = (message: WorkerReply): void => {
    // A long synchronous call sees no event, and must not go on beside the next daemon's worker.
    if (process.ppid !== daemon) orphaned();
    // Without a callback, a daemon that has just ended would be an uncaught error.
    else process.send?.(message, () => undefined);
  };
  const serve = async (request: WorkerRequest, socket: Socket | undefined): Promise<void> => {
    const { id } = request;
    if ("abort" in request) return running.get(id)?.abort();
    const abort = new AbortController();
    // Each stream of the call listens.
    setMaxListeners(0, abort.signal);
    running.set(id, abort);
    let [bytes, reportedAt] = [0, -Infinity];
    const onBytes = (more: number): void => {
      bytes += more;
      if (performance.now() - reportedAt < PROGRESS_EVERY_MS) return;
      reply({ id, bytes });
      [bytes, reportedAt] = [0, performance.now()];
    };
    try {
      const context = { signal: abort.signal, onBytes, socket };
      reply({ id, value: await calls[request.method]?.(request.input as never, context) });
    } catch (error) {
      if (bytes > 0) reply({ id, bytes });
      reply({ id, error: toFault(error) });
    } finally {
      running.delete(id);
      if (!process.connected) orphaned();
    }
  };
  process.on("disconnect", orphaned);
  process.on(
    "message",
    (request: WorkerRequest, socket) => void serve(request, socket as Socket | undefined),
  );
  const beat = (): void => reply({ id: 0, value: "ready" });
  setInterval(beat, HEARTBEAT_EVERY_MS);
  beat();
}
