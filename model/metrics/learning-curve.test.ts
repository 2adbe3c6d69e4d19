import { expect, it } from "vitest";
import { LearningCurve } from "./learning-curve.ts";

const RULE = { firstRung: 2, divisor: 3 };

it("takes the first report at or beyond each rung", () => {
  const curve = new LearningCurve(RULE);
  for (const [value, step] of [1, 2, 2, 5, 20].entries()) curve.add({ step, value });
  expect(curve.reading()).toEqual({ last: { step: 20, value: "4" }, rungs: ["1", "4", "4"] });
});

it("reaches no rung by counting reports after a checkpoint", () => {
  const curve = new LearningCurve(RULE, true);
  curve.add({ step: 2, value: 1, isCounted: true });
  expect(curve.reading().rungs).toEqual([]);
});

it("thins a long curve, and keeps both ends", () => {
  const curve = new LearningCurve(undefined);
  for (let step = 0; step < 10_000; step++) curve.add({ step, value: 0 });
  expect(curve.points().map(({ step }) => step)).toEqual([
    ...Array.from({ length: 625 }, (_, nth) => nth * 16),
    9_999,
  ]);
});
