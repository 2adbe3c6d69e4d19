import { RUNGS_MAX } from "./limits.ts";
import { stepOfRung, type EarlyStopping, type MetricPoint, type MetricReading } from "./metric.ts";

export const POINTS_MAX = 1_000;

/** The reports of one attempt, in bounded memory. */
export class LearningCurve {
  readonly #earlyStopping: EarlyStopping | undefined;
  readonly #isResumed: boolean;
  readonly #rungs: string[] = [];
  #sample: MetricPoint[] = [];
  #stride = 1;
  #length = 0;
  #last: MetricPoint | undefined;

  /** @param isResumed the attempt began from a checkpoint, so the number of its reports is not its step */
  constructor(earlyStopping: EarlyStopping | undefined, isResumed = false) {
    this.#earlyStopping = earlyStopping;
    this.#isResumed = isResumed;
  }

  /** The number of reports. */
  get length(): number {
    return this.#length;
  }

  add(point: MetricPoint): void {
    this.#last = point;
    if (this.#length++ % this.#stride === 0) this.#sample.push(point);
    if (this.#sample.length === POINTS_MAX) {
      this.#sample = this.#sample.filter((_, index) => index % 2 === 0);
      this.#stride *= 2;
    }
    const rule = this.#earlyStopping;
    if (rule === undefined || (this.#isResumed && point.isCounted)) return;
    while (this.#rungs.length < RUNGS_MAX && point.step >= stepOfRung(rule, this.#rungs.length))
      this.#rungs.push(String(point.value));
  }

  /** Evenly spaced reports, with the first and the last. */
  points(): readonly MetricPoint[] {
    const last = this.#last;
    return last === undefined ? [] : [...this.#sample.filter((point) => point !== last), last];
  }

  /** @param last a newer value that may still change, and so reaches no rung */
  reading(last = this.#last): MetricReading {
    return { ...(last && { last: { step: last.step, value: String(last.value) } }), rungs: [...this.#rungs] };
  }
}
