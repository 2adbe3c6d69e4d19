import { expect, it } from "vitest";
import { valueAt } from "./chart.ts";
import { parseMetrics, linesIn } from "./log-metrics.ts";

it("finds the metrics that a program prints", () => {
  const log =
    '12:30:45 step=1 loss=0.5 lr: 3e-4\n{"loss": 0.25, "at": "2026-05-01"}\nhost: 10.0.0.1, loss = -1\n';
  expect([...parseMetrics(log)]).toEqual([
    ["step", [1]],
    ["loss", [0.5, 0.25, -1]],
    ["lr", [0.0003]],
  ]);
});

it("draws those that change", () => {
  expect(linesIn("a=1 b=1\na=2 b=1\na=3 b=1\n")).toEqual([
    {
      name: "a",
      points: [
        [1, 1],
        [2, 2],
        [3, 3],
      ],
    },
  ]);
});

it("a line has the value of its newest point", () => {
  const points = [
    [10, 1],
    [20, 2],
  ] as const;
  expect([5, 10, 19, 30].map((x) => valueAt(points, x))).toEqual([null, 1, 1, 2]);
});
