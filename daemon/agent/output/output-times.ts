import { mkdirSync, readFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { openOutput, type CommandLog } from "../../artifacts/logs/output-file.ts";
import { nextLine } from "../../artifacts/logs/next-line.ts";
import { appendLines } from "../../../runtime/node-files.ts";

/** The least time between two marks of one log. */
const MARK_MS = 10_000;

export type LogStream = "stdout" | "stderr";

interface Mark {
  /** Unix ms. */
  readonly atMs: number;
  /** The log's size at that time. */
  readonly size: number;
}

const FIRST: Mark = { atMs: 0, size: 0 };

/**
 * When commands wrote their output. They write it themselves, without times, so the daemon notes from time to time how
 * long each log is. The notes are outside the attempt's folder, which belongs to the job's user.
 */
export class OutputTimes {
  readonly #folder: string;
  /** The newest mark of each log that may still grow. */
  #newest: ReadonlyMap<string, Mark> = new Map();

  constructor(dataFolder: string) {
    this.#folder = timesFolder(dataFolder);
  }

  /** @param sizes those of all logs that may still grow, by `keyOf` */
  async note(sizes: ReadonlyMap<string, number>, nowMs = Date.now()): Promise<void> {
    const newest = new Map<string, Mark>();
    for (const [key, size] of sizes) {
      const before = this.#newest.get(key) ?? this.#marks(key).at(-1) ?? FIRST;
      const isDue = size !== before.size && nowMs - before.atMs >= MARK_MS;
      newest.set(key, isDue ? { atMs: nowMs, size } : before);
      if (isDue) await this.#add(key, { atMs: nowMs, size });
    }
    this.#newest = newest;
  }

  /**
   * The offset of the first line that was written after this time (Unix ms). It may be too early by what was written in
   * up to `MARK_MS` before, and never too late.
   */
  async startSince(log: CommandLog, stream: LogStream, sinceMs: number): Promise<number> {
    const file = await openOutput(stream === "stdout" ? log.stdoutPath : log.stderrPath, log.owner);
    if (file === null) return 0;
    try {
      const { size, changedAt } = await file.facts();
      if (changedAt < sinceMs) return size;
      const mark = this.#marks(keyOf(log, stream)).findLast(({ atMs }) => atMs <= sinceMs) ?? FIRST;
      return mark.size === 0 ? 0 : await nextLine(file, mark.size);
    } finally {
      await file.close();
    }
  }

  #marks(key: string): readonly Mark[] {
    try {
      const lines = readFileSync(join(this.#folder, key), "utf8").split("\n").slice(0, -1);
      // After a power cut, a line may hold zeros, or be cut short.
      return lines
        .filter((line) => /^\d+ \d+$/.test(line))
        .map((line) => {
          const [atMs = 0, size = 0] = line.split(" ").map(Number);
          return { atMs, size };
        });
    } catch {
      return [];
    }
  }

  /** Without a mark the log only seems newer, so a full disk does no harm. */
  async #add(key: string, { atMs, size }: Mark): Promise<void> {
    const path = join(this.#folder, key);
    try {
      mkdirSync(dirname(path), { recursive: true });
      await appendLines(path, `${atMs} ${size}\n`);
    } catch {
      // See above.
    }
  }
}

/** Has a folder for each attempt, with the attempt's name. */
export function timesFolder(dataFolder: string): string {
  return join(dataFolder, "output-times");
}

/** Both streams of a command may go to one file, which counts as stdout. */
export function keyOf({ name, stdoutPath, stderrPath }: CommandLog, stream: LogStream): string {
  return `${name}.${stderrPath === stdoutPath ? "stdout" : stream}`;
}
