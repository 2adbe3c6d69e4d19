import { afterEach, expect, it, vi } from "vitest";
import { until } from "../executor/testing/process-executor-harness.ts";
import { NEVER_MS } from "./link/lease.ts";
import { attemptOf, cleanUp, JOB, jobSpec, RUNS } from "./testing/agent.fixture.ts";
import { commandStarts, connected, daemonOn, handleIn } from "./testing/daemon.fixture.ts";
import { LEASE_MS, type AgentConnection } from "./testing/scripted-leader.fixture.ts";

afterEach(cleanUp);

/** A rank that would save its work on TERM. */
async function running() {
  const node = await connected(() => ({ ...RUNS, onTerm: { savesForMs: 100 } }));
  const { machine, leader, line } = node;
  const attempt = await attemptOf();
  line.prepare(attempt, jobSpec(1));
  line.start(attempt);
  await commandStarts(machine, "7.1");
  const isPaused = (): boolean => machine.executor.isPaused(handleIn(machine), "task-0");
  /** The lease runs out. Then the node registers again, gets these orders, and a new lease. */
  const returnIn = async (session: number, order: (line: AgentConnection) => void = () => {}) => {
    leader.acceptsRenewals = false;
    await machine.clock.advance(LEASE_MS + 10_000);
    expect(isPaused()).toBe(true);
    leader.greeting = (next) => {
      leader.acceptsRenewals = true;
      next.welcome(1, session);
      order(next);
    };
    line.end();
    await until(() => machine.lease.deadlineMs() > machine.clock.bootClockMs());
    return leader.connection();
  };
  const exit = () => machine.executor.wait(handleIn(machine), "task-0");
  return { ...node, attempt, isPaused, returnIn, exit };
}

it("a new lease in the same session resumes a paused part, and the leader learns of the pause", async () => {
  const { isPaused, returnIn } = await running();
  const line = await returnIn(1);
  await until(() => !isPaused());
  expect(line.hello?.absentMs).toBe(10_000);
});

it("in a new session, a lease alone resumes nothing, but an order does", async () => {
  const { attempt, isPaused, returnIn } = await running();
  const line = await returnIn(2);
  // The daemon handles messages in order, so it has taken the lease when it answers this order.
  line.stop(await attemptOf({ number: 2 }));
  await line.reported("stopped", 2);
  expect(isPaused()).toBe(true);
  line.start(attempt);
  await until(() => !isPaused());
});

it("the next daemon does not resume a paused part without an order", async () => {
  const { machine, leader, agent, attempt, isPaused } = await running();
  agent.stop();
  await machine.clock.advance(LEASE_MS);
  await daemonOn(machine, leader.member(1));
  const line = await leader.connection(2);
  await until(() => machine.lease.deadlineMs() > machine.clock.bootClockMs());
  line.stop(await attemptOf({ number: 2 }));
  await line.reported("stopped", 2);
  expect(isPaused()).toBe(true);
  line.start(attempt);
  await until(() => !isPaused());
});

it("an attempt that was given up is killed without a grace period", async () => {
  const { attempt, returnIn, machine } = await running();
  const exit = machine.executor.wait(handleIn(machine), "task-0");
  const line = await returnIn(2, (next) => next.stop(attempt, 1, 30_000));
  await machine.clock.advance(0);
  expect(await exit).toMatchObject({ code: 137 });
  await line.reported("stopped");
  expect(line.reports.at(-1)?.reportJson).toContain('"endedBy":"deadline"');
});

it("the current attempt resumes for its grace period", async () => {
  const { attempt, machine, isPaused, returnIn, exit } = await running();
  const exited = exit();
  const stop = { term: 1, jobId: JOB, attempt: 1, fence: attempt.fence, graceMs: 30_000, isCurrent: true };
  await returnIn(2, (next) => next.send({ stop }));
  await until(() => !isPaused());
  await vi.waitFor(async () => expect((await machine.executor.list())[0]?.ended).toBe(true));
  await machine.clock.advance(100);
  expect(await exited).toMatchObject({ code: 0, endedBy: "stopped" });
});

it("the only witness does not fence, and relies on other witnesses only once it does", async () => {
  const { machine, leader, line } = await running();
  const deadlineMs = async () => (await machine.executor.list())[0]?.deadlineMs;
  const announce = (generation: number, members: string[]): void =>
    line.send({
      directory: { nodes: [leader.member(1)], witnesses: { generation, members, leaseMs: LEASE_MS } },
    });
  const extendLease = async (): Promise<void> => {
    await machine.clock.advance(1);
    await until(() => machine.lease.deadlineMs() === machine.clock.bootClockMs() + LEASE_MS);
  };
  announce(1, ["n1"]);
  await extendLease();
  await expect.poll(deadlineMs).toBe(NEVER_MS);

  leader.acceptsRenewals = false;
  line.welcome(1);
  announce(2, ["n1", "n2", "n3"]);
  await until(() => line.witnessGenerations.at(-1) === 0);
  expect(await deadlineMs()).toBe(NEVER_MS);
  leader.acceptsRenewals = true;
  await extendLease();
  await until(() => line.witnessGenerations.at(-1) === 2);
  expect(await deadlineMs()).toBe(machine.lease.deadlineMs());
});
