import { expect, it } from "vitest";
import { listScenarios, parsePlan } from "./plan.ts";

it("runs only once what depends on neither the share nor the draw", () => {
  const plan = parsePlan(["--policies", "fair,slurm", "--resumable", "0,60", "--draws", "2,3"]);
  expect(listScenarios(plan)).toEqual([
    { policy: "fair", resumable: 0, draw: 2 },
    { policy: "fair", resumable: 60, draw: 2 },
    { policy: "fair", resumable: 60, draw: 3 },
    { policy: "slurm", resumable: 0, draw: 2 },
  ]);
});

it.each([
  ["resumable", "101"],
  ["draws", "1,"],
  ["policies", "best"],
])("refuses --%s %s", (name, value) => {
  expect(() => parsePlan([`--${name}`, value])).toThrow(name);
});
