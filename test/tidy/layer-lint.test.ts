import { describe, expect, it } from "vitest";
import { importPatterns } from "./layer-lint.ts";
import { layers } from "./layers.ts";

describe("importPatterns", () => {
  it.each([
    ["daemon/agent", "../state-store/store.ts"],
    ["daemon/agent", "../../state-store/store.ts"],
    ["daemon/agent", "../../scheduler/cycle.ts"],
    ["daemon/agent", "../../../scheduler/queue/order.ts"],
    ["model", "../state/records.ts"],
    ["state", "../proto/load.ts"],
    ["cli", "../daemon/main.ts"],
    ["daemon/main", "../cli/main.ts"],
  ])("forbids %s to write %s", (layer, specifier) => {
    expect(forbids(layer, specifier)).toBe(true);
  });

  it.each([
    ["daemon/agent", "../executor/executor.ts"],
    ["daemon/agent", "./state-store/x.ts"],
    ["daemon/agent", "../../launch/mpi.ts"],
    ["scheduler/cycle", "./queue/order.ts"],
    ["daemon/main", "./leader/scheduling.ts"],
    ["daemon/raft", "./consensus/raft.ts"],
  ])("lets %s write %s", (layer, specifier) => {
    expect(forbids(layer, specifier)).toBe(false);
  });
});

function forbids(name: string, specifier: string): boolean {
  const layer = layers.find((candidate) => candidate.name === name);
  if (!layer) throw new Error(`there is no layer ${name}`);
  return importPatterns(layer, layers).some(({ regex }) => new RegExp(regex).test(specifier));
}
