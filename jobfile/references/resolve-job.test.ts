import * as fc from "fast-check";
import { describe, expect, it } from "vitest";
import { parse } from "yaml";
import { describeFault } from "../../model/fault.ts";
import { expander } from "../../model/text/expand.ts";
import type { Entries } from "../merge-patch.ts";
import { resolveJob, type Surroundings } from "./resolve-job.ts";

const SHELL = {
  RUN: "seven",
  HF_TOKEN: "hush",
  PRICE: "$HOME",
  EMPTY: "",
  HOME: "/ada",
  PATH: "/mine",
  HF_HOME: "/me",
};
const MESH: Surroundings = { listPoolVariables: (pools) => (pools.includes("default") ? ["HF_HOME"] : []) };
const CLI: Surroundings = {
  ...MESH,
  shell: (name) => new Map(Object.entries(SHELL)).get(name),
  parameters: ["lr"],
};

/** The job with the values of its secrets as `values`, or the refusal. */
function resolve(file: string, surroundings = CLI): Entries | string {
  const resolved = resolveJob(parse(file) as Entries, surroundings);
  if (resolved.kind === "faults") return resolved.faults.map(describeFault).join();
  return { ...resolved.job, values: Object.fromEntries(resolved.secretValues) };
}

describe.each([
  ["the CLI", CLI],
  ["the mesh", MESH],
])("%s", (_, surroundings) => {
  it.each([
    'env: ["PATH=/opt/bin:${PATH}", "A=$HOME/$B", "B=$GPUMESH_JOB_ID", "C=5$ $1 $(id)"]',
    'env: {LD_LIBRARY_PATH: "/x:$LD_LIBRARY_PATH", A: $HF_HOME/a}',
    'env: [{name: A, value: "${{ x }} $NO", literal: true}]',
    "secrets: {A: pa$word, B: $2b$10$ABC/d, C: a$$b}",
    "secrets: {A: {value: $HOME/a, expand: true}, B: null}\nenv: {C: $B}\ncheckpoint: $B",
    "inputDirectories: [{id: in, path: $HOME}]\nenv: {A: $GPUMESH_INPUT_in}",
    "image: x\nenv: {A: $CONDA_DIR/bin}",
    "env: {A: $B}\nalternatives: [{env: {B: $HOME}}]",
    'command: echo ${NO:-x} $NO\nsetup: "${NO}"',
  ])("leaves %j to the node", (file) => {
    expect(resolve(file, surroundings)).toEqual({ ...parse(file), values: {} });
  });

  it.each([
    ["env: {A: runs/$NO}", "env.A: found ${NO}, which is not set"],
    ["env: {A: pa$word}", "literal: true"],
    ["env: {A: $toString}", "${toString}"],
    ['secrets: {A: "${NO}"}', "secrets.A: found ${NO}"],
    ["secrets: {NO: $NO}", "${NO}"],
    ['env: {A: "${{ env.RUN }}"}', "begins no reference"],
    ['env: {A: "${RUN:-x"}', "begins no reference"],
    ["env: {A: $GPUMESH_SETUP_DIR}", "in the command"],
    ['env: {A: "${GPUMESH_ARRAY_INDEX:-0}"}', "only some jobs"],
    ["env: {A: $GPUMESH_INPUT_in}", "not set"],
    ["pool: other\nenv: {HF_CACHE: $NO}", "not set"],
    ["checkpoint: {path: $NO}", "checkpoint.path: found ${NO}"],
    ["alternatives: [{workdir: $NO}]", "alternatives[0].workdir"],
    ['image: "x:${NO}"', "image: found ${NO}"],
    ["image: x:$GPUMESH_JOB_ID", "only on the node"],
    ["image: x\nenv: {NO: $NO}", "not set"],
  ])("refuses %j", (file, reason) => {
    expect(resolve(file, surroundings)).toContain(reason);
  });
});

it.each([
  ['env: {RUN: "${RUN}"}', "secrets: [{name: RUN}]\nvalues: {RUN: seven}"],
  ['secrets: {A: "${HF_TOKEN}"}', "secrets: [{name: A}]\nvalues: {A: hush}"],
  ["env: {A: $B/a, B: $RUN}", "secrets: [{name: A}, {name: B}]\nvalues: {A: seven/a, B: seven}"],
  ["env: {A: $PRICE}", "secrets: [{name: A}]\nvalues: {A: $HOME}"],
  ["env: {A: $HOME/$RUN}", 'secrets: [{name: A, expand: true}]\nvalues: {A: "${HOME}/seven"}'],
  [
    `env: {A: "$RUN/parameters['lr']"}`,
    'secrets: [{name: A, expand: true}]\nvalues: {A: "seven/${PARAM_LR}"}',
  ],
  ['env: {A: "${NO:-$HOME/a}"}', 'environmentVariables: [{name: A, value: "${HOME}/a"}]'],
  ['secrets: {A: "${EMPTY}"}', 'environmentVariables: [{name: A, value: ""}]'],
  ['image: "x:${RUN}"\ncheckpoint: "${NO:-out}/$RUN"', "image: x:seven\ncheckpoint: out/seven"],
  ["image: x:$TAG\nenv: {TAG: 2}", "image: x:2"],
])("the CLI makes of %j the job %j", (file, meant) => {
  expect(resolve(file)).toMatchObject(parse(meant) as Entries);
  expect(resolve(file, MESH)).toMatch(/not set|only a submit with the CLI/);
});

it.each([
  ["checkpoint: /x/$HF_TOKEN", "would be shown"],
  ["alternatives: [{env: {A: $RUN}}]", "would be shown"],
  ["image: x\nenv: {A: $RUN/a}", "add --env RUN"],
  ["secrets: {A: pa$RUN}", "a part of a password"],
])("the CLI refuses %j", (file, reason) => {
  expect(resolve(file)).toContain(reason);
});

it.each([
  ["env: {AUTH: Bearer $API_KEY}", { AUTH: "Bearer long value", MASKED_API_KEY: "long value" }],
  ["env: {A: $API_KEY}", { A: "long value", MASKED_API_KEY: "long value" }],
  ["env: {A: $RUN/a, B: $RUN/b}", { A: "long value/a", B: "long value/b", MASKED_RUN: "long value" }],
  ["env: {HF_TOKEN: $API_KEY}", { HF_TOKEN: "long value" }],
  ["env: {A: $RUN}", { A: "long value" }],
  ["checkpoint: out/$RUN", {}],
])("each value that %j takes from the shell is a secret by itself", (file, values) => {
  const { secrets = [], values: found } = resolve(file, { ...CLI, shell: () => "long value" }) as Entries;
  expect(found).toEqual(values);
  expect(secrets).toEqual(Object.keys(values).map((name) => ({ name })));
});

it("a value of the shell arrives exactly, and stands nowhere in the job", async () => {
  const text = fc
    .array(fc.constantFrom("$", "{", "}", "HOME", "$HOME", "\\", "DOLLAR", ":-"))
    .map((all) => `ü${all.join("")}`);
  await fc.assert(
    fc.property(text, (value) => {
      const resolved = resolveJob({ env: { A: "${X}${HOME}${X}" } }, { ...MESH, shell: () => value });
      if (resolved.kind === "faults") throw new Error(JSON.stringify(resolved));
      expect(JSON.stringify(resolved.job)).not.toContain("ü");
      const plain = resolved.job["environmentVariables"] as { name: string; value: string }[];
      const node = expander(
        { HOME: "/node", ...Object.fromEntries(plain.map((one) => [one.name, one.value])) },
        new Map(),
      );
      expect(node.text(resolved.secretValues.get("A") ?? "", "A")).toEqual({
        kind: "text",
        text: `${value}/node${value}`,
      });
    }),
    { seed: 1 },
  );
});
