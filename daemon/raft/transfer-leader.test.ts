import { afterEach, beforeEach, expect, it } from "vitest";
import { FAST_TIMING, proposeSurely, TestGroup } from "./testing/driver.fixture.ts";

let group: TestGroup;

beforeEach(() => {
  group = new TestGroup();
});

afterEach(async () => {
  for (const { fatal } of group.members) expect(fatal).toEqual([]);
  await group.close();
});

it("hands the lead to the voter with most of the log, and no member begins a pre-vote", async () => {
  await group.startAll([1, 2, 3]);
  const old = await group.leader();
  const [heir, behind] = group.members.filter(({ id }) => id !== old.id);
  await proposeSurely(group, "before");
  await group.converge();
  // One voter lacks the newest entry, so it must not be chosen.
  group.network.setRule(({ to, type }) => (to === behind!.id && type === "MsgApp" ? "drop" : { delayMs: 0 }));
  await old.driver.propose(Buffer.from("newest"));
  const preVotes: number[] = [];
  group.network.setRule(({ from, to, type }) => {
    if (type === "MsgPreVote") preVotes.push(from);
    return to === behind!.id && type === "MsgApp" ? "drop" : { delayMs: 0 };
  });
  await old.driver.transferLeader();
  expect(old.driver.status()).toMatchObject({ role: "follower", leader: heir!.id });
  expect(preVotes).toEqual([]);
  await group.stop(old.id);
  group.network.heal();
  await proposeSurely(group, "after");
  await group.converge();
  for (const { applied } of group.members) {
    expect(applied.map((line) => line.slice(line.indexOf(":") + 1))).toEqual(["before", "newest", "after"]);
  }
});

it("hands the lead to a voter that answers when the one with most of the log has just died", async () => {
  await group.startAll([1, 2, 3]);
  const old = await group.leader();
  const [ahead, behind] = group.members.filter(({ id }) => id !== old.id);
  await proposeSurely(group, "before");
  await group.converge();
  group.network.setRule(({ to, type }) => (to === behind!.id && type === "MsgApp" ? "drop" : { delayMs: 0 }));
  await old.driver.propose(Buffer.from("newest"));
  await group.crash(ahead!.id);
  group.network.heal();
  await old.driver.transferLeader();
  expect(old.driver.status()).toMatchObject({ role: "follower", leader: behind!.id });
});

it("does not wait if there is no other voter or it does not lead", async () => {
  await group.startAll([1]);
  const { driver } = await group.leader();
  await driver.transferLeader();
  expect(driver.status().role).toBe("leader");
});

it("gives up after an election timeout when no other voter answers", async () => {
  await group.startAll([1, 2, 3]);
  const old = await group.leader();
  group.network.partition([old.id]);
  const begun = group.clock.nowMs;
  await old.driver.transferLeader();
  const { electionTicks, tickMs } = FAST_TIMING;
  expect(group.clock.nowMs - begun).toBeGreaterThanOrEqual(electionTicks * tickMs);
  await group.stop(old.id);
});
