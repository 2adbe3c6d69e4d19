import { setTimeout as sleep } from "node:timers/promises";
import { afterEach, describe, expect, it, onTestFinished, vi } from "vitest";
import { until } from "../../executor/testing/process-executor-harness.ts";
import type { Member } from "../../mesh/members/directory.ts";
import { attemptOf, cleanUp, JOB, jobSpec, SUCCEEDS } from "../testing/agent.fixture.ts";
import { commandStarts, connected, daemonOn, machineWith } from "../testing/daemon.fixture.ts";
import { kindOf, ScriptedLeader } from "../testing/scripted-leader.fixture.ts";

afterEach(cleanUp);

describe("the connection to the leader", () => {
  it("sends a hello with all reports again after it broke", async () => {
    const { machine, leader, line } = await connected();
    const attempt = await attemptOf();
    line.prepare(attempt, jobSpec(1));
    await line.reported("prepared");
    line.end();
    const next = await leader.connection(2);
    expect(next.hello?.parts).toMatchObject([{ jobId: JOB, attempt: 1, fence: attempt.fence }]);
    expect(next.hello?.parts.map(kindOf)).toEqual(["prepared"]);
    expect(machine.log).toContain("the connection to leader is lost");
  });

  it("delivers a report that came between hello and welcome", async () => {
    const { machine, leader, line } = await connected(() => SUCCEEDS);
    const attempt = await attemptOf();
    line.prepare(attempt, jobSpec(1));
    line.start(attempt);
    await commandStarts(machine, "7.1");
    leader.greeting = () => undefined;
    line.end();
    const next = await leader.connection(2);
    await machine.clock.advance(1_000);
    next.welcome(1);
    await next.reported("exited");
  });

  it("follows a member's hint to the leader, and pauses if two members name each other", async () => {
    const first = await ScriptedLeader.start("first");
    const second = await ScriptedLeader.start("second");
    first.greeting = (line) => line.send({ notLeader: { leader: "second", address: "" } });
    second.greeting = (line) => line.send({ notLeader: { leader: "first", address: "" } });
    const agent = await daemonOn(machineWith(), first.member(1), second.member(2));
    await sleep(250);
    expect(first.lines.length + second.lines.length).toBeLessThan(20);
    second.greeting = (line) => line.welcome(1);
    await until(() => agent.leader()?.name === "second");
  });

  it("is closed when the leader accepts no more renewals", async () => {
    vi.useFakeTimers({ toFake: ["setInterval", "clearInterval"] });
    onTestFinished(() => void vi.useRealTimers());
    const { machine, leader, agent } = await connected();
    leader.acceptsRenewals = false;
    await until(() => agent.leader() !== null);
    await machine.clock.advance(3_100);
    vi.advanceTimersByTime(1_000);
    await leader.connection(2);
    expect(machine.log).toContain("the connection to leader is lost");
  });

  it("is not called again at once in a large mesh, where all nodes have lost it", async () => {
    const leader = await ScriptedLeader.start();
    const others = Array.from({ length: 999 }, (_, nth): Member => {
      return { name: `other-${nth}`, number: nth + 2, address: "", raftRole: "client" };
    });
    const agent = await daemonOn(machineWith(), leader.member(1), ...others);
    await until(() => agent.leader() !== null);
    vi.spyOn(Math, "random").mockReturnValue(0.5);
    onTestFinished(() => void vi.restoreAllMocks());
    const line = await leader.connection();
    const endedMs = performance.now();
    line.end();
    await leader.connection(2);
    expect(performance.now() - endedMs).toBeGreaterThan(750);
  });

  it("calls everyone while no voter is known, and nobody without an address", async () => {
    const leader = await ScriptedLeader.start("a-client");
    const client: Member = { ...leader.member(1), raftRole: "client" };
    const agent = await daemonOn(machineWith(), client, { ...client, name: "new", number: 2, address: "" });
    await until(() => agent.leader()?.name === "a-client");
  });
});
