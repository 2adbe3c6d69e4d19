import { expect, it } from "vitest";
import { compareOutput, parseOutput } from "./compare-output.ts";

const BATCHES = 20;
const range = (from: number, to: number, step = 1): number[] =>
  Array.from({ length: Math.ceil((to - from) / step) }, (_, nth) => from + nth * step);
const loss = (step: number): string => (2 / (step + 3)).toFixed(4);
const tqdm = (done: number, total: number): string =>
  `${Math.floor((100 * done) / total)}%|██▍   | ${done}/${total} [00:0${done % 10}<00:31, ${done % 2 ? "1.20s/it" : "3.10it/s"}]`;

/** What a program prints for one step. `run` tells its starts apart. */
type Printer = (at: { step: number; epoch: number; batch: number; isFirst: boolean; run: number }) => string;

const clock = (step: number, run: number): string =>
  `2027-01-04 1${run}:${10 + Math.floor(step / 60)}:${String(step % 60).padStart(2, "0")},512`;
const LAYERS = range(0, 12)
  .map((layer) => `  ${layer}   -1  1   ${464 * (layer + 1)}  net.Conv  [3, 16]\n`)
  .join("");

const SHAPES: Record<string, Printer> = {
  "an epoch without a name, before its batch": ({ epoch, batch, step }) =>
    batch % 5 === 0 || batch === BATCHES - 1
      ? `Fit: ${epoch} [ ${batch}/${BATCHES} ( ${5 * batch}%)]  Loss: ${loss(step)}  Time: 0.03s\n`
      : "",
  "an epoch under a heading, after a table of layers": ({ epoch, batch, step, isFirst }) =>
    `${isFirst ? LAYERS : ""}${batch === 0 ? "\n  Epoch  memory  loss  Size\n" : ""}\r\u001B[K  ${epoch + 1}/50  0G  ${loss(step)}  64: ${5 * batch}% ━━━╸── ${batch + 1}/${BATCHES} 9.8it/s`,
  "an epoch on its own line, and a bar with backspaces": ({ epoch, batch, step }) =>
    `${batch === 0 ? `\nEpoch ${epoch + 1}/50\n` : ""}${"\b".repeat(40)}\r\u001B[1m${batch + 1}/${BATCHES}\u001B[0m ━━━━━━ ${20 - batch}s 31ms/step - loss: ${loss(step)}`,
  "a bar for each epoch, and one for its validation": ({ epoch, batch }) =>
    `\rEpoch ${epoch}: ${tqdm(batch + 1, BATCHES)}${
      batch === BATCHES - 1
        ? range(0, 4)
            .map((done) => `\nValidation 0: ${tqdm(done, 3)}`)
            .join("")
        : ""
    }`,
  "every tenth iteration": ({ step }) =>
    step % 10 === 0 ? `iter ${step}: loss ${loss(step)}, time 36.30ms\n` : "",
  "one bar that is redrawn by the clock, and starts at 0": ({ step, isFirst }) =>
    (isFirst ? `Loading shards: ${tqdm(1, 2)}\rLoading shards: ${tqdm(2, 2)}\n${tqdm(0, 900)}` : "") +
    (step % 7 < 3 ? `\r${tqdm(step + 1, 900)}` : ""),
  "an ASCII bar": ({ step }) => `\r ${step % 100}%|##${step % 10}   | ${step + 1}/900 [00:10<01:00]`,
  "epochs in fractions": ({ step }) => `{'loss': '${loss(step)}', 'epoch': '${(step + 1) / BATCHES}'}\n`,
  brackets: ({ epoch, batch, step }) =>
    batch % 10 === 0 ? `Epoch: [${epoch}][${batch + 1}/${BATCHES}]\tLoss ${loss(step)}\tAcc@1 ${step}\n` : "",
  "a number after a time stamp": ({ step, run }) =>
    `${clock(step, run)} INFO [${4_000 + run}] seen ${(64 * (step + 1)).toLocaleString("en")} images\n`,
  "a word after the number": ({ step }) => `${step + 1} batches, loss=${loss(step)}\n`,
  "two ranks, of which one lags": ({ step, isFirst }) =>
    `step=${step + 1}\n${isFirst ? "" : `step=${step}\n`}`,
  "JSON with a Unix time": ({ step, run }) => `{"at": ${1_799_000_000 + 100 * run + step}, "n": ${step}}\n`,
};

function print(printer: Printer, from: number, to: number, run: number) {
  const lines = range(from, to).map((step) =>
    printer({ step, epoch: Math.floor(step / BATCHES), batch: step % BATCHES, isFirst: step === from, run }),
  );
  return parseOutput({ stdout: `rank 0 of 2\nparams: 1,024\nepochs: 50\n${lines.join("")}`, stderr: "" });
}

it.each(Object.entries(SHAPES))("finds the counter in %s", (_, printer) => {
  const before = print(printer, 0, 88, 0);
  expect(compareOutput(before, print(printer, 80, 125, 1)).counting).toBe("continues");
  expect(compareOutput(before, print(printer, 0, 45, 1))).toMatchObject({
    counting: "restarts",
    awaitsCounter: false,
  });
  expect(compareOutput(before, print(printer, 0, 0, 1))).toMatchObject({
    counting: "unknown",
    awaitsCounter: true,
  });
});

it.each(Object.entries(SHAPES))("sees a resume right after the first epoch in %s", (_, printer) => {
  const before = print(printer, 0, BATCHES, 0);
  expect(compareOutput(before, print(printer, BATCHES, 50, 1)).counting).toBe("continues");
  expect(compareOutput(before, print(printer, 0, 50, 1)).counting).not.toBe("continues");
});

const compare = (before: string, next: string) =>
  compareOutput(parseOutput({ stdout: before, stderr: "" }), parseOutput({ stdout: next, stderr: "" }));
const lines = (pattern: string, values: readonly number[]): string =>
  values.map((value) => `${pattern.replace("N", String(value))}\n`).join("");

it.each([
  "elapsed N",
  "up for Ns",
  "12:00:N working",
  "accuracy: N",
  "done: N%",
  "val_acc N",
  "best epoch N",
  "saved to runs/trainN",
])("takes %s for no counter", (pattern) =>
  expect(compare(lines(pattern, [10, 20, 30]), lines(pattern, [40, 50])).counter).toBeNull(),
);

it("takes a number that rose in unequal steps for no counter", () => {
  const pattern = "Test set: N/10000 right";
  expect(compare(lines(pattern, [9_100, 9_700, 9_810]), lines(pattern, [9_850])).counter).toBeNull();
});

it("takes a count within an epoch for none without its epoch", () => {
  expect(compare(lines("batch N", [1, 2, 3, 1, 2]), lines("batch N", [3])).counter).toBeNull();
});

it("does not trust a number without a name while the epoch starts over", () => {
  const before = "epoch 1 hits 91\nepoch 2 hits 92\nepoch 3 hits 93\n";
  expect(compare(before, "epoch 1 hits 94\n").counting).toBe("restarts");
});

it("quotes the lines of the counter, not those of a launcher's report", () => {
  const { before, after } = compare(
    `${lines("epoch N", [1, 2])}host: a\nrank: 0\ncode: 1\ntrace: none\n`,
    "lr: 3\nseed: 1\nepoch 2\n",
  );
  expect([before, after]).toEqual([["epoch 1", "epoch 2"], ["epoch 2"]]);
});

it.each<[string, (step: number, kept: number) => string]>([
  [
    "a count of updates beside a budget that starts over",
    (step, kept) =>
      `| iterations | ${step} |\n| total_timesteps | ${2_048 * step} |\n| n_updates | ${10 * kept} |\n`,
  ],
  ["an accuracy for each epoch", (step, kept) => `step ${step} train_acc_epoch=0.9${kept}\n`],
  ["the length of an episode", (step, kept) => `Episode ${step} finished after ${kept * kept} steps\n`],
  ["a score with a total", (step, kept) => `iter ${step} solved ${kept}/200\n`],
  [
    "the name of the loaded weights",
    (step, kept) => (step === 1 && kept > 1 ? "Epoch 5 weights loaded\n" : "") + `Epoch ${step} loss 0.1\n`,
  ],
])("sees a start from the weights in spite of %s", (_, print) => {
  const run = (kept: number): string =>
    range(1, 6)
      .map((step) => print(step, kept + step))
      .join("");
  expect(compare(run(0), run(5)).counting).toBe("restarts");
});

it("trusts neither of two counts of steps if one begins again", () => {
  const print = (process: number, total: number): string =>
    range(1, 6)
      .map((nth) => `iterations ${process + nth}\ntotal_timesteps ${(total + nth) ** 2 * 99}\n`)
      .join("");
  expect(compare(print(0, 0), print(0, 5)).counting).toBe("restarts");
  expect(compare(print(0, 0), print(5, 5)).counting).toBe("continues");
  expect(compare(print(0, 0), print(5, 0)).counting).toBe("restarts");
});

it.each(["Round %", "[%/1000]"])("trusts no kept count beside %s, which begins again", (shape) => {
  const print = (kept: number): string =>
    range(1, 6)
      .map((nth) => `${shape.replace("%", `${nth}`)} loss 0.1\nema update ${(kept + nth) ** 2 * 99}\n`)
      .join("");
  expect(compare(print(0), print(5)).counting).toBe("restarts");
});

it("passes over a loop that ends at each start", () => {
  const print = (from: number): string =>
    [
      ...range(1, 6).map((nth) => `eval batch ${nth}/5\n`),
      ...range(from, from + 6).map((nth) => `step ${nth}\n`),
    ].join("");
  expect(compare(print(1), print(5)).counting).toBe("continues");
});
