import { mkdir } from "node:fs/promises";
import { join } from "node:path";
import { afterEach, describe, expect, it, vi } from "vitest";
import { until } from "../executor/testing/process-executor-harness.ts";
import {
  assignedEntry,
  attemptOf,
  cleanUp,
  commandsOf,
  JOB,
  jobSpec,
  RUNS,
  SUCCEEDS,
} from "./testing/agent.fixture.ts";
import type { Machine } from "./testing/daemon.fixture.ts";
import { commandStarts, connected, daemonOn, handleIn, machineWith } from "./testing/daemon.fixture.ts";
import type { AssignedEntry } from "./ledger.ts";
import { Ledger } from "./ledger.ts";
import { kindOf, ScriptedLeader } from "./testing/scripted-leader.fixture.ts";

afterEach(cleanUp);

describe("a restarted daemon", () => {
  it("starts a part that the earlier one had prepared", async () => {
    const { machine, leader, agent, line } = await connected();
    const attempt = await attemptOf();
    line.prepare(attempt, jobSpec(1));
    await line.reported("prepared");
    agent.stop();
    leader.greeting = (next) => {
      next.welcome(2);
      next.start(attempt, 2);
    };
    await daemonOn(machine, leader.member(1));
    await commandStarts(machine, "7.1");
  });

  it("reports an exit that happened while no daemon ran", async () => {
    const { machine, leader, agent, line } = await connected(() => SUCCEEDS);
    const attempt = await attemptOf();
    line.prepare(attempt, jobSpec(1));
    line.start(attempt);
    await commandStarts(machine, "7.1");
    agent.stop();
    await machine.clock.advance(1_000);
    leader.acceptsRenewals = false;
    await daemonOn(machine, leader.member(1));
    const next = await leader.connection(2);
    await until(() => [...(next.hello?.parts ?? []), ...next.reports].map(kindOf).includes("exited"));
  });

  it("finishes the end of a part that the earlier one had begun, and blames no task", async () => {
    const { machine, leader, agent, line } = await connected();
    const attempt = await attemptOf();
    line.prepare(attempt, jobSpec(1, 2));
    line.start(attempt);
    await commandStarts(machine, "7.1");
    agent.stop();
    await machine.executor.endPart(handleIn(machine), 0);
    await daemonOn(machine, leader.member(1));
    const next = await leader.connection(2);
    await until(() => [...(next.hello?.parts ?? []), ...next.reports].map(kindOf).includes("stopped"));
    expect(next.reports.map(kindOf)).not.toContain("exited");
  });

  it("gives a part the rest of its grace period, unless the leader orders it killed at once", async () => {
    const savesFor = (savesForMs: number) => () => ({ runsForMs: null, code: 0, onTerm: { savesForMs } });
    for (const [savesForMs, isKilled] of [
      [5_000, false],
      [25_000, true],
    ] as const) {
      const { machine, leader, agent, line } = await connected(savesFor(savesForMs));
      const attempt = await attemptOf();
      line.prepare(attempt, jobSpec(1));
      line.start(attempt);
      await commandStarts(machine, "7.1");
      line.stop(attempt, 1, 30_000);
      await expect.poll(async () => (await machine.executor.list())[0]?.ended).toBe(true);
      agent.stop();
      await daemonOn(machine, leader.member(1));
      await leader.connection(2);
      await machine.clock.advance(4_000);
      const [found] = await machine.executor.list();
      expect(found?.commands[0]?.state.kind).toBe("running");
      if (!isKilled) await machine.clock.advance(1_000);
      await until(() => {
        // A daemon whose clock jumps may take its leader for silent, and connect again.
        if (isKilled) leader.lines.at(-1)?.stop(attempt, 1, 0);
        return leader.lines.some(({ hello, reports }) =>
          [...(hello?.parts ?? []), ...reports].map(kindOf).includes("stopped"),
        );
      });
    }
  });

  it("runs the job's own preparation as soon as it has a lease, and refuses nothing until then", async () => {
    const machine = machineWith();
    await leftInLedger(machine, await assignedEntry({ spec: { ...jobSpec(1), preparation: "make ready" } }));
    const leader = await ScriptedLeader.start();
    leader.acceptsRenewals = false;
    await daemonOn(machine, leader.member(1));
    const line = await leader.connection();
    line.prepare(await attemptOf(), jobSpec(1));
    await until(() => machine.log.join().includes("no deadline ahead"));
    leader.acceptsRenewals = true;
    await commandStarts(machine, "7.1");
    expect([await commandsOf(machine.executor, "7.1"), line.reports]).toEqual([["preparation"], []]);
  });

  it("keeps a part running whose deadline was extended while the daemon started", async () => {
    const { machine, leader, agent, line } = await connected();
    const attempt = await attemptOf();
    line.prepare(attempt, jobSpec(1));
    line.start(attempt);
    await commandStarts(machine, "7.1");
    agent.stop();
    leader.acceptsRenewals = false;
    await daemonOn(machine, leader.member(1));
    const deadlineMs = async () => (await machine.executor.list())[0]?.deadlineMs ?? 0;
    const foundMs = await deadlineMs();
    const prolongedMs = foundMs + 3_000;
    machine.lease.resume(prolongedMs);
    await machine.executor.setDeadline(handleIn(machine), prolongedMs);
    await machine.clock.advance(foundMs + 1_000 - machine.clock.bootClockMs());
    leader.acceptsRenewals = true;
    await vi.waitUntil(async () => (await deadlineMs()) > prolongedMs);
  });

  it("gives up a part whose records are gone", async () => {
    const machine = machineWith();
    await leftInLedger(machine, await assignedEntry({ kind: "started" }));
    const leader = await ScriptedLeader.start();
    await daemonOn(machine, leader.member(1));
    const line = await leader.connection();
    await until(() => [...(line.hello?.parts ?? []), ...line.reports].map(kindOf).includes("stopped"));
    expect(await machine.executor.list()).toEqual([]);
  });

  it("starts nothing more of a part that the leader of its new session orders it to stop", async () => {
    const machine = machineWith();
    const attempt = await attemptOf();
    await leftInLedger(machine, await assignedEntry({ kind: "started", attempt }));
    await machine.executor.openPart(handleIn(machine));
    const leader = await ScriptedLeader.start();
    leader.greeting = (line) => {
      line.welcome(9);
      line.stop(attempt, 9);
    };
    await daemonOn(machine, leader.member(1));
    await (await leader.connection()).reported("stopped");
    expect(await commandsOf(machine.executor, "7.1")).toEqual([]);
  });

  it("kills a part that cannot continue without an order, and starts nothing of one that was prepared", async () => {
    const { machine, leader, agent, line } = await connected(() => ({ ...RUNS, onTerm: "ignore" }));
    const [attempt, spec] = [await attemptOf(), jobSpec(1)];
    line.prepare(attempt, spec);
    line.start(attempt);
    await commandStarts(machine, "7.1");
    agent.stop();
    const old = { ...attempt, format: 8 };
    await leftInLedger(machine, await assignedEntry({ kind: "started", attempt: old }));
    await leftInLedger(machine, await assignedEntry({ attempt: { ...old, number: 2 } }));
    leader.acceptsRenewals = false;
    const next = await daemonOn(machine, leader.member(1));
    await expect.poll(() => next.parts()).toEqual([]);
    expect([1, 2].map((number) => next.part(JOB, number)?.report())).toMatchObject([
      { kind: "stopped", exits: [{ command: "task-0", code: 137, endedBy: "stopped" }] },
      { kind: "stopped", exits: [] },
    ]);
    expect(await machine.executor.list()).toEqual([]);
  });

  it("refuses to prepare an attempt that cannot continue", async () => {
    const { agent, line } = await connected();
    line.prepare({ ...(await attemptOf()), format: 8 }, jobSpec(1));
    await line.reported("refused");
    expect(agent.parts()).toEqual([]);
  });

  it("ends and forgets a part that its ledger does not hold", async () => {
    const machine = machineWith();
    const left = handleIn(machine, "3.1");
    const command = { name: "task-0", argv: ["x"], env: {}, cwd: "/", stdoutPath: "/o", stderrPath: "/e" };
    await machine.executor.openPart(left);
    await machine.executor.setDeadline(left, 60_000);
    await machine.executor.start(left, command);
    const ending = machine.executor.wait(left, "task-0");
    await daemonOn(machine);
    expect(await ending).toMatchObject({ endedBy: "stopped" });
    expect(await machine.executor.list()).toEqual([]);
  });

  it("removes the executor's records of a part that an earlier one has ended", async () => {
    const { machine, leader, agent, line } = await connected();
    const attempt = await attemptOf();
    line.prepare(attempt, jobSpec(1));
    line.start(attempt);
    await commandStarts(machine, "7.1");
    line.stop(attempt);
    await line.reported("stopped");
    await expect.poll(() => machine.executor.list()).toEqual([]);
    agent.stop();
    // As if it had been killed before it forgot them.
    const part = { id: "7.1", dir: machine.dataDir, token: "token-of-attempt-7.1" };
    await machine.executor.openPart(part);
    await machine.executor.endPart(part, 0);
    const next = await daemonOn(machine, leader.member(1));
    expect(await machine.executor.list()).toEqual([]);
    expect(next.part(JOB, 1)?.log("task-0")?.ended).toBe(true);
    expect(machine.log.join()).not.toContain("stopping orphaned attempt");
  });

  it("reports in its hello all that the ledger holds, but only the newest of many stopped attempts", async () => {
    const machine = machineWith();
    const attempt = await attemptOf();
    const ledger = await Ledger.open(join(machine.dataDir, "ledger"));
    const exit = { command: "task-0", code: 1, endedBy: "itself", reason: "x".repeat(50_000) } as const;
    for (const number of [1, 2, 3, 4]) {
      await ledger.write(
        await assignedEntry({ kind: "stopped", attempt: { ...attempt, number }, exits: [exit] }),
      );
    }
    await ledger.write({ kind: "tombstone", job: JOB, attemptNumber: 5, fence: attempt.fence });
    await ledger.write(await assignedEntry({ attempt: { ...attempt, number: 6 } }));
    const leader = await ScriptedLeader.start();
    await daemonOn(machine, leader.member(1));
    const parts = (await leader.connection()).hello?.parts ?? [];
    expect(parts.map((part) => part.attempt)).toEqual([6, 5, 4, 3]);
  });
});

it("a daemon does not start with a damaged ledger", async () => {
  const machine = machineWith();
  await mkdir(join(machine.dataDir, "ledger", "7.1.json"), { recursive: true });
  await expect(daemonOn(machine)).rejects.toThrow("EISDIR");
});

/** What an earlier daemon left in the ledger. */
async function leftInLedger(machine: Machine, entry: AssignedEntry): Promise<void> {
  const ledger = await Ledger.open(join(machine.dataDir, "ledger"));
  await ledger.write(entry);
}
