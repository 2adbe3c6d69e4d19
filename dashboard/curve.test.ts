import { expect, it } from "vitest";
import { joinAttempts, type AttemptCurve } from "./attempt-curves.ts";
import { logTicks } from "./chart-axes.ts";
import { downsample, findDivergence, smooth, toCurve, valueAt } from "./curve.ts";

function attempt(
  steps: readonly number[] | null,
  values: readonly number[],
  ...saves: number[]
): AttemptCurve {
  return { label: "", steps, values, saves };
}

it("a resumed attempt replaces the steps that it repeats, even before it has caught up", () => {
  const { curve, repeated, marks } = joinAttempts([
    attempt([1, 2, 3, 4, 5], [9, 8, 7, 6, 5], 2),
    attempt([], []),
    attempt([3, 4], [7.5, NaN]),
  ]);
  expect([Array.from(curve.xs), Array.from(curve.ys)]).toEqual([
    [1, 2, 3, 4],
    [9, 8, 7.5, NaN],
  ]);
  expect(repeated.map(({ xs }) => Array.from(xs))).toEqual([[2, 3, 4, 5]]);
  expect(marks.map(({ kind, x }) => `${kind} ${x}`)).toEqual(["checkpoint 2", "restart 3"]);
  expect([valueAt(curve, 5), findDivergence(curve)]).toEqual([NaN, 4]);
});

it("reports without steps follow those of the attempt before", () => {
  const { curve, repeated, hasSteps } = joinAttempts([attempt([10, 20], [9, 8]), attempt(null, [7])]);
  expect([Array.from(curve.xs), repeated, hasSteps]).toEqual([[1, 2, 3], [], false]);
});

it("downsampling keeps a single spike, a single NaN and both ends, and a zoom gets every point", () => {
  const xs = Float64Array.from({ length: 100_000 }, (_, index) => index);
  const ys = xs.map((x) => (x === 777 ? 50 : x === 5_555 ? NaN : Math.sin(x)));
  const [kept] = downsample({ xs, ys }, [0, 99_999], 100);
  expect(kept.length).toBeLessThan(500);
  expect(kept).toEqual(expect.arrayContaining([0, 777, 5_555, 99_999]));
  expect(downsample({ xs, ys }, [9.5, 12.5], 100)[0]).toEqual([9, 10, 11, 12, 13]);
});

it("smoothing has no bias at its start, and hides no NaN", () => {
  const curve = toCurve([4, 4, NaN, 11].map((y, x) => [x, y]));
  expect(Array.from(smooth(curve, 0.5).ys)).toEqual([4, 4, NaN, 8]);
});

it.each([
  [0.3298, 0.3342, "0.33 0.331 0.332 0.333 0.334"],
  [0.15, 3, "0.2 0.5 1 2"],
  [0.005, 20, "0.01 0.1 1 10"],
  [1, 1e30, "1 10000 100000000 1000000000000 10000000000000000 100000000000000000000 1e+24 1e+28"],
])("a log axis from %d to %d has round ticks", (least, most, ticks) => {
  expect(
    logTicks(least, most)
      .map((y) => Number(y.toPrecision(6)))
      .join(" "),
  ).toBe(ticks);
});
