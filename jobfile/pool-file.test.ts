import { expect, it } from "vitest";
import { parsePoolFile } from "./pool-file.ts";

it("reads a pool's settings for jobs, also from a file saved on Windows", () => {
  const lines = [
    "env: { N: 1 }",
    "mounts: [/opt/amazon:ro, /a b:/c]",
    "prolog: |",
    "  one",
    "  two",
    "epilog: { commandLine: down, timeoutSeconds: '5' }",
    "constrainGpus: no",
  ];
  expect(parsePoolFile(`\uFEFF${lines.join("\r\n")}`)).toHaveProperty("jobSettings", {
    env: [{ name: "N", value: "1" }],
    mounts: [
      { source: "/opt/amazon", target: "/opt/amazon", readOnly: true },
      { source: "/a b", target: "/c", readOnly: false },
    ],
    prolog: { commandLine: "one\ntwo\n", timeoutSeconds: 300 },
    epilog: { commandLine: "down", timeoutSeconds: 5 },
    constrainGpus: false,
  });
});

it("adds nothing to an empty file", () => {
  expect(parsePoolFile("{}")).toEqual({ kind: "pool", setupTask: null, healthChecks: [] });
});

it.each([
  ["SOURCE[:TARGET]", "mounts: [opt/amazon]"],
  ["SOURCE[:TARGET]", "mounts: [/a:/b:readonly]"],
  ["a path in /dev", "devices: [fuse]"],
  ["reserved for gpumesh", "env: { CUDA_VISIBLE_DEVICES: 0 }"],
  ["refer to each other", "env: { A: $B, B: $A }"],
  ["at most 32000", `prolog: ${"x".repeat(16_000)}\nepilog: ${"x".repeat(16_000)}`],
])("refuses a wrong setting with the words %s", (words, text) => {
  expect(JSON.stringify(parsePoolFile(text))).toContain(words);
});
