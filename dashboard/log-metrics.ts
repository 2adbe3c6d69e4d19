import type { MetricPoint } from "../model/metrics/metric.ts";
import { countMetricNames, OutputReader } from "../model/metrics/output-reader.ts";
import { countUpTo } from "./curve.ts";

export const CURVES_MAX = 12;
const NAMES_MAX = 2_000;
/** A name is known to be a metric only when it comes again. Its reader then begins with so much earlier output. */
const RECENT_CHARACTERS = 2_000_000;
const LINE_CHARACTERS_MAX = 262_144;
const STEP = "(?:global_)?step|iter(?:ation)?";
const COUNTER = new RegExp(`^(?:epoch|${STEP})$`, "i");
const STEP_IN_TEXT = new RegExp(String.raw`\b(${STEP})\W{1,5}\d`, "i");

/** Whole lines of a log, and the offset after them. */
interface Piece {
  readonly text: string;
  readonly end: number;
}

export interface Reports {
  readonly unit: "epoch" | "step";
  /** Null unless the steps rise. */
  readonly steps: readonly number[] | null;
  readonly values: readonly number[];
}

/** The metrics in one stream of output, read as sweeps and `sweep best` read them. */
export class LogMetrics {
  readonly #names = new Map<string, { times: number; readonly first: Piece }>();
  readonly #metrics = new Map<string, MetricReports>();
  readonly #recent: Piece[] = [];
  #recentCharacters = 0;
  #isRecentAll = true;
  #rest = "";

  /** @param end the offset in the log after this text */
  push(text: string, end: number): void {
    const all = this.#rest + text;
    // A carriage return at the very end may be half a line break. The space tells the readers that this one is not.
    const cut = Math.max(all.lastIndexOf("\n"), all.slice(0, -1).lastIndexOf("\r")) + 1;
    this.#rest = all.slice(cut).slice(-LINE_CHARACTERS_MAX);
    if (cut === 0) return;
    const piece = { text: all.slice(0, cut) + (all[cut - 1] === "\r" ? " " : ""), end };
    this.#remember(piece);
    for (const metric of this.#metrics.values()) metric.push(piece);
    const ranked = rankNames([this]);
    for (const name of ranked.slice(2 * CURVES_MAX)) this.#metrics.delete(name);
    for (const name of ranked.slice(0, CURVES_MAX)) this.#follow(name);
  }

  /** Drops the line that was cut by a gap in the log. */
  skipGap(): void {
    this.#rest = "";
  }

  *counts(): Generator<readonly [name: string, times: number]> {
    for (const [name, { times }] of this.#names) yield [name, times];
  }

  reports(name: string): Reports {
    return this.#follow(name).reports();
  }

  /** How many reports the log has up to this offset. */
  countBefore(name: string, offset: number): number {
    return this.#follow(name).countBefore(offset);
  }

  #remember(piece: Piece): void {
    for (const [name, times] of countMetricNames(piece.text)) {
      const known = this.#names.get(name);
      if (known !== undefined) known.times += times;
      else if (!COUNTER.test(name)) this.#names.set(name, { times, first: piece });
    }
    if (this.#names.size > NAMES_MAX)
      for (const [name, { times }] of this.#names) if (times === 1) this.#names.delete(name);
    this.#recent.push(piece);
    this.#recentCharacters += piece.text.length;
    while (this.#recentCharacters > RECENT_CHARACTERS + piece.text.length) {
      this.#recentCharacters -= this.#recent.shift()?.text.length ?? 0;
      this.#isRecentAll = false;
    }
  }

  #follow(name: string): MetricReports {
    let metric = this.#metrics.get(name);
    const isNew = metric === undefined;
    metric ??= this.#replay(name);
    // Of `epoch 1 step 200`, a sweep takes the epoch. A chart needs the counter that differs in each report.
    if (metric.repeatsEpoch && (isNew || this.#isRecentAll)) {
      const step = STEP_IN_TEXT.exec(this.#recent.at(-1)?.text ?? "")?.[1];
      if (step !== undefined) metric = this.#replay(name, step);
    }
    this.#metrics.set(name, metric);
    return metric;
  }

  #replay(name: string, step?: string): MetricReports {
    const metric = new MetricReports(name, step);
    const first = this.#names.get(name)?.first;
    if (first !== undefined && !this.#recent.includes(first)) metric.push(first);
    for (const piece of this.#recent) metric.push(piece);
    return metric;
  }
}

/** The names that come more than once in these logs together, the most frequent first. */
export function rankNames(logs: readonly LogMetrics[]): readonly string[] {
  const totals = new Map<string, number>();
  for (const log of logs)
    for (const [name, times] of log.counts()) totals.set(name, (totals.get(name) ?? 0) + times);
  return [...totals]
    .filter(([, times]) => times > 1)
    .toSorted(([, a], [, b]) => b - a)
    .map(([name]) => name);
}

class MetricReports {
  readonly #reader: OutputReader;
  readonly #isStepNamed: boolean;
  readonly #steps: number[] = [];
  readonly #values: number[] = [];
  /** After each piece that has reports: its offset, and their number so far. */
  readonly #ends: number[] = [];
  readonly #counts: number[] = [];
  #isOrdered = true;
  /** The number of reports at the step of the one before. */
  #repeats = 0;
  #hasEpochs = false;
  /** The last report is that of a progress bar, and may still change. */
  #isLastPending = false;

  constructor(name: string, step: string | undefined) {
    this.#reader = new OutputReader({ name, ...(step && { step }) }, (point) => {
      if (point.step === this.#steps.at(-1)) this.#repeats++;
      this.#add(point);
    });
    this.#isStepNamed = step !== undefined;
  }

  get repeatsEpoch(): boolean {
    return this.#hasEpochs && !this.#hasSteps;
  }

  /** Ranks may each report a step, and a summary may follow the last. Many reports in one epoch need another axis. */
  get #hasSteps(): boolean {
    const distinct = this.#steps.length - this.#repeats;
    return this.#isOrdered && (this.#repeats === 0 || distinct > (this.#hasEpochs ? this.#repeats : 1));
  }

  push({ text, end }: Piece): void {
    if (this.#isLastPending) for (const column of [this.#steps, this.#values]) column.pop();
    this.#reader.push(text);
    const { pending } = this.#reader;
    this.#isLastPending = pending !== undefined;
    if (pending !== undefined) this.#add(pending);
    if (!this.#isStepNamed && this.#values.length > 0)
      this.#hasEpochs ||= new RegExp(String.raw`\bepoch\W{1,5}0*${this.#steps.at(-1)}\b`, "i").test(text);
    if (this.#values.length === this.#counts.at(-1)) return;
    this.#ends.push(end);
    this.#counts.push(this.#values.length);
  }

  reports(): Reports {
    return {
      unit: this.#hasEpochs ? "epoch" : "step",
      steps: this.#hasSteps ? this.#steps : null,
      values: this.#values,
    };
  }

  countBefore(offset: number): number {
    return this.#counts[countUpTo(this.#ends, offset) - 1] ?? 0;
  }

  #add({ step, value, isCounted }: MetricPoint): void {
    this.#isOrdered &&= !isCounted && step >= (this.#steps.at(-1) ?? -1);
    this.#steps.push(step);
    this.#values.push(value);
  }
}
