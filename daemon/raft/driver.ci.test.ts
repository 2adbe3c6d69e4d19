import { afterEach, beforeEach, describe, expect, it, vi } from "vitest";
import type { Entry } from "./consensus/entry.ts";
import { RaftDriver } from "./driver.ts";
import { AppliedList, FAST_TIMING, proposeSurely, TestGroup } from "./testing/driver.fixture.ts";
import { LevelLog } from "./log/level-log.ts";

let group: TestGroup;

beforeEach(() => {
  group = new TestGroup();
});

afterEach(async () => {
  for (const { fatal } of group.members) expect(fatal).toEqual([]);
  await group.close();
});

class Refusing extends AppliedList {
  constructor() {
    super([]);
  }

  override apply(): string {
    throw new Error("cannot apply this");
  }
}

const bytes = (text: string): Uint8Array => Buffer.from(text);
const texts = (applied: readonly string[]): string[] =>
  applied.map((line) => line.slice(line.indexOf(":") + 1));
const addLearner = (nodeId: number) =>
  ({
    transition: "ConfChangeTransitionAuto",
    changes: [{ type: "ConfChangeAddLearnerNode", nodeId }],
  }) as const;

describe("a group of one", () => {
  it("leads at once, and resolves a proposal with the result of apply", async () => {
    await group.startAll([1]);
    const { driver, applied } = await group.leader();
    const first = await driver.propose(bytes("a"));
    const second = await driver.propose(bytes("b"));
    expect(first).toEqual({ index: 3, term: 2, result: "applied a" });
    expect(second).toEqual({ index: 4, term: 2, result: "applied b" });
    expect(applied).toEqual(["3:a", "4:b"]);
    expect(driver.status()).toMatchObject({
      role: "leader",
      leader: 1,
      voters: [1],
      learners: [],
      applied: 4,
    });
    expect(driver.progress().get(1)?.match).toBe(4);
  });

  it("applies everything that it had acknowledged when it starts again", async () => {
    await group.startAll([1]);
    const { driver } = await group.leader();
    await Promise.all(Array.from({ length: 500 }, (_, nth) => driver.propose(bytes(`p${nth}`))));
    await vi.waitFor(() => expect(driver.status().commit).toBe(502));
    await group.stop(1);
    const again = await group.start(1);
    await group.leader();
    expect(texts(again.applied)).toEqual(Array.from({ length: 500 }, (_, nth) => `p${nth}`));
    await again.driver.propose(bytes("after"));
    expect(again.applied.at(-1)).toBe("504:after");
  });

  it("replays up to the recorded commit index before start() resolves", async () => {
    await group.startAll([1]);
    await (await group.leader()).driver.propose(bytes("a"));
    // The commit index is written at the next tick that writes nothing else.
    await group.clock.sleep(2 * FAST_TIMING.tickMs);
    await group.stop(1);
    const log = await LevelLog.open(group.folderOf(1), { onFatal: () => {} });
    await log.close();
    const again = await group.start(1);
    expect(log.recovered.hardState.commit).toBeGreaterThanOrEqual(3);
    expect(again.applied).toContain("3:a");
  });

  it("tells for each proposal what is known of it when the member stops", async () => {
    await group.startAll([1]);
    const { driver } = await group.leader();
    const inFlight = expect(driver.propose(bytes("a"))).rejects.toMatchObject({ code: "unknown-outcome" });
    await new Promise((resolve) => setImmediate(resolve));
    const waiting = expect(driver.propose(bytes("b"))).rejects.toMatchObject({ code: "dropped" });
    await group.stop(1);
    await Promise.all([inFlight, waiting]);
    await expect(driver.propose(bytes("c"))).rejects.toMatchObject({ code: "dropped" });
    await expect(driver.readIndex()).rejects.toMatchObject({ code: "dropped" });
  });

  it("refuses a proposal above the size limit and accepts one at the limit", async () => {
    await group.startAll([1]);
    const { driver } = await group.leader();
    await expect(driver.propose(new Uint8Array(2 ** 20 + 1025))).rejects.toMatchObject({ code: "too-large" });
    await expect(driver.propose(new Uint8Array(2 ** 20 + 1024))).resolves.toMatchObject({ index: 3 });
  });

  it("does not start when apply throws during the replay", async () => {
    await group.startAll([1]);
    await group.leader();
    await group.stop(1);
    const log = await LevelLog.open(group.folderOf(1), { onFatal: () => {} });
    const { hardState } = log.recovered;
    const entry: Entry = {
      term: hardState.term,
      index: log.lastIndex + 1,
      type: "EntryNormal",
      data: bytes("sixteen bytes id and data"),
    };
    const committed = { ...hardState, commit: entry.index };
    await log.append({
      entries: [entry],
      hardState: committed,
      applied: null,
      compactTo: null,
      install: null,
    });
    await log.close();
    const start = RaftDriver.start({
      id: 1,
      meshId: "mesh",
      folder: group.folderOf(1),
      transport: group.network.join(1),
      machine: new Refusing(),
      bootstrap: null,
      onFatal: (error) => {
        throw error;
      },
    });
    await expect(start).rejects.toThrow("cannot apply this");
    await group.start(1);
  });

  it("ends when apply throws", async () => {
    await group.startAll([1]);
    await group.stop(1);
    const fatal: Error[] = [];
    const driver = await RaftDriver.start({
      id: 1,
      meshId: "mesh",
      folder: group.folderOf(1),
      transport: group.network.join(1),
      machine: new Refusing(),
      bootstrap: null,
      onFatal: (error) => void fatal.push(error),
      environment: group.clock,
      openLog: group.clock.openLog,
    });
    await vi.waitFor(() => expect(driver.leadsWithAppliedNoop()).toBe(true));
    await expect(driver.propose(bytes("a"))).rejects.toMatchObject({ code: "unknown-outcome" });
    expect(fatal.map(({ message }) => message)).toEqual(["cannot apply this"]);
    await driver.stop();
  });
});

describe("a group of three", () => {
  beforeEach(() => group.startAll([1, 2, 3]));

  it("applies the same entries on every member", async () => {
    const { driver } = await group.leader();
    await Promise.all(Array.from({ length: 300 }, (_, nth) => driver.propose(bytes(`p${nth}`))));
    await group.converge();
    for (const { applied } of group.members) {
      expect(texts(applied)).toEqual(Array.from({ length: 300 }, (_, nth) => `p${nth}`));
    }
  });

  it("names the leader when a follower refuses a proposal", async () => {
    const leader = await group.leader();
    await proposeSurely(group, "a");
    await group.converge();
    const follower = group.members.find(({ id }) => id !== leader.id)!;
    await expect(follower.driver.propose(bytes("b"))).rejects.toMatchObject({
      code: "not-leader",
      leader: leader.id,
    });
    expect(follower.driver.status()).toMatchObject({ role: "follower", leader: leader.id });
    expect(follower.driver.progress().size).toBe(0);
  });

  it("finds a new leader when the leader stops, and loses nothing", async () => {
    await proposeSurely(group, "a");
    const first = await group.leader();
    await group.stop(first.id);
    await proposeSurely(group, "b");
    const second = await group.leader();
    expect(second.id).not.toBe(first.id);
    const back = await group.start(first.id);
    await group.converge();
    expect(texts(back.applied)).toEqual(["a", "b"]);
  });

  it("rejects a cut-off leader's proposal, and replaces it once the leader is connected again", async () => {
    const old = await group.leader();
    const others = [1, 2, 3].filter((id) => id !== old.id);
    await proposeSurely(group, "before");
    group.network.partition([old.id], others);
    const lost = expect(old.driver.propose(bytes("lost"))).rejects.toMatchObject({ code: "unknown-outcome" });
    const next = await group.leader(others);
    await next.driver.propose(bytes("kept"));
    // Check-quorum makes the old leader step down by itself, before any other member reaches it.
    await lost;
    expect(old.driver.status().role).not.toBe("leader");
    group.network.heal();
    await proposeSurely(group, "after");
    await group.converge();
    for (const { applied } of group.members) expect(texts(applied)).toEqual(["before", "kept", "after"]);
  });

  it("serves reads only on members that reach a quorum", async () => {
    const leader = await group.leader();
    const others = [1, 2, 3].filter((id) => id !== leader.id);
    const { index } = await leader.driver.propose(bytes("a"));
    for (const { driver, applied } of group.members) {
      expect(await driver.readIndex()).toBeGreaterThanOrEqual(index);
      expect(texts(applied)).toEqual(["a"]);
    }
    group.network.partition([leader.id], others);
    await expect(leader.driver.readIndex()).rejects.toMatchObject({ code: "dropped" });
  });

  it("answers all reads of one turn with one round", async () => {
    const { id, driver } = await group.leader();
    let rounds = 0;
    group.network.setRule((message) => {
      if (message.type === "MsgHeartbeat" && message.from === id && message.context.length > 0) rounds++;
      return { delayMs: 0 };
    });
    const reads = await Promise.all(Array.from({ length: 1000 }, () => driver.readIndex()));
    expect(new Set(reads).size).toBe(1);
    // One round is a heartbeat to each of the two followers; a regular heartbeat may repeat it.
    expect(rounds).toBeLessThanOrEqual(6);
  });

  it("keeps working with lost, delayed and reordered messages", async () => {
    let seed = 12345;
    const random = (): number => (seed = (seed * 48271) % 2147483647) / 2147483647;
    group.network.setRule(() => (random() < 0.1 ? "drop" : { delayMs: Math.floor(random() * 8) }));
    const wanted = Array.from({ length: 40 }, (_, nth) => `p${nth}`);
    for (const text of wanted) await proposeSurely(group, text);
    group.network.heal();
    await proposeSurely(group, "end");
    await group.converge();
    const [first, ...rest] = group.members;
    for (const { applied } of rest) expect(applied).toEqual(first!.applied);
    // A proposal with an unknown outcome was proposed again, so some may be there twice. None is missing.
    expect([...new Set(texts(first!.applied))]).toEqual([...wanted, "end"]);
  });

  it("reports each change of its status once", async () => {
    const leader = await group.leader();
    const seen: string[] = [];
    leader.driver.onStatus(({ role, term }) => void seen.push(`${role} ${term}`));
    const { term } = leader.driver.status();
    group.network.partition([leader.id]);
    await vi.waitFor(() => expect(seen).toContain(`follower ${term}`));
    expect(seen.filter((line) => line === `follower ${term}`)).toHaveLength(1);
  });
});

describe("membership", () => {
  it("grows from one voter to three; each new one is a learner until it has caught up", async () => {
    await group.startAll([1]);
    const firstVoter = await group.leader();
    for (let nth = 0; nth < 50; nth++) await firstVoter.driver.propose(bytes(`p${nth}`));
    await group.start(2);
    await group.start(3);
    await firstVoter.driver.proposeConfChange(addLearner(2));
    await firstVoter.driver.proposeConfChange(addLearner(3));
    expect(firstVoter.driver.status()).toMatchObject({ voters: [1], learners: [2, 3] });
    await group.converge();
    expect(texts(group.member(3).applied)).toHaveLength(50);
    const joint = await firstVoter.driver.proposeConfChange({
      transition: "ConfChangeTransitionAuto",
      changes: [2, 3].map((nodeId) => ({ type: "ConfChangeAddNode", nodeId })),
    });
    expect(joint).toMatchObject({ voters: [1, 2, 3], votersOutgoing: [1] });
    await vi.waitFor(() => {
      for (const { driver } of group.members) {
        expect(driver.status().confState).toMatchObject({
          voters: [1, 2, 3],
          votersOutgoing: [],
          learners: [],
        });
      }
    });
    await group.stop(1);
    await proposeSurely(group, "without the bootstrap node");
    // The bootstrap node reads the membership from its log again.
    const back = await group.start(1);
    expect(back.driver.status().voters).toEqual([1, 2, 3]);
    await group.converge();
    expect(back.applied.at(-1)).toContain("without the bootstrap node");
  });

  it("makes one change at a time", async () => {
    await group.startAll([1, 2, 3]);
    const { driver } = await group.leader();
    const first = driver.proposeConfChange(addLearner(7));
    await expect(driver.proposeConfChange(addLearner(8))).rejects.toMatchObject({ code: "dropped" });
    expect(await first).toMatchObject({ voters: [1, 2, 3], learners: [7] });
    expect(await driver.proposeConfChange(addLearner(8))).toMatchObject({ learners: [7, 8] });
  });

  it("refuses to remove the last voter, on every member alike", async () => {
    await group.startAll([1, 2, 3]);
    const { driver } = await group.leader();
    const removeAll = {
      transition: "ConfChangeTransitionAuto",
      changes: [1, 2, 3].map((nodeId) => ({ type: "ConfChangeRemoveNode", nodeId }) as const),
    } as const;
    await expect(driver.proposeConfChange(removeAll)).rejects.toMatchObject({ code: "impossible" });
    await proposeSurely(group, "still here");
    await group.converge();
    for (const member of group.members) expect(member.driver.status().voters).toEqual([1, 2, 3]);
  });

  it("a removed leader steps down", async () => {
    await group.startAll([1, 2, 3]);
    const { id, driver } = await group.leader();
    await driver.proposeConfChange({
      transition: "ConfChangeTransitionAuto",
      changes: [{ type: "ConfChangeRemoveNode", nodeId: id }],
    });
    const left = [1, 2, 3].filter((member) => member !== id);
    const next = await group.leader(left);
    expect(next.driver.status().voters).toEqual(left);
    await expect(driver.propose(bytes("no"))).rejects.toMatchObject({ code: "not-leader" });
  });
});
