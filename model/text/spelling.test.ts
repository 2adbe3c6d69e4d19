import { expect, it } from "vitest";
import { findMisspelt } from "./spelling.ts";

const known = [
  "nodeCount",
  "minNodeCount",
  "totalGpus",
  "pool",
  "--gpu",
  "--gpus",
  "--on-hang",
  "audit",
  "top",
  "cpu-11",
];

it.each([
  ["nodeCuont", "nodeCount"],
  ["node_count", "nodeCount"],
  ["nodecounts", "nodeCount"],
  ["pol", "pool"],
  ["poll", "pool"],
  ["opol", "pool"],
  ["--onHang", "--on-hang"],
  ["--gpsu", "--gpus"],
  ["cpu-l1", "cpu-11"],
])("%s is a slip of %s", (found, meant) => {
  expect(findMisspelt(found, known)).toBe(meant);
});

it.each([
  "--cpus",
  "--tpus",
  "totalCpus",
  "--on-gang",
  "maxNodeCount",
  "submit",
  "stop",
  "port",
  "gpu-11",
  "",
])("%j is another word", (found) => {
  expect(findMisspelt(found, known)).toBeUndefined();
});
