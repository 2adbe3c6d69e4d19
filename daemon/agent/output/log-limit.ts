import { constants } from "node:fs";
import type { Logger } from "../../../runtime/logger.ts";
import { FileSystemHangs } from "../../files/file-child.ts";
import type { OpenFile } from "../../files/files.ts";
import { nextLine } from "./next-line.ts";
import { openOutput, type CommandLog } from "./output-file.ts";
import { keyOf, type OutputTimes } from "./output-times.ts";

/** Disk space for each output file of a task. If a file takes more, only its end stays: half of this limit. */
const LOG_BYTES_MAX = 1_073_741_824;
const LOOK_MS = 2_000;
/** A hole of this size shows whether a file system can make any. */
const HOLE_BYTES = 65_536;
const NOTICE_BYTES_MAX = 512;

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
                `${path} has more than ${bytesMax} bytes and cannot be shortened: ${String(error)}`,
                "warn",
              );
            },
          );
      }
    }
    this.#hopeless = hopeless;
    this.#options.times?.note(sizes);
  }
}

/** What was dropped from the beginning of a log. */
export interface Gap {
  /** The line that says so, and stands at the beginning of the file. */
  readonly notice: Buffer;
  /** The offset of the first byte that is left. */
  readonly end: number;
}

/** Null for a log that is whole. */
export async function gapIn(file: OpenFile, name: string): Promise<Gap | null> {
  const [line = ""] = (await file.read(0, NOTICE_BYTES_MAX)).toString("latin1").split("\n", 1);
  const end = Number(/: (\d+) bytes were dropped up to here$/.exec(line)?.[1]);
  // A notice with another name is output of the command, which printed another log.
  const isOurs = Number.isSafeInteger(end) && `${line}\n` === noticeOf(name, end);
  return isOurs ? { notice: Buffer.from(`${line}\n`, "latin1"), end } : null;
}

function noticeOf(name: string, end: number): string {
  return `[gpumesh ${name}] the log limit was reached: ${end} bytes were dropped up to here\n`;
}

/** Returns the size of the file, which includes holes; 0 if there is none. */
async function shorten(path: string, owner: number | null, name: string, bytesMax: number): Promise<number> {
  const file = await openOutput(path, owner, constants.O_RDWR);
  if (file === null) return 0;
  try {
    const { size, storedBytes } = await file.facts();
    if (storedBytes <= bytesMax) return size;
    const end = await nextLine(file, size - Math.floor(bytesMax / 2));
    const notice = Buffer.from(noticeOf(name, end));
    // A hole behind the end of the file changes nothing. It shows whether this file system can make holes at all.
    await file.makeHole(size + bytesMax, HOLE_BYTES);
    // The notice is written first. So a reader that finds no notice after its read has read no hole.
    await file.write(0, notice);
    await file.makeHole(notice.length, end - notice.length);
    return size;
  } finally {
    await file.close();
  }
}
