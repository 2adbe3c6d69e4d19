import type { Socket } from "node:net";
import { hasCode } from "../executor/processes/processes.ts";

const PROGRESS_EVERY_MS = 500;

/** Both sides of a call between a daemon and its worker process have this. */
export interface CallContext {
  readonly signal: AbortSignal;
  /** Counts bytes that the call has moved. */
  readonly onBytes: (bytes: number) => void;
  readonly socket: Socket | undefined;
}

export type WorkerCalls = Record<string, (input: never, context: CallContext) => unknown>;

export type WorkerRequest = { readonly id: number } & (
  { readonly method: string; readonly input: unknown } | { readonly abort: true }
);

export type WorkerReply = { readonly id: number } & (
  | { readonly bytes: number }
  | { readonly value: unknown }
  | { readonly error: Pick<Error, "name" | "message"> }
);

/** Serves the daemon that has started this process, and ends with it. */
export function serveCalls(calls: WorkerCalls): void {
  const running = new Map<number, AbortController>();
  const daemon = process.ppid;
  const reply = (message: WorkerReply): void => {
    // A long synchronous call sees no event, and must not go on beside the next daemon's worker.
    if (process.ppid !== daemon) process.exit();
    process.send?.(message);
  };
  const serve = async (request: WorkerRequest, socket: Socket | undefined): Promise<void> => {
    const { id } = request;
    if ("abort" in request) return running.get(id)?.abort();
    const abort = new AbortController();
    running.set(id, abort);
    let [bytes, reportedAt] = [0, performance.now()];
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
      const { name, message } = error instanceof Error ? error : new Error(String(error));
      const full = "the disk is full: free space there, for example with gpumesh job remove";
      reply({
        id,
        error: hasCode(error, "ENOSPC", "EDQUOT") ? { name: "DiskFull", message: full } : { name, message },
      });
    } finally {
      running.delete(id);
    }
  };
  process.on("disconnect", () => process.exit());
  process.on(
    "message",
    (request: WorkerRequest, socket) => void serve(request, socket as Socket | undefined),
  );
  reply({ id: 0, value: "ready" });
}
