import { mkdirSync } from "node:fs";
import { afterEach, expect, it, vi } from "vitest";
import { until } from "../executor/testing/process-executor-harness.ts";
import { ON_PREEMPT } from "./part/on-preempt.ts";
import { afterwards, attemptOf, cleanUp, JOB, jobSpec, RUNS } from "./testing/agent.fixture.ts";
import { commandStarts, connected, daemonOn, handleIn } from "./testing/daemon.fixture.ts";
import { LEASE_MS } from "./testing/scripted-leader.fixture.ts";

afterEach(cleanUp);

const GRACE_MS = 600_000;

/** A job whose onPreempt command has run for a minute of wall time. It fails after `runsForMs` of the machine's clock. */
async function preempted(runsForMs: number | null = null) {
  const node = await connected(({ name }) => (name === ON_PREEMPT ? { ...RUNS, runsForMs, code: 3 } : RUNS));
  const { machine, leader, line, agent } = node;
  const attempt = await attemptOf();
  line.prepare(attempt, { ...jobSpec(1), onPreempt: "save", stopGrace: "10m" });
  line.start(attempt);
  await commandStarts(machine, "7.1");
  const [start, endPart] = [vi.spyOn(machine.executor, "start"), vi.spyOn(machine.executor, "endPart")];
  const order = (graceMs: number, runOnPreempt: boolean): void =>
    leader.lines
      .at(-1)
      ?.send({ stop: { term: 1, jobId: JOB, attempt: 1, fence: attempt.fence, graceMs, runOnPreempt } });
  vi.setSystemTime(Date.now());
  afterwards(() => vi.useRealTimers());
  order(GRACE_MS, true);
  await until(() => Boolean(agent.part(JOB, 1)?.log(ON_PREEMPT)));
  vi.setSystemTime(Date.now() + 60_000);
  const graceAtSigterm = async () => {
    await until(() => endPart.mock.calls.length > 0);
    return endPart.mock.calls[0]?.[1];
  };
  return { ...node, order, start, endPart, graceAtSigterm };
}

it("SIGTERM waits for the command, remote commands still start, and SIGKILL keeps its time", async () => {
  const { machine, agent, line, endPart, graceAtSigterm } = await preempted(100);
  await agent.part(JOB, 1)?.runRemote("rsh-1", "true");
  expect(endPart).not.toHaveBeenCalled();
  await machine.clock.advance(100);
  expect(await graceAtSigterm()).toBe(GRACE_MS - 60_000);
  await line.reported("stopped");
  expect(agent.part(JOB, 1)?.entry.exits).toMatchObject([{ command: "task-0", endedBy: "stopped" }]);
});

it.each([
  ["a cancel", GRACE_MS, false, GRACE_MS - 60_000],
  ["a cancel without a grace period", 0, false, 0],
  ["the end of a shorter grace period", 100, true, 100],
])("%s cuts the command short", async (_, graceMs, runOnPreempt, leftMs) => {
  const { order, graceAtSigterm } = await preempted();
  order(graceMs, runOnPreempt);
  expect(await graceAtSigterm()).toBe(leftMs);
});

it("a restarted daemon waits for the same command, and needs no new order", async () => {
  const { machine, leader, agent, start, endPart, graceAtSigterm } = await preempted(100);
  agent.stop();
  await daemonOn(machine, leader.member(1));
  await leader.connection(2);
  expect(endPart).not.toHaveBeenCalled();
  await machine.clock.advance(100);
  expect(await graceAtSigterm()).toBe(GRACE_MS - 60_000);
  expect(start).toHaveBeenCalledOnce();
});

it("the command and the ranks pause with the lease", async () => {
  const { machine, leader } = await preempted();
  leader.acceptsRenewals = false;
  await machine.clock.advance(LEASE_MS);
  for (const name of ["task-0", ON_PREEMPT])
    expect(machine.executor.isPaused(handleIn(machine), name)).toBe(true);
});

it("the next daemon knows when the grace period began, and when SIGTERM was sent", async () => {
  const { machine, leader, line, agent } = await connected(() => RUNS);
  const attempt = await attemptOf();
  // The real executor makes the folder, which the node then names after the job.
  mkdirSync(handleIn(machine).dir, { recursive: true });
  line.prepare(attempt, { ...jobSpec(1), checkpoint: { path: "steps", savedBy: "firstNode" } });
  line.start(attempt);
  await commandStarts(machine, "7.1");
  vi.spyOn(machine.executor, "endPart").mockReturnValue(new Promise(() => undefined));
  const noticeAt = Date.now();
  vi.setSystemTime(noticeAt);
  afterwards(() => vi.useRealTimers());
  line.send({ stop: { term: 1, jobId: JOB, attempt: 1, fence: attempt.fence, graceMs: GRACE_MS } });
  await until(() => agent.part(JOB, 1)?.entry.notice !== undefined);
  agent.stop();
  vi.setSystemTime(noticeAt + 12_000);
  const next = await daemonOn(machine, leader.member(1));
  expect(next.part(JOB, 1)?.entry).toMatchObject({
    kind: "started",
    notice: { at: noticeAt, sigtermAt: noticeAt },
  });
});
