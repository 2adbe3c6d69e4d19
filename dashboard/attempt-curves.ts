import { countUpTo, type Curve } from "./curve.ts";

/** The reports of one attempt. */
export interface AttemptCurve {
  /** Such as `attempt 2`. */
  readonly label: string;
  /** Null unless the steps rise. */
  readonly steps: readonly number[] | null;
  readonly values: readonly number[];
  /** For each known checkpoint, the number of reports before it. */
  readonly saves: readonly number[];
}

export interface Mark {
  readonly kind: "restart" | "checkpoint";
  readonly x: number;
  readonly label: string;
}

export interface JoinedCurve {
  /** It ends with the newest report. */
  readonly curve: Curve;
  /** The reports that a later attempt has replaced. */
  readonly repeated: readonly Curve[];
  readonly marks: readonly Mark[];
  /** Otherwise x counts the reports. */
  readonly hasSteps: boolean;
}

/** One curve of attempts, the oldest first. An attempt replaces all earlier reports from its first step on. */
export function joinAttempts(all: readonly AttemptCurve[]): JoinedCurve {
  const attempts = all.filter(({ values }) => values.length > 0);
  const hasSteps = attempts.every(({ steps }) => steps !== null);
  const total = attempts.reduce((sum, { values }) => sum + values.length, 0);
  const [xs, ys] = [new Float64Array(total), new Float64Array(total)];
  const repeated: Curve[] = [];
  const marks: Mark[] = [];
  let length = 0;
  for (const [nth, { label, steps, values, saves }] of attempts.entries()) {
    const own = hasSteps && steps ? steps : values.map((_, index) => length + index + 1);
    const [first = 0] = own;
    let kept = countUpTo(xs.subarray(0, length), first);
    while (xs[kept - 1] === first) kept--;
    const fork = Math.max(0, kept - 1);
    if (kept < length) repeated.push({ xs: xs.slice(fork, length), ys: ys.slice(fork, length) });
    xs.set(own, kept);
    ys.set(values, kept);
    length = kept + values.length;
    if (nth > 0) marks.push({ kind: "restart", x: first, label });
    // A log whose times are unknown has no reports before any checkpoint.
    for (const x of saves.flatMap((reports) => own[reports - 1] ?? []))
      marks.push({ kind: "checkpoint", x, label });
  }
  return { curve: { xs: xs.subarray(0, length), ys: ys.subarray(0, length) }, repeated, marks, hasSteps };
}
