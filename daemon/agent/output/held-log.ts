import { watch } from "node:fs";
import { gapIn } from "../../artifacts/logs/log-gap.ts";
import { files } from "../../guarded-fs/files.ts";
import { openOutput, fileSize, type CommandLog } from "../../artifacts/logs/output-file.ts";

const CHUNK_BYTES_MAX = 65_536;
/** Poll interval for the end of a command that nobody announces, and for a file that does not exist yet. */
const POLL_INTERVAL_MS = 100;
/** Poll interval for all other changes that the file system did not announce. */
const UNANNOUNCED_MS = 1_000;

export interface LogPiece {
  readonly offset: number;
  readonly data: Buffer;
  /** The output before this piece was dropped (log-limit.ts), and `data` is the line that says so. */
  readonly afterGap: boolean;
}

export interface ReadOptions {
  readonly stream: "stdout" | "stderr";
  /** A negative offset counts from the end of the file. */
  readonly offset: number;
  readonly follow: boolean;
  readonly signal: AbortSignal;
  /** Aborted when the command has ended. */
  readonly ended?: AbortSignal;
}

/**
 * Yields the bytes of a command's log from `offset` on, in order, each once. With `follow` it continues until the
 * command has ended and all of its output was yielded. It calls `current` again in each round. That says whether the
 * command has ended before the file is read, so nothing written before the end is missed.
 */
export async function* readHeldLog(
  current: () => CommandLog | null,
  options: ReadOptions,
): AsyncGenerator<LogPiece, void> {
  let offset = options.offset;
  while (!options.signal.aborted) {
    const log = current();
    if (log === null) return;
    const path = options.stream === "stdout" ? log.stdoutPath : log.stderrPath;
    const hasEnded = log.ended || options.ended?.aborted === true;
    // The watch begins before the read, so that no change in between is missed.
    const change = options.follow && !hasEnded ? changed(path, options) : null;
    const size = await fileSize(path);
    if (offset < 0) offset = Math.max(0, size + offset);
    if (size > offset) {
      for await (const piece of readFrom(path, log, offset)) {
        offset = piece.offset + piece.data.length;
        yield piece;
        if (options.signal.aborted) return;
      }
    }
    if (change === null) return;
    await change;
  }
}

async function* readFrom(
  path: string,
  { name, owner }: CommandLog,
  start: number,
): AsyncGenerator<LogPiece, void> {
  const file = await openOutput(path, owner);
  if (file === null) return;
  try {
    for (let offset = start; ;) {
      const data = await file.read(offset, CHUNK_BYTES_MAX);
      // The gap is read after the data, because output that is dropped meanwhile reads as zeros.
      const gap = await gapIn(file, name);
      if (gap !== null && offset < gap.end) {
        yield { offset: gap.end - gap.notice.length, data: gap.notice, afterGap: true };
        offset = gap.end;
        continue;
      }
      if (data.length === 0) return;
      yield { offset, data, afterGap: false };
      offset += data.length;
    }
  } finally {
    await file.close();
  }
}

/** Resolves when the file may have grown, or the command may have ended. */
function changed(path: string, { signal, ended }: ReadOptions): Promise<void> {
  return new Promise((resolve) => {
    const done = (): void => {
      clearTimeout(timer);
      watcher?.close();
      signal.removeEventListener("abort", done);
      ended?.removeEventListener("abort", done);
      resolve();
    };
    const watcher = watchFile(path, done);
    const isAnnounced = watcher !== null && ended !== undefined;
    const timer = setTimeout(done, isAnnounced ? UNANNOUNCED_MS : POLL_INTERVAL_MS);
    signal.addEventListener("abort", done, { once: true });
    ended?.addEventListener("abort", done, { once: true });
  });
}

/** Null if the file does not exist yet, cannot be watched, or is on a file system that may hang. Then the poll serves. */
function watchFile(path: string, onChange: () => void): ReturnType<typeof watch> | null {
  try {
    const own = files.ownPath(path);
    if (own === null) return null;
    const watcher = watch(own, onChange);
    watcher.on("error", () => undefined);
    return watcher;
  } catch {
    return null;
  }
}
