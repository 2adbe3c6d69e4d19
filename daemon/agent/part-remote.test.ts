import { afterEach, beforeEach, describe, expect, it, vi } from "vitest";
import { HANG_MS } from "../../runtime/testing/hang.ts";
import type { CommandSpec, Executor } from "../executor/executor.ts";
import { ExecutorError } from "../executor/executor.ts";
import type { FakeExecutor, FakeProgram } from "../executor/testing/fake-executor.ts";
import { attemptOf, cleanUp, commandsOf, jobSpec, RUNS, SUCCEEDS } from "./testing/agent.fixture.ts";
import type { PartNode } from "./testing/part.fixture.ts";
import { exitsOf, FAILS, handleOf, nodeWith, pass, runningOf, startingWith } from "./testing/part.fixture.ts";

afterEach(cleanUp);

describe("remote commands of a part", () => {
  beforeEach(() => void vi.useFakeTimers({ toFake: ["setTimeout", "clearTimeout"] }));
  afterEach(() => void vi.useRealTimers());

  async function headWith(program: (command: CommandSpec) => FakeProgram): Promise<PartNode> {
    const node = await nodeWith({ program });
    await node.part.start();
    await node.part.runRemote("rsh-0001", "true");
    return node;
  }

  it("run once for each name, and only while the part runs", async () => {
    const node = await nodeWith();
    await expect(node.part.runRemote("rsh-0001", "true")).rejects.toThrow("is not running on this node");
    await node.part.start();
    await Promise.all([node.part.runRemote("rsh-0001", "true"), node.part.runRemote("rsh-0001", "true")]);
    expect(await commandsOf(node.executor, "7.1")).toEqual(["task-0", "rsh-0001"]);
    await node.part.stop(0);
    await expect(node.part.runRemote("rsh-0002", "true")).rejects.toThrow("is not running on this node");
  });

  it("are refused or attached to at once during the grace period", async () => {
    const { part } = await headWith(() => ({ ...RUNS, onTerm: "ignore" }));
    const stopped = part.stop(30_000);
    await expect(part.runRemote("rsh-0002", "true")).rejects.toThrow("is not running on this node");
    await part.runRemote("rsh-0001", "true");
    await Promise.all([stopped, part.stop(0)]);
  });

  it("that are cut off leave mpirun time to exit with a better reason", async () => {
    const node = await headWith(({ name }) => (name === "task-0" ? { ...FAILS, runsForMs: 2_000 } : RUNS));
    node.executor.loseShim(handleOf(node), "rsh-0001");
    await pass(node, 1_000);
    vi.advanceTimersByTime(2_999);
    expect(node.part.report()?.kind).toBe("prepared");
    await pass(node, 1_000);
    expect(await exitsOf(node)).toMatchObject({
      exits: [
        { command: "rsh-0001", endedBy: "shim-lost" },
        { command: "task-0", code: 3 },
      ],
    });
    vi.advanceTimersByTime(10_000);
    expect(node.said).toEqual(["prepared", "exited"]);
  });

  it("that are cut off are reported if mpirun does not exit", async () => {
    const node = await headWith(() => RUNS);
    node.executor.loseShim(handleOf(node), "rsh-0001");
    await pass(node, 1_000);
    vi.advanceTimersByTime(3_000);
    expect(node.part.report()).toMatchObject({ kind: "exited", exits: [{ command: "rsh-0001", code: 137 }] });
  });

  it("leave no exit in the ledger, unless they were cut off", async () => {
    const node = await headWith(() => RUNS);
    await node.part.runRemote("rsh-0002", "true");
    node.executor.loseShim(handleOf(node), "rsh-0002");
    await node.part.stop(0);
    const entry = node.ledger.get("7.1");
    if (entry?.kind !== "stopped") throw new Error("it is not stopped");
    expect(entry.exits.map(({ command }) => command).toSorted()).toEqual(["rsh-0002", "task-0"]);
    expect(node.part.report()).toEqual({
      kind: "stopped",
      exits: entry.exits,
      savers: "killed",
      noResults: true,
    });
  });

  it("that fail by themselves do not end the job: their caller decides", async () => {
    const node = await headWith(({ name }) =>
      name === "task-0" ? { ...SUCCEEDS, runsForMs: 9_000 } : FAILS,
    );
    await pass(node, 1_000);
    vi.advanceTimersByTime(10_000);
    expect(node.said).toEqual(["prepared"]);
    await pass(node, 8_000);
    const report = node.part.report();
    expect(report).toEqual({
      kind: "exited",
      exits: [{ command: "task-0", code: 0, endedBy: "itself", reason: null }],
    });
  });

  it.each(["itself", "stopped"] as const)(
    "that hold ranks of an mpirun end the job if they do not exit with 0: %s",
    async (endedBy) => {
      const toolkit = { kind: "customMpi", commandLine: "train", processCount: 2 } as const;
      const node = await nodeWith({
        entry: { spec: { ...jobSpec(1), toolkit } },
        program: ({ name }) => (name === "task-0" || endedBy === "stopped" ? RUNS : FAILS),
      });
      await node.part.start();
      await node.part.runRemote("rsh-0001", "orted");
      if (endedBy === "stopped") await node.part.stopRemote("rsh-0001", 0);
      await pass(node, 1_000);
      vi.advanceTimersByTime(3_000);
      expect(node.part.report()).toMatchObject({ kind: "exited", exits: [{ command: "rsh-0001", endedBy }] });
    },
  );

  it("whose caller was killed put the success of an mpirun in doubt, until they have exited with 0", async () => {
    const toolkit = { kind: "customMpi", commandLine: "train", processCount: 2 } as const;
    const node = await nodeWith({ entry: { spec: { ...jobSpec(1), toolkit } }, program: () => SUCCEEDS });
    await node.part.start();
    const believe = node.part.doubt();
    await pass(node, 1_000);
    expect(node.said).toEqual(["prepared"]);
    believe();
    expect(node.part.report()).toMatchObject({ kind: "exited", exits: [{ command: "task-0", code: 0 }] });
  });

  it("that their caller stops do not fail the job", async () => {
    const node = await headWith(({ name }) => (name === "task-0" ? { ...SUCCEEDS, runsForMs: 9_000 } : RUNS));
    await node.part.stopRemote("rsh-0001", 0);
    await pass(node, 1_000);
    vi.advanceTimersByTime(10_000);
    expect(node.said).toEqual(["prepared"]);
    await pass(node, 9_000);
    expect(node.part.report()).toMatchObject({ kind: "exited", exits: [{ command: "task-0", code: 0 }] });
  });

  it("that succeed cause no report on a node that has no task", async () => {
    const attempt = await attemptOf({ nodes: ["n1", "n2"] });
    const entry = { attempt, spec: jobSpec(2), partIndex: 1 };
    const node = await nodeWith({ entry, program: () => SUCCEEDS });
    await node.part.start();
    await node.part.runRemote("exec-0123456789", "true");
    await pass(node, 1_000);
    expect(await node.part.waitRemote("exec-0123456789", AbortSignal.timeout(HANG_MS))).toMatchObject({
      code: 0,
    });
    expect(node.said).toEqual(["prepared"]);
  });

  it("are stopped also if the order to stop follows the start at once", async () => {
    const node = await nodeWith();
    await node.part.start();
    const started = node.part.runRemote("rsh-0001", "sleep 9");
    const stopped = node.part.stopRemote("rsh-0001", 0);
    await Promise.all([started, stopped]);
    expect(await runningOf(node.executor)).toEqual(["task-0"]);
  });

  it("that could not be started can be requested again", async () => {
    let refusals = 1;
    const through = (executor: FakeExecutor): Executor =>
      startingWith(executor, ({ name }) => {
        if (name === "rsh-0001" && refusals-- > 0) throw new ExecutorError("shim-failed", "no space");
      });
    const node = await nodeWith({ through });
    await node.part.start();
    await expect(node.part.runRemote("rsh-0001", "true")).rejects.toThrow("no space");
    await node.part.runRemote("rsh-0001", "true");
    expect(await commandsOf(node.executor, "7.1")).toEqual(["task-0", "rsh-0001"]);
  });
});
