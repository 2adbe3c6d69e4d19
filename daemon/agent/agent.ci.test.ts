import { rename } from "node:fs/promises";
import { join } from "node:path";
import { afterEach, beforeEach, describe, expect, it, vi } from "vitest";
import { until } from "../executor/testing/process-executor-harness.ts";
import {
  attemptOf,
  cleanUp,
  commandsOf,
  gpu,
  JOB,
  jobSpec,
  specWithServer,
  SUCCEEDS,
  TOKEN,
} from "./testing/agent.fixture.ts";
import { commandStarts, connected, daemonOn, handleIn, machineWith } from "./testing/daemon.fixture.ts";
import { FAILS } from "./testing/part.fixture.ts";
import { ScriptedLeader } from "./testing/scripted-leader.fixture.ts";

afterEach(cleanUp);

describe("a daemon with a leader", () => {
  it("prepares, starts, reports the exit and the end of a part", async () => {
    const { machine, agent, line } = await connected(() => SUCCEEDS);
    const attempt = await attemptOf();
    line.prepare(attempt, jobSpec(1));
    await line.reported("prepared");
    line.settle(attempt, "prepared");
    line.start(attempt);
    await until(() => agent.part(JOB, 1)?.entry.kind === "started");
    await until(() => agent.part(JOB, 1)?.log("task-0") !== null);
    await commandStarts(machine, "7.1");
    await machine.clock.advance(1_000);
    await line.reported("exited");
    line.stop(attempt);
    await line.reported("stopped");
    expect(line.kinds()).toEqual(["prepared", "exited", "stopped"]);
    // A stopped part is read from the ledger for each caller, and not kept in memory.
    await until(() => agent.part(JOB, 1) !== agent.part(JOB, 1));
    expect(agent.part(JOB, 1)?.log("task-0")).toMatchObject({ ended: true });
    expect(agent.part(JOB, 1)?.entry.attempt.launch.token).toBe(TOKEN);
  });

  it("reports a server's failure only after the leader has settled the exits of its workers", async () => {
    const { machine, agent, line } = await connected(({ name }) =>
      name === "task-1" ? { ...FAILS, runsForMs: 1_500 } : SUCCEEDS,
    );
    const attempt = await attemptOf();
    line.prepare(attempt, specWithServer);
    await line.reported("prepared");
    line.start(attempt);
    await vi.waitFor(async () => expect(await commandsOf(machine.executor, "7.1")).toContain("task-1"));
    await machine.clock.advance(1_000);
    await line.reported("exited");
    await machine.clock.advance(500);
    await until(() => agent.part(JOB, 1)?.log("task-1")?.ended === true);
    expect(agent.part(JOB, 1)?.report()).toMatchObject({ exits: [{ code: 0 }] });
    line.settle(attempt, "exited");
    await until(() => line.reports.at(-1)?.reportJson.includes("task-1") === true);
    expect(agent.part(JOB, 1)?.report()).toMatchObject({ exits: [{ code: 0 }, { code: 3 }] });
  });

  it("carries out each order once, although it comes twice", async () => {
    const { machine, line } = await connected();
    const attempt = await attemptOf();
    for (const order of ["prepare", "start", "stop"] as const) {
      for (let time = 0; time < 2; time += 1) {
        if (order === "prepare") line.prepare(attempt, jobSpec(1));
        else line[order](attempt);
      }
      if (order === "start") await commandStarts(machine, "7.1");
    }
    await line.reported("stopped");
    line.prepare(attempt, jobSpec(1));
    line.start(attempt);
    await until(() => line.kinds().filter((kind) => kind === "stopped").length >= 2);
    // Nothing is left of it, and nothing was opened again. The records go after the report.
    await expect.poll(() => machine.executor.list()).toEqual([]);
  });

  it("remembers an order to stop an attempt that it had never heard of", async () => {
    const { machine, agent, line } = await connected();
    const attempt = await attemptOf();
    line.stop(attempt);
    await line.reported("stopped");
    line.prepare(attempt, jobSpec(1));
    line.start(attempt);
    await until(() => line.kinds().length >= 2);
    expect(line.kinds()).toEqual(["stopped", "stopped"]);
    expect(await machine.executor.list()).toEqual([]);
    expect(agent.part(JOB, 1)).toBeUndefined();
  });

  it("refuses an order that it cannot write down, so that the job does not wait here forever", async () => {
    const { machine, line } = await connected();
    await rename(join(machine.dataDir, "ledger"), join(machine.dataDir, "moved"));
    line.prepare(await attemptOf(), jobSpec(1));
    await until(() => line.kinds().includes("refused"));
    expect(line.reports.at(-1)?.reportJson).toMatch(/cannot record the attempt in its ledger file: .*ENOENT/);
    expect(await machine.executor.list()).toEqual([]);
  });

  it("does not prepare an attempt that is older than one it knows", async () => {
    const { machine, line } = await connected();
    line.prepare(await attemptOf({ number: 2 }), jobSpec(1));
    await line.reported("prepared", 2);
    line.prepare(await attemptOf({ number: 1 }), jobSpec(1));
    await line.reported("stopped", 1);
    expect((await machine.executor.list()).map(({ part }) => part.id)).toEqual(["7.2"]);
  });

  it("refuses the orders of a leader that was replaced, after a restart too", async () => {
    const { machine, leader, agent, line } = await connected();
    const attempt = await attemptOf();
    line.prepare(attempt, jobSpec(1), 5);
    await line.reported("prepared");
    line.start(attempt, 4);
    await until(() =>
      machine.log.some((text) => text.includes("refused an order from the old leader of term 4")),
    );
    agent.stop();
    await daemonOn(machine, leader.member(1));
    const next = await leader.connection(2);
    next.stop(attempt, 4);
    next.start(attempt, 5);
    await commandStarts(machine, "7.1");
    expect(next.kinds()).not.toContain("stopped");
  });

  it("ignores a start with the fence of another attempt", async () => {
    const { machine, line } = await connected();
    const attempt = await attemptOf();
    line.prepare(attempt, jobSpec(1));
    line.start({ ...attempt, fence: { epoch: 0, index: 1 } });
    line.prepare(await attemptOf({ number: 2 }), jobSpec(1));
    await line.reported("prepared", 2);
    expect(await commandsOf(machine.executor, "7.1")).toEqual([]);
  });

  it("refuses a job that it does not understand", async () => {
    const { machine, line } = await connected();
    const attempt = await attemptOf();
    const spec = jobSpec(1);
    line.prepare(attempt, { ...spec, priority: "someday" as typeof spec.priority });
    await line.reported("refused");
    expect(line.reports.at(-1)?.reportJson).toContain("cannot parse the job's spec: priority");
    expect(await machine.executor.list()).toEqual([]);
  });

  it("removes a refused part once the leader knows of the refusal", async () => {
    const { machine, agent, line } = await connected();
    const attempt = await attemptOf();
    const spec = { ...jobSpec(1), workingDirectory: "not absolute" };
    line.prepare(attempt, spec);
    await line.reported("refused");
    line.settle(attempt, "refused");
    await line.reported("stopped");
    expect(agent.part(JOB, 1)?.entry.kind).toBe("stopped");
    expect(await commandsOf(machine.executor, "7.1")).toEqual([]);
  });

  it("reports that a GPU is not free before it reports that the attempt has stopped", async () => {
    const machine = machineWith();
    machine.gpus = [gpu(0)];
    const leader = await ScriptedLeader.start();
    await daemonOn(machine, leader.member(1));
    const line = await leader.connection();
    const attempt = await attemptOf({ gpus: ["GPU-0"] });
    line.prepare(attempt, jobSpec(1));
    await line.reported("prepared");
    const who = "python (pid 7, user bob)";
    machine.gpuUsers = { kind: "known", users: [{ gpuUuid: "GPU-0", kind: "other", who }] };
    line.stop(attempt);
    await line.reported("stopped");
    expect(line.heard).toEqual(["hello", "report", "hello", "report"]);
    expect(JSON.parse(line.hello?.factsJson ?? "")).toMatchObject({
      inventory: { gpus: [{ withheld: { kind: "foreign", reason: `used by ${who}` } }] },
    });
  });

  it("refuses an attempt whose GPU somebody uses", async () => {
    const machine = machineWith();
    machine.gpus = [gpu(0)];
    const leader = await ScriptedLeader.start();
    await daemonOn(machine, leader.member(1));
    const line = await leader.connection();
    machine.gpuUsers = { kind: "known", users: [{ gpuUuid: "GPU-0", kind: "other", who: "bob" }] };
    line.prepare(await attemptOf({ gpus: ["GPU-0"] }), jobSpec(1));
    await line.reported("refused");
    expect(line.heard).toEqual(["hello", "hello", "report"]);
    expect(line.reports.at(-1)?.reportJson).toContain("GPU 0: used by bob");
  });

  it("starts nothing before a renewal was accepted", async () => {
    const machine = machineWith();
    const leader = await ScriptedLeader.start();
    leader.acceptsRenewals = false;
    const agent = await daemonOn(machine, leader.member(1));
    const line = await leader.connection();
    const attempt = await attemptOf();
    line.prepare(attempt, jobSpec(1));
    line.start(attempt);
    line.prepare(await attemptOf({ number: 2 }), jobSpec(1));
    await line.reported("prepared", 2);
    expect(agent.part(JOB, 1)?.entry.kind).toBe("assigned");
    line.send({ renewalAccepted: { sequence: 1 } });
    await commandStarts(machine, "7.1");
  });

  it("continues a preparation if its first lease comes just after the preparation has looked for one", async () => {
    const machine = machineWith();
    const leader = await ScriptedLeader.start();
    leader.acceptsRenewals = false;
    await daemonOn(machine, leader.member(1));
    const line = await leader.connection();
    line.prepare(await attemptOf(), { ...jobSpec(1), preparation: "make ready" });
    await until(() => machine.log.join().includes("no deadline ahead"));
    line.send({ renewalAccepted: { sequence: 1 } });
    await commandStarts(machine, "7.1");
    expect(line.kinds()).toEqual([]);
  });

  it("starts in a new session a part from the session before, if the part outlives the loss of its node", async () => {
    const { machine, line } = await connected();
    const attempt = { ...(await attemptOf()), onNodeLost: "wait" } as const;
    line.prepare(attempt, jobSpec(1));
    await line.reported("prepared");
    line.send({ welcome: { session: 2, term: 1, leaseMs: 6_000 } });
    line.start(attempt);
    await commandStarts(machine, "7.1");
  });
});

describe("a daemon over some seconds", () => {
  beforeEach(() => void vi.useFakeTimers({ toFake: ["setInterval", "clearInterval"] }));
  afterEach(() => void vi.useRealTimers());

  it("moves the deadline with each accepted renewal", async () => {
    const { machine, line } = await connected();
    const attempt = await attemptOf();
    line.prepare(attempt, jobSpec(1));
    await line.reported("prepared");
    line.settle(attempt, "prepared");
    line.start(attempt);
    await commandStarts(machine, "7.1");
    await machine.clock.advance(2_000);
    vi.advanceTimersByTime(1_000);
    await until(() => line.renewals === 2);
    // The daemon handles messages in order, so it has taken the acceptance when it answers this order.
    line.prepare(await attemptOf({ number: 2 }), jobSpec(1));
    await line.reported("prepared", 2);
    await machine.clock.advance(4_900);
    expect(machine.executor.isPaused(handleIn(machine), "task-0")).toBe(false);
    await machine.clock.advance(1_100);
    expect(machine.executor.isPaused(handleIn(machine), "task-0")).toBe(true);
  });

  it("repeats an order that its ledger could not store", async () => {
    const { machine, line } = await connected();
    vi.useFakeTimers({ toFake: ["setTimeout", "clearTimeout"] });
    const ledger = join(machine.dataDir, "ledger");
    await rename(ledger, `${ledger}.away`);
    line.prepare(await attemptOf(), jobSpec(1));
    await until(() => machine.log.some((text) => text.includes("from the leader, retrying")));
    expect(line.reports).toEqual([]);
    await rename(`${ledger}.away`, ledger);
    vi.advanceTimersByTime(1_000);
    await line.reported("prepared");
  });

  it("repeats a start that its ledger could not store", async () => {
    const { machine, line } = await connected();
    const attempt = await attemptOf();
    line.prepare(attempt, jobSpec(1));
    await line.reported("prepared");
    const ledger = join(machine.dataDir, "ledger");
    await rename(ledger, `${ledger}.away`);
    line.start(attempt);
    await until(() => machine.log.some((text) => text.includes("retrying at the next lease renewal")));
    expect(await commandsOf(machine.executor, "7.1")).toEqual([]);
    await rename(`${ledger}.away`, ledger);
    await machine.clock.advance(100);
    vi.advanceTimersByTime(1_000);
    await commandStarts(machine, "7.1");
  });
});
