import { afterEach, describe, expect, it } from "vitest";
import type { ReportedExit } from "../../../model/job/job.ts";
import type { Toolkit } from "../../../model/job/toolkit.ts";
import { assignedEntry, attemptOf, cleanUp, jobSpec } from "../testing/agent.fixture.ts";
import { PartExits } from "./part-exits.ts";

afterEach(cleanUp);

const failed = (command: string, reason: string): ReportedExit => ({
  command,
  code: 1,
  endedBy: "itself",
  reason,
});
const victim = failed("task-0", "RuntimeError: [pair.cc:598] Connection closed by peer [10.0.0.5]:3980");
const culprit = failed("task-1", "ValueError: the shapes differ");

describe("the exits of a part", () => {
  it("name the rank first that failed by itself, and wait for its exit if another one has lost it", async () => {
    const exits = await exitsOf(2, ["task-0", "task-1"]);
    exits.add(victim);
    expect(exits.graceMs(victim, false)).toBe(10_000);
    exits.add(culprit);
    expect(exits.graceMs(culprit, false)).toBe(0);
    expect(exits.reportable(false)).toEqual([culprit, victim]);
  });

  it("do not charge the job for an mpirun that fails once the mesh ends what a killed agent has left", async () => {
    const toolkit = { kind: "customMpi", commandLine: "train", processCount: 2 } as const;
    const exits = await exitsOf(2, ["task-0"], toolkit);
    exits.cutOff();
    exits.add({ ...culprit, command: "task-0" });
    expect(exits.reportable(false)).toMatchObject([{ command: "task-0", code: 1, endedBy: "stopped" }]);
  });

  it("wait for no other exit if there is only one rank", async () => {
    const exits = await exitsOf(1, ["task-0"]);
    expect(exits.graceMs(failed("task-0", "sort: write failed: Broken pipe"), false)).toBe(0);
  });
});

async function exitsOf(
  nodes: number,
  tasks: readonly string[],
  toolkit: Toolkit = jobSpec(1, 1).toolkit,
): Promise<PartExits> {
  const attempt = await attemptOf({ nodes: ["n1", "n2"].slice(0, nodes) });
  const entry = await assignedEntry({ attempt, spec: { ...jobSpec(nodes, nodes * tasks.length), toolkit } });
  const launches = tasks.map((name, index) => ({
    name,
    index,
    label: name,
    argv: ["train"],
    environment: {},
    stdoutName: "out",
    stderrName: "err",
  }));
  return new PartExits(entry, launches);
}
