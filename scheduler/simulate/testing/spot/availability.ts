import { JsonValue } from "../../traces/json.ts";
import { TraceFault } from "../../traces/trace-fault.ts";

/** How many spot machines a cloud gives, from `at` on (ms since the beginning of the trace). */
export interface Supply {
  readonly at: number;
  readonly count: number;
}

export interface SpotTrace {
  /** Sorted by time. The first one is at 0. */
  readonly supply: readonly Supply[];
  readonly lengthMs: number;
}

const HOUR_MS = 3_600_000;

/**
 * Reads what a cloud gave over time: lines `time,count` as Bamboo and Parcae have them, or Parcae's events, one JSON
 * array on each line. Times with a decimal point are hours, and whole thousands are ms. All others are seconds. A trace
 * that never changes counts for a day.
 */
export function readSpotTrace(text: string): SpotTrace {
  const lines = text.split(/\r?\n/).map((line, index) => ({ line: line.trim(), number: index + 1 }));
  const full = lines.filter(({ line }) => line !== "");
  if (full.length === 0) throw new TraceFault(1, 1, "the trace is empty");
  return full[0]?.line.startsWith("[") === true ? eventsIn(full) : countsIn(full);
}

interface NumberedLine {
  readonly line: string;
  readonly number: number;
}

function countsIn(lines: readonly NumberedLine[]): SpotTrace {
  const rows = lines.map(({ line, number }) => {
    const [, time = "", count = ""] = /^(\d+(?:\.\d+)?),(\d+)$/.exec(line) ?? [];
    if (time === "") throw new TraceFault(number, 1, "expected time,count, such as 3600,8");
    return { time, count: Number(count) };
  });
  const unitMs = rows.some(({ time }) => time.includes("."))
    ? HOUR_MS
    : rows.every(({ time }) => Number(time) % 1_000 === 0)
      ? 1
      : 1_000;
  return traceOf(rows.map(({ time, count }) => ({ at: Math.round(Number(time) * unitMs), count })));
}

function eventsIn(lines: readonly NumberedLine[]): SpotTrace {
  let count = 0;
  let endsAt = 0;
  const supply = lines.map(({ line, number }) => {
    try {
      const [at, kind, more] = JsonValue.parse(line, "an event").list("[ms, event, {...}]");
      if (at === undefined || kind === undefined || more === undefined)
        throw new TraceFault(1, 1, "expected [ms, event, {...}]");
      const nodes = more.needed("nodes").list("the names of nodes").length;
      if (kind.string() === "add") count += nodes;
      if (kind.string() === "remove") count -= nodes;
      endsAt = at.number() + more.needed("duration").number();
      return { at: at.number(), count };
    } catch (fault) {
      throw fault instanceof TraceFault ? new TraceFault(number, fault.column, fault.message) : fault;
    }
  });
  return { ...traceOf(supply), lengthMs: endsAt };
}

/** Of several counts at one time, the last one is true. */
function traceOf(all: readonly Supply[]): SpotTrace {
  const supply = all
    .filter(({ at }, index) => at !== all[index + 1]?.at)
    .filter(({ count }, index, left) => index === 0 || count !== left[index - 1]?.count);
  const lengthMs = all.at(-1)?.at ?? 0;
  return { supply, lengthMs: lengthMs === 0 ? 24 * HOUR_MS : lengthMs };
}
