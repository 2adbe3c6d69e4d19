import { countMetricNames, OutputReader } from "../../../../model/metrics/output-reader.ts";
import { awaitsCounter, chooseCounter, findCounters, readFirst, readLast, type Counter } from "./counters.ts";
import { findSeries, toLines, type Series } from "./number-series.ts";

const LINES_SHOWN = 4;
const METRICS_SHOWN = 6;
/** A number that is printed less often is a setting. */
const METRIC_COUNT_MIN = 3;
const METRIC_LINES_MAX = 200;
const SAVE = /checkpoint|ckpt|resum|\bsaved?\b|\.(?:pth?|safetensors)\b/i;
const NOT_FOUND =
  /no such file|not found|not exist|(?:can't|cannot|could not) (?:find|open)|\bno (?:\w+ )?(?:checkpoint|save)/i;

/** Each stream of a command. The middle of a long one is left out. */
export type Excerpt = Readonly<Record<"stdout" | "stderr", string>>;

export interface OutputComparison {
  /** The last lines before the stop, and the first ones after the restart: those of the counter, if there is one. */
  readonly before: readonly string[];
  readonly after: readonly string[];
  readonly metrics: readonly { readonly name: string; readonly before: number; readonly after: number }[];
  /** The last value of the counter before the stop, and its first one afterwards; null for none. */
  readonly counter: { readonly before: number; readonly after: number | null } | null;
  /** Whether the new attempt begins where the old one ended, or where that began. */
  readonly counting: Counter["counting"];
  /** The new attempt has yet to print a counter of the old one. */
  readonly awaitsCounter: boolean;
  /** The new attempt begins more than one step before the end of the old one. */
  readonly repeatsSteps: boolean;
  /** The new attempt has printed a step or an epoch beyond its first. */
  readonly hasAdvanced: boolean;
  /** Its line that says that a save was not found; empty for none. */
  readonly notFound: string;
}

interface Stream {
  readonly lines: readonly string[];
  readonly series: ReadonlyMap<string, Series>;
}

export type ParsedOutput = readonly [stdout: Stream, stderr: Stream];

export function parseOutput({ stdout, stderr }: Excerpt): ParsedOutput {
  const parse = (lines: readonly string[]): Stream => ({ lines, series: findSeries(lines) });
  return [parse(toLines(stdout)), parse(toLines(stderr))];
}

/** Compares the output of the stopped attempt with the start of the next one's. */
export function compareOutput(stopped: ParsedOutput, next: ParsedOutput): OutputComparison {
  const streams = ([0, 1] as const).map((nth) => ({
    old: stopped[nth],
    next: next[nth],
    counters: findCounters(stopped[nth].series, next[nth].series),
  }));
  const counters = streams.flatMap((stream) => stream.counters);
  const chosen = chooseCounter(counters);
  const own = streams.find((stream) => stream.counters.some((counter) => counter === chosen));
  const newLines = next.flatMap(({ lines }) => lines);
  const joinCounted = (side: "old" | "next"): string =>
    streams
      .map((stream) => skipBanner(stream[side], stream.counters))
      .flatMap((lines) =>
        side === "old" ? lines.slice(-METRIC_LINES_MAX) : lines.slice(0, METRIC_LINES_MAX),
      )
      .join("\n");
  return {
    before:
      own && chosen
        ? quoteEnd(own.old, chosen.before)
        : stopped.flatMap(({ lines }) => lines.slice(-LINES_SHOWN)),
    after:
      own && chosen?.after
        ? quoteStart(own.next, chosen.after)
        : next.flatMap(({ lines }) => lines.slice(-LINES_SHOWN)),
    metrics: compareMetrics(joinCounted("old"), joinCounted("next")),
    counter: chosen
      ? { before: readLast(chosen.before), after: chosen.after ? readFirst(chosen.after) : null }
      : null,
    counting: chosen?.counting ?? "unknown",
    awaitsCounter: awaitsCounter(counters, chosen),
    repeatsSteps: repeatsSteps(streams, counters),
    hasAdvanced: counters.some(({ after }) => (after?.values.length ?? 0) > 1),
    // A traceback has the line of source first, and then the message with the path.
    notFound: newLines.findLast((line) => NOT_FOUND.test(line) && SAVE.test(line)) ?? "",
  };
}

function quoteEnd({ lines }: Stream, { values }: Series): readonly string[] {
  return values.slice(-LINES_SHOWN).map(({ lastLine }) => lines[lastLine] ?? "");
}

/** The line before the first step may say what was loaded. */
function quoteStart({ lines }: Stream, { values }: Series): readonly string[] {
  const before = lines[(values[0]?.firstLine ?? 0) - 1] ?? "";
  const counted = values.map(({ firstLine }) => lines[firstLine] ?? "");
  return [...(SAVE.test(before) || /\bload|\brestor/i.test(before) ? [before] : []), ...counted].slice(
    0,
    LINES_SHOWN,
  );
}

/** The lines from the first one of a counter on, and up to the last. */
function skipBanner({ lines, series }: Stream, counters: readonly Counter[]): readonly string[] {
  const counted = counters.flatMap(({ before }) => series.get(before.shape)?.values ?? []);
  const first = counted.reduce((line, { firstLine }) => Math.min(line, firstLine), Infinity);
  const last = counted.reduce((line, { lastLine }) => Math.max(line, lastLine), 0);
  return lines.slice(first, last + 2);
}

/** Steps may count within an epoch, and a program may repeat the step in which it was stopped. */
function repeatsSteps(
  streams: readonly Readonly<Record<"old" | "next", Stream>>[],
  counters: readonly Counter[],
): boolean {
  const changes = (series: readonly Pick<Counter, "before" | "after">[]): readonly number[] =>
    series.map(({ before, after }) => readFirst(after) - readLast(before));
  const continuing = counters.filter(({ counting }) => counting === "continues");
  if (changes(continuing).some((change) => change > 0)) return false;
  const steps = streams.flatMap(({ old, next }) =>
    [...old.series.values()]
      .filter(({ name }) => name === "step")
      .map((before) => ({ before, after: next.series.get(before.shape) })),
  );
  return changes([...continuing, ...steps]).some((change) => change < -1);
}

function compareMetrics(end: string, next: string): OutputComparison["metrics"] {
  const isMetric = (name: string): boolean => !readMetric(name, end).every(Number.isInteger);
  const repeated = [...countMetricNames(end)].filter(([, count]) => count >= METRIC_COUNT_MIN);
  const byCount = repeated.toSorted(([, a], [, b]) => b - a);
  // `loss 2.1` is a metric too, but only a known name tells that form from prose.
  const names = new Set([
    "step",
    "iter",
    "epoch",
    "loss",
    ...byCount
      .slice(0, 3 * METRICS_SHOWN)
      .map(([name]) => name)
      .filter(isMetric),
  ]);
  const metrics = [...names].flatMap((name) => {
    const before = readMetric(name, end).at(-1);
    const [after] = readMetric(name, next);
    return before === undefined || after === undefined ? [] : { name, before, after };
  });
  return metrics.slice(0, METRICS_SHOWN);
}

function readMetric(name: string, text: string): readonly number[] {
  const values: number[] = [];
  const reader = new OutputReader({ name }, ({ value }) => values.push(value));
  reader.push(text);
  reader.end();
  return values;
}
