import { expect, it } from "vitest";
import { LogMetrics, rankNames } from "./log-metrics.ts";

function read(...pieces: readonly string[]): LogMetrics {
  const log = new LogMetrics();
  let end = 0;
  for (const piece of pieces) log.push(piece, (end += piece.length));
  return log;
}

it.each([
  ["by its steps", "seed=1\nstep=10 loss=3\nstep=20 loss=2\n", "step 10,20 3,2"],
  ["of two ranks", "step=1 loss=3\nstep=1 loss=4\nstep=2 loss=2\n", "step 1,1,2 3,4,2"],
  ["without steps", '{"loss": 3}\n\u001B[1mloss\u001B[0m: tensor(2)\n', "step none 3,2"],
  ["several times in an epoch", "epoch 1 loss=3\nepoch 1 loss=2\n", "epoch none 3,2"],
  ["by steps within an epoch", "epoch 1 step 5 loss=3\nepoch 1 step 9 loss=2\n", "step 5,9 3,2"],
  ["of a progress bar", "Epoch 0 loss=4\rEpoch 0 loss=3\rEpoch 1 loss=2\rEp", "epoch 0,1 3,2"],
  [
    "of a bar that has just diverged",
    "Epoch 0 loss=4\rEpoch 1 loss=3\rEpoch 1 loss=nan\rEp",
    "epoch 0,1 4,NaN",
  ],
  ["without half a line", "loss=3\nloss=-nan\nloss=-inf\nloss=1", "step none 3,NaN,-Infinity"],
])("reads a metric %s, however the output is cut", (_, output, expected) => {
  for (const log of [read(output), read(...output.split(""))]) {
    const { unit, steps, values } = log.reports("loss");
    expect(rankNames([log])).toEqual(["loss"]);
    expect([unit, steps ?? "none", values].join(" ")).toBe(expected);
  }
});

it("keeps the first report of a rare metric, and finds metrics after many settings", () => {
  const settings = Array.from({ length: 100 }, (_, nth) => `setting${nth}=1\n`).join("");
  const talk = `${"a line without numbers ".repeat(3_000)}\n`;
  const log = read(settings, settings, "val=3\n", ...Array<string>(40).fill(talk), "val=2\n", "val=1\n");
  expect(rankNames([log])[0]).toBe("val");
  expect(log.reports("val").values.at(0)).toBe(3);
});

it("counts the reports before an offset", () => {
  const log = read("loss=3\nloss=2\n", "saved\n", "loss=1\n");
  expect([0, 14, 20, Infinity].map((offset) => log.countBefore("loss", offset))).toEqual([0, 2, 2, 3]);
});
