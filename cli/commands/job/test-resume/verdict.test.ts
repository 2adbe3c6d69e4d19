import { expect, it } from "vitest";
import { compareOutput, parseOutput } from "./compare-output.ts";
import { reachVerdict, watchMsLeft, type Evidence } from "./verdict.ts";

const printed = (stdout: string) => parseOutput({ stdout, stderr: "" });
const outputOf = (next: string, before = "step 1 loss=0.9\nstep 80 loss=0.2\n") =>
  compareOutput(printed(before), printed(next));

const stop = {
  ending: "exit",
  savedOnNotice: true,
  saveMs: 900,
  savedAtMs: 5_000,
  declared: true,
  savedBytes: 10,
  unsavedMs: 0,
};
const next = { number: 2, outcome: "", reason: "", resumedFromMs: 5_000, hasSaved: false };
const RESUMED: Evidence = {
  attempt: 1,
  storage: "replicated",
  savesOnNotice: true,
  graceMs: 30_000,
  reading: "read",
  spared: "",
  directory: "out",
  resumeArgs: "",
  warnings: [],
  stop,
  next,
  output: outputOf("step 81 loss=0.19\nstep 82 loss=0.18\n"),
};
const missed = { ...stop, savedOnNotice: false };
const SHARED = { storage: "shared", reading: "unseen" };
const bars = (...steps: number[]) => steps.map((step) => `\r ${step}%|#  | ${step}/100 [00:10]`).join("");
const ANEW = outputOf("step 1 loss=0.9\nstep 2 loss=0.8\n");

it.each<[string, string, Partial<Evidence>]>([
  ["reads and counts on", "passed resumed", {}],
  ["reads and prints nothing", "inconclusive onlyRead", { output: outputOf("") }],
  ["counts on from shared storage", "passed resumed", SHARED],
  ["dies of SIGTERM", "failed noHandler", { stop: { ...missed, ending: "sigterm" } }],
  ["ignores SIGTERM", "failed graceExceeded", { stop: { ...missed, ending: "sigkill" } }],
  ["only exits at SIGTERM", "failed exitWithoutSave", { stop: missed }],
  ["marks an empty directory", "failed noSave", { stop: { ...stop, savedBytes: 0 } }],
  ["never loads", "failed notLoaded", { reading: "unread", output: ANEW }],
  [
    "lacks a library and never loads",
    "failed notLoaded",
    { reading: "ignored", output: outputOf("apex not found") },
  ],
  [
    "looks in another folder",
    "failed looksElsewhere",
    { reading: "ignored", output: outputOf("no checkpoint in runs") },
  ],
  ["fails on its save", "failed restartFailed", { next: { ...next, outcome: "failed" } }],
  [
    "loads an older save",
    "inconclusive repeatsSteps",
    { output: outputOf("step 50 loss=0.4\nstep 51 loss=0.4\n") },
  ],
  [
    "draws its bar from the start",
    "inconclusive countsAgain",
    { output: outputOf(bars(0, 1), bars(0, 1, 93)) },
  ],
  [
    "moves its bar to the checkpoint",
    "passed resumed",
    { ...SHARED, output: outputOf(bars(0, 94), bars(0, 1, 93)) },
  ],
  ["reads only its settings", "inconclusive countsAgain", { output: ANEW }],
  ["begins anew on shared storage", "inconclusive countsAgain", { ...SHARED, output: ANEW }],
  [
    "prints by the clock on shared storage",
    "inconclusive unseen",
    { ...SHARED, savesOnNotice: false, stop: missed, output: outputOf("step 2 loss=0.8") },
  ],
  [
    "declares no save",
    "inconclusive undeclared",
    { savesOnNotice: false, stop: { ...missed, declared: false } },
  ],
  ["gets an older save", "inconclusive disturbed", { next: { ...next, resumedFromMs: 1_000 } }],
  ["loses a node", "inconclusive disturbed", { stop: { ...missed, ending: "lost" } }],
])("a program that %s: %s", (_, expected, evidence) => {
  const { result, cause } = reachVerdict({ ...RESUMED, ...evidence });
  expect(`${result} ${cause}`).toBe(expected);
});

it("waits for a program that is still starting, but not for one that trains from scratch", () => {
  expect(watchMsLeft({ ...RESUMED, reading: "unread", output: outputOf("step 0 loss=1.0") })).toBe(Infinity);
  expect(watchMsLeft({ ...RESUMED, reading: "unread", output: ANEW })).toBeLessThan(Infinity);
});

it("puts the last metrics beside the first ones", () => {
  expect(RESUMED.output.metrics).toEqual([
    { name: "step", before: 80, after: 81 },
    { name: "loss", before: 0.2, after: 0.19 },
  ]);
});

it("leaves out a framework's banner and its settings", () => {
  const banner = "GPUs: 8\nparams: 2\n";
  const { after, metrics } = outputOf(`${banner}loaded\nstep 3`, `${banner}step 1\nstep 2`);
  expect(after).toEqual(["loaded", "step 3"]);
  expect(metrics).toMatchObject([{ name: "step" }]);
});

it("takes the first step of a later epoch for no new beginning", () => {
  expect(outputOf("Epoch 3, step 1", "Epoch 0, step 1\nEpoch 3, step 9").counting).toBe("continues");
});
