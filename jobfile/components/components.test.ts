import { describe, expect, test } from "vitest";
import { describeFault } from "../../model/fault.ts";
import { separateComponents } from "../../model/job/component-specs.ts";
import type { JobSpec } from "../../model/job/job.ts";
import type { DefaultsLookup } from "../../model/pool/pool-rules.ts";
import { overlaySettings } from "../overlay.ts";
import { parseJobDocument, parseJobFile } from "../parse-job-file.ts";
import { resolve } from "../resolve.ts";
import { resolveComponents } from "./resolve-components.ts";

const gen = { command: "serve", ready: "/health" };
const train = { command: "train" };
const components = { gen, train };

function parse(document: object, defaults?: DefaultsLookup) {
  const parsed = parseJobDocument(document, defaults);
  if (parsed.kind === "faults") throw new Error(parsed.faults.map(describeFault).join("\n"));
  return parsed;
}

function specsOf(document: object, defaults?: DefaultsLookup): Record<string, JobSpec> {
  const specs = separateComponents(resolve(parse(document, defaults).job));
  return Object.fromEntries(specs.map((one) => [one.component?.name ?? "", one]));
}

function faultsOf(document: object) {
  const parsed = parseJobDocument(document);
  return parsed.kind === "faults" ? parsed.faults : [];
}

test("the first component that is no server is the job, and the others are its sidecars", () => {
  const parsed = parseJobFile(`
name: grpo
checkpoint: out
components:
  gen: { gpus: 8, image: vllm/vllm-openai, command: vllm serve m --port $PORT, ready: /health }
  reward: { gpus: 0, slots: 16, command: python reward.py --port $PORT, ready: /health }
  train: { nodes: 2, gpus: 8, command: torchrun grpo.py --server $GPUMESH_ADDRESS_gen }
`);
  if (parsed.kind === "faults") throw new Error(parsed.faults.map(describeFault).join("\n"));
  expect(parsed.warning).toBeUndefined();
  expect(resolve(parsed.job)).toMatchObject({
    name: "grpo",
    checkpoint: { path: "out" },
    component: { name: "train" },
    nodeCount: 2,
    sidecars: [
      {
        name: "gen",
        nodeCount: 1,
        shape: { gpus: 8 },
        container: { image: "vllm/vllm-openai" },
        gpuIds: "index",
      },
      { name: "reward", shape: { gpus: 0, slots: 16 }, ready: "/health" },
    ],
  });
  expect(resolve(parsed.job)).not.toHaveProperty("container");
  expect(parse(parsed.job).job).toEqual(parsed.job);
});

test("the top level has the defaults of all components, and null declines one", () => {
  const specs = specsOf({
    image: "base:1",
    gpu: "A100:4",
    readyTimeout: "1h",
    components: { gen: { ...gen, gpus: "2" }, train: { ...train, image: null } },
  });
  expect(specs["gen"]).toMatchObject({
    container: { image: "base:1" },
    shape: { gpus: 2 },
    readyTimeout: "1h",
  });
  expect(specs["train"]).toMatchObject({ shape: { gpus: 4 }, gpu: specs["gen"]?.gpu });
  expect(specs["train"]).not.toHaveProperty("container");
  expect(specs["train"]).not.toHaveProperty("readyTimeout");
});

test("a component's variables and secrets add to those of the top level, whichever form either has", () => {
  const document = {
    env: ["A=1", "B=2", "C=3"],
    secrets: ["ALL", "PLAIN_IN_TRAIN"],
    components: {
      gen: { ...gen, env: { A: "own", C: null }, secrets: { B: "hidden", ONLY: null } },
      train: { ...train, env: ["PLAIN_IN_TRAIN=x"] },
    },
  };
  const { gen: server, train: trainer } = specsOf(document);
  expect(server?.environment).toEqual([{ name: "A", value: "own" }]);
  expect(server?.secrets?.map(({ name }) => name)).toEqual(["B", "ONLY", "ALL", "PLAIN_IN_TRAIN"]);
  expect(trainer?.environment.map(({ name }) => name)).toEqual(["PLAIN_IN_TRAIN", "A", "B", "C"]);
  expect(trainer?.secrets?.map(({ name }) => name)).toEqual(["ALL"]);
  expect([...parse(document).secretValues]).toEqual([["components.gen.B", "hidden"]]);
});

test("a registry's password goes to no other registry", () => {
  const { job, secretValues } = parse({
    image: "one.example/a",
    containerSettings: { imageSourceRegistry: { credentials: { username: "u", password: "p" } } },
    components: { gen: { ...gen, image: "other.example/b" }, train },
  });
  expect(resolve(job).sidecars?.[0]?.container).not.toHaveProperty("login");
  expect([...secretValues.keys()]).toEqual([expect.stringMatching(/^components\.train\./)]);
});

test("each component takes its own pool's defaults, and the whole those of the main one's", () => {
  const defaults: DefaultsLookup = (pool) =>
    pool === "cpu" ? { slotsPerNode: 4, time: "1h", spot: "prefer" } : { gpus: 2, time: "9h", shared: false };
  const specs = specsOf({ components: { gen: { ...gen, pool: "cpu" }, train } }, defaults);
  expect(specs["gen"]).toMatchObject({ shape: { gpus: 0, slots: 4 }, maxRunSeconds: 9 * 3_600 });
  expect(specs["gen"]).not.toHaveProperty("spot");
  expect(specs["train"]).toMatchObject({ shape: { gpus: 2 }, shared: false });
});

test("a server may idle, so it takes no default for hangs from the top level or its pool", () => {
  const hang = { onHang: "restart", hangAfter: "1m" } as const;
  const three = { components: { gen, own: { ...gen, onHang: "fail" }, train } };
  for (const specs of [specsOf({ ...hang, ...three }), specsOf(three, () => hang)]) {
    expect(specs["train"]).toMatchObject({ onHang: "restart", hangAfterSeconds: 60 });
    expect(specs["own"]).toMatchObject({ onHang: "fail", hangAfterSeconds: 300 });
    expect(specs["gen"]).not.toHaveProperty("onHang");
    expect(specs["gen"]).not.toHaveProperty("hangAfterSeconds");
  }
});

test("a warning names its component, unless all have it", () => {
  const { warning } = parse({
    onNodeLost: "wait",
    nodeTimeout: "1m",
    components: { gen: { ...gen, spread: true }, train },
  });
  expect(warning).toMatch(/^component gen: spread has no effect[^;]*; nodeTimeout has no effect[^;]*$/);
});

test("an address that misspells a component's name gets a warning with the right one", () => {
  const warn = (more: object) => parse({ components: { gen, train: { ...train, ...more } } }).warning;
  const expected = /component train: \$GPUMESH_ADDRESS_GEN .*write \$GPUMESH_ADDRESS_gen$/;
  expect(warn({ command: "train $GPUMESH_ADDRESS_GEN" })).toMatch(expected);
  expect(warn({ command: "train ${GPUMESH_ADDRESS_GEN}/v1" })).toMatch(expected);
  expect(warn({ command: "train $GPUMESH_ADDRESS_gen $GPUMESH_ADDRESS_awaited" })).toBeUndefined();
});

test("a default that all components replace gets a warning", () => {
  const { warning } = parse({
    gpus: 2,
    components: { gen: { ...gen, gpusPerNode: 1 }, train: { ...train, gpus: 1 } },
  });
  expect(warning).toContain("--set components.NAME.gpus=");
});

test("--set changes a component by the rules for a job, and an option only the top level", () => {
  const written = { components: { gen: { ...gen, gpu: "A100:4", env: ["A=1"] }, train } };
  const set = ["components.gen.gpus=2", "components.gen.env.B=2", "gpus=1"];
  const { gen: server, train: trainer } = specsOf(overlaySettings(written, set));
  expect(server).toMatchObject({
    shape: { gpus: 2 },
    environment: [{ name: "A" }, { name: "B", value: "2" }],
  });
  expect(server?.gpu).toEqual(specsOf(written)["gen"]?.gpu);
  expect(trainer).toMatchObject({ shape: { gpus: 1 }, environment: [] });
});

test("a value of the shell becomes a secret only of the components that refer to it", () => {
  const resolved = resolveComponents(
    {
      env: { URL: "http://$GPUMESH_ADDRESS_gen/$PORT" },
      components: {
        gen: { ...gen, env: { KEY: "${ONE}" } },
        train: { ...train, env: { KEY: "${TWO}" } },
        idle: train,
      },
    },
    { shell: (name) => ({ ONE: "first", TWO: "second", PORT: "80" })[name], listPoolVariables: () => [] },
  );
  if (resolved.kind === "faults") throw new Error(resolved.faults.map(describeFault).join("\n"));
  expect(Object.fromEntries(resolved.secretValues)).toEqual({
    "components.gen.KEY": "first",
    "components.train.KEY": "second",
  });
  const { idle } = specsOf(resolved.job);
  expect(idle?.environment).toEqual([{ name: "URL", value: "http://$GPUMESH_ADDRESS_gen/$PORT" }]);
  expect(idle).not.toHaveProperty("secrets");
});

describe("a refusal has its place, and says what to write", () => {
  const many = Object.fromEntries(Array.from({ length: 17 }, (_, nth) => [`c${nth}`, train]));
  const inGen = (more: object) => ({ components: { gen: { ...gen, ...more }, train } });
  test.each([
    [{ components: { gen, other: gen } }, "components", /without ready/],
    [{ components: { train } }, "components", /top level/],
    [{ components: {} }, "components", /2 or more/],
    [{ components: [gen, train] }, "components", /a map of names/],
    [{ components: many }, "components", /at most 16/],
    [{ components: { "my-gen": gen, train } }, "components.my-gen", /GPUMESH_ADDRESS_name/],
    [{ components: { 0: gen, train } }, "components.0", /starting with a letter/],
    [{ components: { gen: "serve", train } }, "components.gen", /an object/],
    [{ components: { gen: { ready: "port" }, train } }, "components.gen", /command: /],
    [inGen({ time: "1h" }), "components.gen.time", /only at the top level/],
    [inGen({ checkpoint: "out" }), "components.gen.checkpoint", /only at the top level/],
    [inGen({ gpuz: 1 }), "components.gen.gpuz", /did you mean gpus?/],
    [inGen({ gpus: -1 }), "components.gen.gpus", /whole number/],
    [inGen({ env: { "1A": "x" } }), "components.gen.env.1A", /variable name/],
    [inGen({ array: "0-3" }), "components.gen.array", /sweep/],
    [inGen({ alternatives: [] }), "components.gen.alternatives", /one fixed size/],
    [inGen({ totalGpus: 8 }), "components.gen.totalGpus", /nodes: 2 and gpus: 8/],
    [inGen({ nodes: "2:4" }), "components.gen.nodes", /one fixed size/],
    [inGen({ command: "torchrun --nnodes 1:2 a.py" }), "components.gen.command", /one fixed size/],
    [inGen({ spot: "prefer" }), "components.gen.spot", /only or never/],
    [{ components, array: "0-3" }, "array", /sweep/],
    [{ components, alternatives: [{ gpus: 1 }] }, "alternatives", /one fixed size/],
    [{ components, ready: "port" }, "ready", /inside each component/],
    [{ components, gpus: -1 }, "gpus", /whole number/],
    [{ components, retryOnExitCodes: [3] }, "retries", /1 or more/],
    [{ command: "a", roles: components }, "roles", /components/],
    [{ command: "a", groups: components }, "groups", /components/],
  ])("%j", (document, path, allowed) => {
    expect(faultsOf(document)).toMatchObject([{ path, allowed: expect.stringMatching(allowed) as string }]);
  });

  test("all come at once", () => {
    const faults = faultsOf({
      time: "soon",
      components: { gen: { ...gen, slots: "x" }, train: { name: "n" } },
    });
    expect(faults.map(({ path }) => path).toSorted()).toEqual([
      "components.gen.slots",
      "components.train",
      "components.train.name",
      "time",
    ]);
  });
});
