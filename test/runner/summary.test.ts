import { expect, it } from "vitest";
import { EMPTY_OUTCOME } from "./outcome.ts";
import { summarize } from "./summary.ts";

it("a passing run groups its skips by reason, and counts seeds apart from tests", () => {
  const simulator = { ...EMPTY_OUTCOME, passed: 1, samples: { unit: "seeds", count: 200 } };
  const summary = summarize({
    unit: { ...EMPTY_OUTCOME, passed: 5, skipReasons: ["not root", "not root"] },
    hosts: { ...EMPTY_OUTCOME, unmetNeeds: ["not root", "no MPI"] },
    replicas: simulator,
    mesh: simulator,
  });
  expect(summary.split("\n")).toEqual([
    "Skipped:",
    "  not root: 2 in unit, hosts",
    "  no MPI: hosts",
    "",
    "Not counted as tests: 400 seeds",
    "7 passed, 0 failed",
  ]);
});

it("a failing run ends with the output of the failed suites, their failures and the counts", () => {
  const summary = summarize({
    unit: { ...EMPTY_OUTCOME, failed: 1, faults: ["a works"], output: "- 1\n+ 2" },
    sim: { ...EMPTY_OUTCOME, passed: 3, output: "all is well" },
  });
  expect(summary).toBe("Output of unit:\n- 1\n+ 2\n\nunit failed: a works\n\n3 passed, 1 failed");
});

it("names each failure again at the end if some have long output", () => {
  const faults = ["a works\nError: no leader\n== n1\nits log", "b works"];
  expect(summarize({ unit: { ...EMPTY_OUTCOME, failed: 2, faults } })).toMatch(
    /\n\nFailed:\n {2}unit: a works\n {4}Error: no leader\n {2}unit: b works\n\n0 passed, 2 failed$/,
  );
});
