import { describe, expect, it } from "vitest";
import type { TrialParameters } from "../../model/job/sweep.ts";
import { parseSweepFile, type ParsedSweep } from "./sweep-file.ts";

const JOB = "job: {customToolkitSettings: {commandLine: train}}";

function sweepOf(text: string): ParsedSweep {
  const parsed = parseSweepFile(text);
  if (parsed.kind === "faults") throw new Error(JSON.stringify(parsed.faults));
  return parsed;
}

function parametersOf(lines: string): readonly TrialParameters[] {
  const sweep = sweepOf(`name: s\n${lines}\n${JOB}`);
  return Array.from({ length: sweep.trials }, (_, index) => {
    const trial = sweep.trial(index);
    return trial.kind === "trial" ? trial.parameters : {};
  });
}

describe("a grid", () => {
  it("has every combination once, the last parameter changing first", () => {
    expect(parametersOf("parameters: {LR: {values: [0.1, 0.01]}, OPT: {values: [sgd, adam]}}")).toEqual([
      { LR: 0.1, OPT: "sgd" },
      { LR: 0.1, OPT: "adam" },
      { LR: 0.01, OPT: "sgd" },
      { LR: 0.01, OPT: "adam" },
    ]);
  });

  it.each([
    ["{start: 0, end: 1, step: 0.25}", [0, 0.25, 0.5, 0.75, 1]],
    ["{start: 0, end: 0.3, step: 0.1}", [0, 0.1, 0.2, 0.3]],
    ["{start: 0, end: 1, count: 3}", [0, 0.5, 1]],
    ["{start: 0.0001, end: 0.1, count: 4, scale: log}", [0.0001, 0.001, 0.01, 0.1]],
    ["{start: 1, end: 4, count: 7, type: integer}", [1, 2, 3, 4]],
  ])("divides %s", (range, values) => {
    expect(parametersOf(`parameters: {X: ${range}}`).map(({ X }) => X)).toEqual(values);
  });

  it("accepts as many values as there may be files", () => {
    const paths = Array.from({ length: 5_000 }, (_, nth) => `/data/${nth}.tar`);
    expect(parametersOf(`parameters: {SHARD: {values: [${paths.join()}]}}`).at(-1)).toEqual({
      SHARD: "/data/4999.tar",
    });
  });

  it("keeps the values of a set together", () => {
    const sets = "[{NAME: resnet, DEPTH: 50}, {NAME: vgg, DEPTH: 16}]";
    expect(parametersOf(`parameters: {NET: {sets: ${sets}}}`)).toEqual([
      { NET__DEPTH: 50, NET__NAME: "resnet" },
      { NET__DEPTH: 16, NET__NAME: "vgg" },
    ]);
  });
});

describe("a random search", () => {
  const range = "{start: 0.001, end: 1, scale: log}";
  const search = (seed: number): readonly TrialParameters[] =>
    parametersOf(
      `search: random\ntrials: 200\nseed: ${seed}\nparameters: {LR: ${range}, B: {values: [1, 2]}}`,
    );

  it("draws the same trials for the same seed, from the whole range", () => {
    const drawn = search(7);
    expect(drawn).toEqual(search(7));
    expect(drawn).not.toEqual(search(8));
    const rates = drawn.map(({ LR }) => Number(LR));
    expect(Math.min(...rates)).toBeGreaterThanOrEqual(0.001);
    expect(Math.max(...rates)).toBeLessThan(1);
    // Half of the values are below the middle of the scale.
    expect(rates.filter((rate) => rate < 0.0316).length).toBeGreaterThan(70);
    expect(rates.filter((rate) => rate < 0.0316).length).toBeLessThan(130);
    expect(new Set(drawn.map(({ B }) => B)).size).toBe(2);
  });
});

describe("a trial", () => {
  it("has its values in any property, and as variables beside the user's own", () => {
    const sweep = sweepOf(`
      name: sizes
      parameters: {NODES: {values: [1, 2]}, LR: {values: [0.5]}}
      atOnce: 3
      job:
        nodeCount: parameters['NODES']
        environmentVariables: {A: b, PARAM_LR: mine}
        customToolkitSettings: {commandLine: "train --lr parameters['LR'] --n parameters['NODES']"}
    `);
    expect(sweep).toMatchObject({ name: "sizes", trials: 2, atOnce: 3 });
    const [first, again, second] = [sweep.trial(0), sweep.trial(0), sweep.trial(1)];
    expect(second).toMatchObject({
      spec: {
        nodeCount: 2,
        toolkit: { commandLine: "train --lr 0.5 --n 2" },
        environment: [
          { name: "A", value: "b" },
          { name: "PARAM_LR", value: "mine" },
          { name: "PARAM_NODES", value: "2" },
        ],
      },
    });
    const names = [first, again, second].map((trial) => (trial.kind === "trial" ? trial.spec.name : ""));
    expect(names[0]).toMatch(/^sizes_[0-9a-f]{16}$/);
    expect(names[1]).toBe(names[0]);
    expect(names[2]).not.toBe(names[0]);
  });
});

describe("a faulty sweep", () => {
  it.each([
    ["parameters: {}", "parameters", "one parameter or more"],
    ["parameters: {X: {values: []}}", "parameters.X.values", "one value or more"],
    ["parameters: {1x: {values: [1]}}", "parameters.1x", "letters A to Z"],
    ["parameters: {X: {}}", "parameters.X", "one of values, files, sets, or start and end"],
    ["parameters: {X: {files: /data/*}}", "parameters.X.files", "values; only gpumesh sweep create expands"],
    ["parameters: {X: {start: 2, end: 1, count: 2}}", "parameters.X", "a start below the end"],
    ["parameters: {X: {start: 0, end: 1}}", "parameters.X", "either step or count"],
    ["parameters: {X: {start: 0, end: 1, count: 2, scale: log}}", "parameters.X.start", "above 0"],
    ["search: random\nparameters: {X: {values: [1]}}", "trials", "the number of trials to sample"],
    [
      "parameters: {X: {start: 0, end: 1, count: 1000}, Y: {start: 0, end: 1, count: 101}}",
      "parameters",
      "at most 100000",
    ],
    ["parameters: {X: {start: 0, end: 1, step: 0.000001}}", "parameters", "at most 100000 values across all"],
    [
      "parameters: {X: {start: 0, end: 1, count: 60000}, Y: {start: 0, end: 1, count: 60000}}",
      "parameters",
      "at most 100000 values across all",
    ],
    [
      `allowManyTrials: true\nparameters: {${["A", "B", "C"].map((name) => `${name}: {start: 0, end: 1, count: 1000}`).join(", ")}}`,
      "parameters",
      "at most 10000000 trials",
    ],
  ])("is refused: %s", (lines, path, allowed) => {
    const parsed = parseSweepFile(`name: s\n${lines}\n${JOB}`);
    expect(parsed).toMatchObject({ faults: [{ path, allowed: expect.stringContaining(allowed) as string }] });
  });

  it("gives trials valid, readable names, whatever their values", () => {
    const parameters = `{DATA: {values: ["/data/my set.tar"]}, LONG: {values: [${"x".repeat(60)}]}, LR: {values: [0.0012345]}}`;
    const sweep = parseSweepFile(`name: s\nparameters: ${parameters}\n${JOB}`, { readableNames: true });
    expect(sweep.kind === "sweep" && sweep.trial(0)).toMatchObject({
      spec: { name: "s_0_data-my-set.tar_lr-0.00123" },
    });
  });

  it.each([
    ["earlyStopping: {firstRung: 5}", "metric"],
    ["metric: {name: loss}", "metric.goal"],
    ["metric: {name: 'loss=', goal: minimize}", "metric.name"],
  ])("refuses %s", (line, path) => {
    expect(parseSweepFile(`name: s\nparameters: {X: {values: [1]}}\n${line}\n${JOB}`)).toMatchObject({
      faults: [{ path }],
    });
  });

  it("names the trial whose job has a fault", () => {
    const job = "job: {nodeCount: \"parameters['N']\", customToolkitSettings: {commandLine: x}}";
    const sweep = sweepOf(`name: s\nparameters: {N: {values: [1, 0]}}\n${job}`);
    expect([...sweep.trialsToCheck()]).toEqual([0, 1]);
    expect(sweep.trial(1)).toMatchObject({
      faults: [{ path: "job.nodeCount", found: '0 with {"N":0}', allowed: "a whole number from 1 to 10000" }],
    });
  });
});

it.for([
  ["parameters['prompt']", { value: "a $cat", literal: true }],
  ["own", { value: "own" }],
] as const)("a literal parameter's variable that env sets to %s", ([value, expected]) => {
  const trial = sweepOf(`name: s
parameters: {prompt: {values: [a $cat], literal: true}}
job: {command: train, env: {PARAM_PROMPT: "${value}"}}`).trial(0);
  expect(trial).toMatchObject({ spec: { environment: [{ name: "PARAM_PROMPT", ...expected }] } });
});
