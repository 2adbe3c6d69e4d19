import { stripVTControlCharacters } from "node:util";
import { countMetricNames, OutputReader } from "../../../../scheduler/model/metrics/output-reader.ts";

const LINES_SHOWN = 4;
const METRICS_SHOWN = 6;
/** A number that is printed less often is a setting. */
const METRIC_COUNT_MIN = 3;
const LINE_LENGTH_MAX = 300;
const EPOCH = counterNamed("epoch");
/** A bar of tqdm without a label; those with one mostly load files. It shows 0 also before a resume. */
const BAR = /^ *\d+%\|[^|\r\n]*\| *([1-9]\d*)\//gm;
const STEPS = [counterNamed("(?:global_)?step"), counterNamed("iter(?:ation)?")];
const COUNTERS = [EPOCH, ...STEPS, BAR];
const SAVE = /checkpoint|ckpt|resum|\bsaved?\b|\.(?:pth?|safetensors)\b/i;
const NOT_FOUND =
  /no such file|not found|not exist|(?:can't|cannot|could not) (?:find|open)|\bno (?:\w+ )?(?:checkpoint|save)/i;

/** A part of each stream of a command. */
export type Excerpt = Readonly<Record<"stdout" | "stderr", string>>;

export interface OutputComparison {
  /** The last lines before the stop, and the first ones after the restart. */
  readonly before: readonly string[];
  readonly after: readonly string[];
  readonly metrics: readonly { readonly name: string; readonly before: number; readonly after: number }[];
  /** By the printed steps or epochs: whether the new attempt begins where the old one ended, or where that began. */
  readonly counting: "continues" | "restarts" | "unknown";
  /** The new attempt begins more than one step before the end of the old one. */
  readonly repeatsSteps: boolean;
  /** The new attempt has printed a step or an epoch beyond its first. */
  readonly hasAdvanced: boolean;
  /** Its line that says that a save was not found; empty for none. */
  readonly notFound: string;
}

/** Compares the `start` and the `end` of the stopped attempt's output with the start of the `next` one's. */
export function compareOutput(
  excerpts: Readonly<Record<"start" | "end" | "next", Excerpt>>,
): OutputComparison {
  const [start, end, next] = [toText(excerpts.start), toText(excerpts.end), toText(excerpts.next)];
  const countings = COUNTERS.map((counter) =>
    compareCounter(
      readCounter(counter, start)[0],
      readCounter(counter, end).at(-1),
      readCounter(counter, next)[0],
    ),
  );
  return {
    before: Object.values(excerpts.end).flatMap((text) => toLines(text).slice(-LINES_SHOWN)),
    after: Object.values(excerpts.next).flatMap((text) => withoutBanner(toLines(text)).slice(0, LINES_SHOWN)),
    metrics: compareMetrics(end, next),
    // Steps may count within an epoch, so one counter that continues is enough.
    counting:
      (["continues", "restarts"] as const).find((counting) => countings.includes(counting)) ?? "unknown",
    repeatsSteps: repeatsSteps(end, next),
    hasAdvanced: COUNTERS.some((counter) => new Set(readCounter(counter, next)).size > 1),
    // A traceback has the line of source first, and then the message with the path.
    notFound: toLines(next).findLast((line) => NOT_FOUND.test(line) && SAVE.test(line)) ?? "",
  };
}

function compareCounter(first?: number, last?: number, next?: number): OutputComparison["counting"] {
  if (first === undefined || last === undefined || next === undefined || last <= first) return "unknown";
  if (next <= first) return "restarts";
  // A program that prints by the clock shows slightly different steps in each run.
  return next >= (first + last) / 2 ? "continues" : "unknown";
}

/** Steps may count within an epoch, and a program may repeat the step in which it was stopped. */
function repeatsSteps(end: string, next: string): boolean {
  const change = (counter: RegExp): number => {
    const last = readCounter(counter, end).at(-1);
    const [first] = readCounter(counter, next);
    return last === undefined || first === undefined ? 0 : first - last;
  };
  return change(EPOCH) <= 0 && STEPS.some((counter) => change(counter) < -1);
}

function counterNamed(name: string): RegExp {
  return new RegExp(String.raw`(?<![\w./-]|per |best )${name}[ "'=:[]{1,9}(\d+(?:\.\d+)?)`, "gi");
}

function readCounter(counter: RegExp, text: string): readonly number[] {
  return [...text.matchAll(counter)].map(([, value]) => Number(value));
}

function compareMetrics(end: string, next: string): OutputComparison["metrics"] {
  const repeated = [...countMetricNames(end)].filter(([, count]) => count >= METRIC_COUNT_MIN);
  const byCount = repeated.toSorted(([, a], [, b]) => b - a);
  // `loss 2.1` is a metric too, but only a known name tells that form from prose.
  const names = new Set([
    "step",
    "iter",
    "epoch",
    "loss",
    ...byCount.slice(0, METRICS_SHOWN).map(([name]) => name),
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

/** From the line before the first step on, which may say what was loaded. */
function withoutBanner(lines: readonly string[]): readonly string[] {
  const firstStep = lines.findIndex((line) =>
    COUNTERS.some((counter) => readCounter(counter, line).length > 0),
  );
  return lines.slice(Math.max(0, firstStep - 1));
}

function toText({ stdout, stderr }: Excerpt): string {
  return stripVTControlCharacters(`${stdout}\n${stderr}`);
}

/** Each drawing of a progress bar counts as a line. */
function toLines(text: string): readonly string[] {
  const lines = stripVTControlCharacters(text).split(/[\r\n]/);
  return lines.map((line) => line.trim().slice(0, LINE_LENGTH_MAX)).filter(Boolean);
}
