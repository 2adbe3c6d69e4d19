import { mkdirSync, readdirSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";

/**
 * Writes a program for a rank. It prints `line 1`, `line 2` and so on until the file `finish` exists. Then it prints
 * `lines: N` and exits with `exitCode`.
 */
export function writeLinePrinter(path: string, finish: string, exitCode = 0): void {
  const lines = [
    "i=0",
    `while [ ! -e "${finish}" ]; do i=$((i+1)); echo "line $i"; sleep 0.02; done`,
    'echo "lines: $i"',
    `exit ${exitCode}`,
  ];
  writeFileSync(path, `${lines.join("\n")}\n`);
}

/** How many lines the program printed. Throws unless each line is there once and in order. */
export function countLines(text: string): number {
  const count = Number(/^lines: (\d+)\n$/m.exec(text)?.[1]);
  const whole = Array.from({ length: count }, (_, index) => `line ${index + 1}\n`).join("");
  if (text !== `${whole}lines: ${count}\n`) throw new Error(`the lines are not 1 to ${count}: ${text}`);
  return count;
}

/**
 * Writes a program for a rank. Until the file `finish` exists, it writes a sign of life to its own file every 50 ms. A
 * line is `attempt rank start|alive|end clock`, with the clock in seconds since boot.
 */
export function writeRecorder(path: string, records: string, finish: string): void {
  mkdirSync(records, { recursive: true });
  const lines = [
    `file="${records}/$GPUMESH_ATTEMPT-$RANK"`,
    'tell() { read -r clock _ </proc/uptime; echo "$GPUMESH_ATTEMPT $RANK $1 $clock" >>"$file"; }',
    "tell start",
    `while [ ! -e "${finish}" ]; do sleep 0.05; tell alive; done`,
    "tell end",
  ];
  writeFileSync(path, `${lines.join("\n")}\n`);
}

/** The present time of the clock that these programs use. */
export function bootSeconds(): number {
  return Number(readFileSync("/proc/uptime", "utf8").split(" ")[0]);
}

/** When one rank of one attempt ran, by its own records, in seconds since boot. */
export interface RankLife {
  readonly attempt: number;
  readonly rank: number;
  readonly from: number;
  /** The end of the rank, or its last sign of life if it was killed. */
  readonly to: number;
  readonly ended: boolean;
}

/** The lives of all ranks that have started. Throws if a rank was started twice in one attempt. */
export function rankLives(records: string): readonly RankLife[] {
  return readdirSync(records)
    .toSorted()
    .flatMap((name) => {
      // Skip the last line while it is incomplete.
      const lines = readFileSync(join(records, name), "utf8").split("\n").slice(0, -1);
      const entries = lines.map((line) => line.split(" "));
      if (entries.filter(([, , what]) => what === "start").length > 1)
        throw new Error(`${name} was started twice`);
      const [attempt, rank, , from] = entries[0] ?? [];
      const [, , last, to] = entries.at(-1) ?? [];
      if (attempt === undefined) return [];
      return [
        {
          attempt: Number(attempt),
          rank: Number(rank),
          from: Number(from),
          to: Number(to),
          ended: last === "end",
        },
      ];
    });
}

/** The pairs of ranks of different attempts that ran at the same time. */
export function overlaps(lives: readonly RankLife[]): readonly (readonly [RankLife, RankLife])[] {
  return lives.flatMap((one) =>
    lives
      .filter((other) => other.attempt > one.attempt && other.from <= one.to && one.from <= other.to)
      .map((other) => [one, other] as const),
  );
}
