import { expect, it } from "vitest";
import { readNeeds } from "./runner/needs.ts";
import { testFiles } from "./runner/selection.ts";
import type { Need } from "./runner/suite.ts";
import { SHARES } from "./shares.ts";
import { testSuites } from "./suites.ts";

const FILES = SHARES.flat();
/** Only `test/set-up.sh long` meets these. */
const BEYOND_CI: ReadonlySet<Need> = new Set([
  "xfs",
  "cuda torch",
  "compatibility",
  "tools",
  "prometheus",
  "slurm",
  "slurm tools",
  "registry",
  "old rclone",
  "debian unstable",
  "qemu",
]);

it("each file of a share exists in the long stage, and is in no other share", () => {
  const long = new Set(testSuites.filter(({ stage }) => stage === "long").flatMap(testFiles));
  expect(FILES.filter((file) => !long.has(file))).toEqual([]);
  expect(FILES.filter((file, index) => FILES.indexOf(file) !== index)).toEqual([]);
});

it("the set-up of CI meets the needs of all shares", () => {
  expect(FILES.filter((file) => readNeeds(file).some((need) => BEYOND_CI.has(need)))).toEqual([]);
});
