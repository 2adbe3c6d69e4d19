import type { Logger } from "../../../runtime/logger.ts";
import { shorten } from "../../artifacts/logs/log-gap.ts";
import { FileSystemHangs } from "../../guarded-fs/file-child.ts";
import type { CommandLog } from "../../artifacts/logs/output-file.ts";
import { keyOf, type OutputTimes } from "./output-times.ts";

/** Disk space for each output file of a task. If a file takes more, only its end stays: half of this limit. */
export const LOG_BYTES_MAX = 1_073_741_824;
const LOOK_MS = 2_000;
export interface LogLimitOptions {
  /** The logs of all tasks that may still write. */
  readonly logs: () => readonly CommandLog[];
  readonly log: Logger;
  readonly bytesMax?: number;
  /** Learns how long the logs are; absent if nobody asks when they were written. */
  readonly times?: OutputTimes;
}

/**
 * Keeps the output files of running tasks within their limit. The dropped part becomes a hole in the file. So the
 * writer notices nothing, and the rest keeps its offset. The first line says what was dropped.
 */
export class LogLimit {
  readonly #options: LogLimitOptions;
  /** Files that cannot be shortened. Each is logged once. */
  #hopeless: ReadonlySet<string> = new Set();
  #timer: NodeJS.Timeout | undefined;
  #stopped = false;

  constructor(options: LogLimitOptions) {
    this.#options = options;
  }

  start(): void {
    if (this.#stopped) return;
    this.#timer = setTimeout(() => void this.look().finally(() => this.start()), LOOK_MS).unref();
  }

  stop(): void {
    this.#stopped = true;
    clearTimeout(this.#timer);
  }

  /** Handles one file after the other, to keep the load on the machine low. */
  async look(): Promise<void> {
    const { logs, log, bytesMax = LOG_BYTES_MAX } = this.#options;
    const hopeless = new Set<string>();
    const sizes = new Map<string, number>();
    for (const one of logs()) {
      const { name, owner, stdoutPath, stderrPath } = one;
      for (const path of new Set([stdoutPath, stderrPath])) {
        if (this.#hopeless.has(path)) hopeless.add(path);
        else
          await shorten(path, owner, name, bytesMax).then(
            (size) => sizes.set(keyOf(one, path === stdoutPath ? "stdout" : "stderr"), size),
            (error: unknown) => {
              if (error instanceof FileSystemHangs) return;
              hopeless.add(path);
              log(
                `${path} has more than ${bytesMax} bytes and cannot be truncated: ${String(error)}`,
                "warn",
              );
            },
          );
      }
    }
    this.#hopeless = hopeless;
    await this.#options.times?.note(sizes);
  }
}
