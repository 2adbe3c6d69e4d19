import { expect, it } from "vitest";
import { findCurves } from "./log-metrics.ts";

it.each([
  ["by its steps", "seed=1\nstep=10 loss=3 lr=1\nstep=20 loss=2 lr=1\n", "step 10,3 20,2"],
  ["without steps", '{"loss": 3}\n\u001B[1mloss\u001B[0m: tensor(2)\n', "report 1,3 2,2"],
  ["several times in an epoch", "epoch 1 loss=3\nepoch 1 loss=2\n", "report 1,3 2,2"],
  ["of a progress bar", "Epoch 0 loss=4\rEpoch 0 loss=3\rEpoch 1 loss=2\rEp", "epoch 0,3 1,2"],
  ["without NaN and half a line", "loss=3\nloss=nan\nloss=2\nloss=1", "report 1,3 3,2"],
])("finds the one metric that changes, %s", (_, output, curve) => {
  const found = findCurves(output).map(({ name, unit, points }) => [name, unit, ...points].join(" "));
  expect(found).toEqual([`loss ${curve}`]);
});
