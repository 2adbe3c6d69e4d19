import { createServer } from "node:net";
import { rename } from "node:fs/promises";
import { join } from "node:path";
import { setImmediate as turn } from "node:timers/promises";
import { afterEach, describe, expect, it, vi } from "vitest";
import type { Executor } from "../../executor/executor.ts";
import { OutageError } from "../../executor/containers/outage.ts";
import { ExecutorError } from "../../executor/executor.ts";
import type { FakeExecutor, FakeProgram } from "../../executor/testing/fake-executor.ts";
import {
  attemptOf,
  cleanUp,
  commandsOf,
  jobSpec,
  specWithServer,
  SUCCEEDS,
} from "../testing/agent.fixture.ts";
import { RUNS } from "../testing/agent.fixture.ts";
import { exitsOf, FAILS, nodeWith, pass, runningOf, startingWith } from "../testing/part.fixture.ts";
import { PartRunner } from "./part-runner.ts";
import { PAUSE_MS_MAX } from "../../../model/job/pause.ts";

const STUCK: FakeProgram = { runsForMs: null, code: 0, onTerm: "ignore", isStuck: true };

afterEach(cleanUp);

describe("a part", () => {
  it("is prepared, started, and reports how its task ended", async () => {
    const node = await nodeWith({ program: () => SUCCEEDS });
    await node.part.prepare();
    expect(node.part.report()).toEqual({ kind: "prepared" });
    expect(await commandsOf(node.executor, "7.1")).toEqual([]);
    await node.part.start();
    expect(node.ledger.get("7.1")?.kind).toBe("started");
    await pass(node, 1_000);
    expect(node.part.report()).toEqual({
      kind: "exited",
      exits: [{ command: "task-0", code: 0, endedBy: "itself", reason: null }],
    });
    await node.part.stop(0);
    expect(node.said).toEqual(["prepared", "exited", "stopped"]);
    expect(node.ledger.get("7.1")).toMatchObject({
      kind: "stopped",
      exits: [{ command: "task-0", code: 0 }],
    });
  });

  it("is prepared when the job's own preparation has ended, which runs as long as the lease is extended", async () => {
    const entry = { spec: { ...jobSpec(1), preparation: "make ready" } };
    const slow = { ...SUCCEEDS, runsForMs: 10_000 };
    const node = await nodeWith({ entry, program: ({ name }) => (name === "preparation" ? slow : RUNS) });
    void node.part.prepare();
    await vi.waitFor(async () => expect(await runningOf(node.executor)).toEqual(["preparation"]));
    await pass(node, 9_000);
    expect(node.said).toEqual([]);
    const next = await node.restart();
    void next.part.start();
    await pass(next, 1_000);
    await vi.waitFor(async () => expect(await runningOf(next.executor)).toEqual(["task-0"]));
  });

  it("is refused because of the lease, not of the job, when its preparation is paused for too long", async () => {
    const entry = { spec: { ...jobSpec(1), preparation: "make ready" } };
    const node = await nodeWith({ entry, program: () => RUNS });
    const prepared = node.part.prepare();
    await vi.waitFor(async () => expect(await runningOf(node.executor)).toEqual(["preparation"]));
    await node.clock.advance(6_000 + PAUSE_MS_MAX);
    await prepared;
    expect(node.part.report()).toMatchObject({
      kind: "refused",
      reason: expect.stringContaining("lease expired"),
    });
  });

  it("uses the network that its start order names, also after a restart", async () => {
    const environments: Readonly<Record<string, string>>[] = [];
    const through = (executor: FakeExecutor): Executor =>
      startingWith(executor, ({ env }) => environments.push(env));
    const attempt = await attemptOf({ nodes: ["n1", "n2"] });
    const node = await nodeWith({ entry: { attempt }, through });
    await node.part.prepare();
    const interfaces = ["10.1.0.1", "10.1.0.2"].map((address) => {
      return { name: "ib0", address, cidr: "10.1.0.0/24", speedMbps: null, up: true };
    });
    void node.part.useInterfaces(interfaces);
    await node.part.start();
    expect(environments).toMatchObject([{ GLOO_SOCKET_IFNAME: "ib0", MASTER_ADDR: "10.1.0.1" }]);
    expect(node.part.peer("10.1.0.2")?.node).toBe("n2");
    expect((await node.restart()).part.peer("10.1.0.2")?.node).toBe("n2");
  });

  it("is refused with the message of a failed preparation", async () => {
    const entry = { spec: { ...jobSpec(1), preparation: "make ready" } };
    const node = await nodeWith({ entry, program: () => ({ ...SUCCEEDS, code: 3 }) });
    const prepared = node.part.prepare();
    await vi.waitFor(async () => expect(await runningOf(node.executor)).toEqual(["preparation"]));
    await pass(node, 1_000);
    await prepared;
    expect(node.part.report()).toEqual({
      kind: "refused",
      reason: "the job's preparation ended with exit code 3",
    });
  });

  it("reports its tasks when all have ended well, and at once when one failed", async () => {
    const entry = { spec: jobSpec(1, 2) };
    const seconds = (name: string): number => (name === "task-0" ? 1_000 : 2_000);
    const good = await nodeWith({
      entry,
      program: ({ name }) => ({ ...SUCCEEDS, runsForMs: seconds(name) }),
    });
    await good.part.start();
    await pass(good, 1_000);
    expect(good.part.report()).toEqual({ kind: "prepared" });
    await pass(good, 1_000);
    expect(good.part.report()).toMatchObject({ kind: "exited", exits: [{ code: 0 }, { code: 0 }] });

    const bad = await nodeWith({ entry, program: ({ name }) => (name === "task-0" ? FAILS : RUNS) });
    await bad.part.start();
    await pass(bad, 1_000);
    expect(await exitsOf(bad)).toMatchObject({ exits: [{ command: "task-0", code: 3 }] });
  });

  it("does not wait for a parameter server to end, but reports one that fails", async () => {
    const entry = { spec: specWithServer };
    const good = await nodeWith({ entry, program: ({ name }) => (name === "task-0" ? SUCCEEDS : RUNS) });
    await good.part.start();
    await pass(good, 1_000);
    expect(good.part.report()).toMatchObject({ kind: "exited", exits: [{ command: "task-0", code: 0 }] });
    const bad = await nodeWith({ entry, program: ({ name }) => (name === "task-0" ? RUNS : FAILS) });
    await bad.part.start();
    await pass(bad, 1_000);
    expect(await exitsOf(bad)).toMatchObject({ exits: [{ command: "task-1", code: 3 }] });
  });

  it("carries out every order once, although it comes twice", async () => {
    const node = await nodeWith();
    await Promise.all([node.part.prepare(), node.part.prepare(), node.part.start(), node.part.start()]);
    await Promise.all([node.part.stop(0), node.part.stop(0)]);
    expect(node.said).toEqual(["prepared", "stopped"]);
    await node.part.start();
    await node.part.prepare();
    expect(node.said).toEqual(["prepared", "stopped"]);
  });

  it("refuses when the rendezvous port is taken, and is not started then", async () => {
    const node = await nodeWith();
    const { rendezvousPort } = node.part.entry.attempt.launch;
    const holder = createServer();
    await new Promise<void>((resolve) => holder.listen(rendezvousPort, "127.0.0.1", resolve));
    await node.part.prepare();
    holder.close();
    expect(node.part.report()).toMatchObject({
      kind: "refused",
      reason: expect.stringContaining("EADDRINUSE"),
    });
    await node.part.start();
    expect(await commandsOf(node.executor, "7.1")).toEqual([]);
    expect(node.ledger.get("7.1")?.kind).toBe("assigned");
  });

  it("does not need the port on a node that is not the head", async () => {
    const attempt = await attemptOf({ nodes: ["n1", "n2"] });
    const holder = createServer();
    await new Promise<void>((resolve) => holder.listen(attempt.launch.rendezvousPort, "127.0.0.1", resolve));
    const node = await nodeWith({ entry: { attempt, spec: jobSpec(2), partIndex: 1 } });
    await node.part.prepare();
    holder.close();
    expect(node.said).toEqual(["prepared"]);
  });

  it("does not begin the other tasks when one cannot be started", async () => {
    const through = (executor: FakeExecutor): Executor =>
      startingWith(executor, (command) => {
        if (command.name === "task-1") throw new ExecutorError("bad-command", "task-1 cannot be started");
      });
    const node = await nodeWith({ entry: { spec: jobSpec(1, 3) }, through });
    await node.part.start();
    expect(node.part.report()).toEqual({
      kind: "exited",
      exits: [{ command: "task-1", code: 125, endedBy: "itself", reason: "task-1 cannot be started" }],
    });
    expect(await commandsOf(node.executor, "7.1")).toEqual(["programs", "task-0"]);
  });

  it.each([
    new OutageError("engine", "Docker is down"),
    Object.assign(new Error("the disk is full"), { code: "ENOSPC" }),
  ])("does not blame the job for a start that fails because $message", async (error) => {
    const through = (executor: FakeExecutor): Executor =>
      startingWith(executor, ({ name }) => {
        if (name === "task-0") throw error;
      });
    const node = await nodeWith({ through });
    await node.part.start();
    expect(node.part.report()).toMatchObject({ exits: [{ endedBy: "shim-lost", reason: error.message }] });
  });

  it("starts no task while it is paused, and reports nothing", async () => {
    const node = await nodeWith();
    await node.part.prepare();
    const paused = new PartRunner({ ...node.context, deadlineMs: () => 0 }, node.part.entry);
    await expect(paused.start()).rejects.toMatchObject({ code: "no-deadline-ahead" });
    expect(await runningOf(node.executor)).toEqual([]);
  });

  it("is killed when nobody resumes it, and reports that", async () => {
    const node = await nodeWith();
    await node.part.start();
    await node.clock.advance(6_000 + PAUSE_MS_MAX);
    await node.clock.advance(0);
    expect(node.part.report()).toMatchObject({ kind: "exited", exits: [{ endedBy: "deadline" }] });
  });
});

describe("an order to stop a part", () => {
  it.each(["before it is prepared", "while it is prepared", "while it is started", "while it runs"] as const)(
    "ends it forever when it comes %s",
    async (phase) => {
      const node = await nodeWith();
      const earlier: Promise<void>[] = [];
      if (phase === "while it is prepared") {
        earlier.push(node.part.prepare());
        while ((await node.executor.list()).length === 0) await turn();
      }
      if (phase === "while it is started") earlier.push(node.part.prepare(), node.part.start());
      if (phase === "while it runs") await node.part.start();
      const stopped = node.part.stop(0);
      earlier.push(node.part.start());
      await Promise.all([...earlier, stopped]);
      expect(node.said).toEqual(phase === "while it runs" ? ["prepared", "stopped"] : ["stopped"]);
      expect(node.ledger.get("7.1")?.kind).toBe("stopped");
      expect(await runningOf(node.executor)).toEqual([]);
      const again = await node.restart();
      await again.part.start();
      expect(await runningOf(node.executor)).toEqual([]);
      expect(again.part.report()?.kind).toBe("stopped");
    },
  );

  it("is not reported while a process is left", async () => {
    const node = await nodeWith({ program: () => STUCK });
    await node.part.start();
    let end: string | null = null;
    node.part.stop(0).then(
      () => (end = "stopped"),
      (error: unknown) => (end = String(error)),
    );
    while (end === null) await node.clock.advance(1_000);
    expect(end).toContain("cannot kill these processes");
    expect(node.said).toEqual(["prepared"]);
    expect(node.ledger.get("7.1")?.kind).toBe("started");
  });

  it("is not reported while the ledger cannot be written", async () => {
    const node = await nodeWith();
    await node.part.start();
    const ledger = join(node.folder, "ledger");
    await rename(ledger, `${ledger}.away`);
    await expect(node.part.stop(0)).rejects.toThrow("ENOENT");
    expect(node.said).toEqual(["prepared"]);
    await rename(`${ledger}.away`, ledger);
    await node.part.start();
    expect(node.said).toEqual(["prepared"]);
    await node.part.stop(0);
    expect(node.said).toEqual(["prepared", "stopped"]);
  });

  it("keeps the log readable, under a restarted daemon too", async () => {
    const node = await nodeWith();
    await node.part.start();
    const running = node.part.log("task-0");
    expect(running?.ended).toBe(false);
    await node.part.stop(0);
    for (const { part } of [node, await node.restart()]) {
      expect(part.log("task-0")).toEqual({ ...running, ended: true });
      expect(part.log("../../../etc/passwd")).toBeNull();
    }
  });
});

describe("a part under a restarted daemon", () => {
  it("that was prepared is prepared again by the start", async () => {
    const before = await nodeWith();
    await before.part.prepare();
    const node = await before.restart();
    await node.part.start();
    expect(await commandsOf(node.executor, "7.1")).toEqual(["task-0"]);
  });

  it("continues, and reports an exit that no daemon saw", async () => {
    const before = await nodeWith({ program: () => FAILS });
    await before.part.start();
    const node = await before.restart();
    await node.clock.advance(2_000);
    node.part.adopt(["task-0"]);
    await node.part.start();
    await node.clock.advance(0);
    expect(before.said).toEqual(["prepared"]);
    expect(await exitsOf(node)).toMatchObject({ exits: [{ command: "task-0", code: 3 }] });
  });

  it("starts the tasks that the earlier daemon had not started yet", async () => {
    let crash = true;
    const through = (executor: FakeExecutor): Executor =>
      startingWith(executor, (command) => {
        if (crash && command.name === "task-1")
          throw new ExecutorError("shim-failed", "the daemon ends here");
      });
    const before = await nodeWith({ entry: { spec: jobSpec(1, 2) }, through });
    await before.part.start();
    crash = false;
    const node = await before.restart();
    node.part.adopt(["task-0"]);
    await node.part.start();
    expect(await commandsOf(node.executor, "7.1")).toEqual(["programs", "task-0", "task-1"]);
  });
});
