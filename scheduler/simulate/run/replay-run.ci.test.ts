import { describe, expect, it } from "vitest";
import type { Command } from "../../../model/command.ts";
import { nodeId } from "../../../model/ids.ts";
import { testFacts, testSpec } from "../../../state/testing/cluster.fixture.ts";
import { simulate, type SimulatedJob } from "../simulate.ts";
import { linesOfRun, readRun, type CommittedCommand } from "./recorded-run.ts";
import { replayRun, type OtherDecision } from "./replay-run.ts";

const MINUTE = 60_000;

/** Jobs of all sizes and priorities, some of which take the place of others. */
function workload(count: number): readonly SimulatedJob[] {
  return Array.from({ length: count }, (_, nth) => ({
    submitAt: nth * MINUTE,
    runMs: (1 + ((nth * 37) % 50)) * MINUTE,
    checkpointEveryMs: 10 * MINUTE,
    submittedBy: nth % 3 === 0 ? "alice" : "bob",
    spec: testSpec({
      name: `job-${nth}`,
      nodeCount: nth % 11 === 0 ? 2 : 1,
      priority: nth % 13 === 0 ? "high" : "normal",
      shape: { kind: "share", gpus: 1 + ((nth * 7) % 8), slots: 1 },
      ...(nth % 2 === 0 ? { maxRunSeconds: 3_600 } : {}),
    }),
  }));
}

/** Runs the workload, and returns all commands of that run. */
function commandsOf(count: number): readonly CommittedCommand[] {
  const commands: CommittedCommand[] = [];
  const nodes = ["a", "b", "c", "d"].map((name) => testFacts(name));
  const onCommand = (command: Command, index: number): void => void commands.push({ command, index });
  simulate(nodes, workload(count), { token: () => "secret", onCommand });
  return commands;
}

const written = (commands: readonly CommittedCommand[]): string => [...linesOfRun(commands)].join("");

it("replays a run of 1,000 jobs to the same decisions", () => {
  const run = readRun(written(commandsOf(1_000)));
  const { jobs, decisions, others } = replayRun(run);
  expect([jobs, others]).toEqual([1_000, []]);
  expect(decisions).toBeGreaterThan(2_000);
});

describe("a recorded run in which one entry is changed", () => {
  const commands = commandsOf(100);
  const lines = written(commands).trimEnd().split("\n");

  /** What the scheduler decides otherwise if the 50th command of this kind is another one. */
  const replayWith = <K extends Command["kind"]>(
    kind: K,
    change: (command: Extract<Command, { kind: K }>) => Command,
  ): { readonly index: number; readonly first: OtherDecision | undefined } => {
    const entry = commands.filter(({ command }) => command.kind === kind)[50];
    if (entry === undefined) throw new Error(`there are too few of ${kind}`);
    const changed = { ...entry, command: change(entry.command as Extract<Command, { kind: K }>) };
    const run = readRun(written(commands.map((one) => (one === entry ? changed : one))));
    return { index: entry.index, first: replayRun(run).others[0] };
  };

  it("names that line, and the one after a missing line", () => {
    const damaged = lines.with(200, lines[200]?.replace(/"at":\d/, '"at":99') ?? "").toSpliced(300, 1);
    const faults = readRun(damaged.join("\n")).flatMap(({ isIntact }, at) => (isIntact ? [] : [at]));
    expect(faults).toEqual([200, 300]);
  });

  it("names a placement that the scheduler would not choose", () => {
    const { index, first } = replayWith("placeGang", (command) => ({
      ...command,
      parts: command.parts.map((part) => ({ ...part, node: nodeId("elsewhere") })),
    }));
    expect(first).toMatchObject({ index, now: { kind: "placeGang" } });
  });

  it("notices that a job asked for something else", () => {
    const { index, first } = replayWith("submitJob", (command) => ({
      ...command,
      spec: { ...command.spec, nodeCount: 3 },
    }));
    expect(first?.index).toBeGreaterThan(index);
  });

  it("holds no secrets", () => {
    expect(lines.join("")).not.toContain('"secret"');
  });
});

it("says which line is no entry of a run", () => {
  expect(() => readRun('{"index":1}\n')).toThrow("expected the output of gpumesh mesh record");
});
