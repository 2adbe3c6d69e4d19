import { afterEach, beforeEach, expect, it } from "vitest";
import type { DriverOptions } from "./driver-options.ts";
import { proposeSurely, TestGroup } from "./testing/driver.fixture.ts";
import type { TestMember } from "./testing/driver.fixture.ts";

/** Ten minutes: a member that waits for an election timeout exceeds the test's time limit. */
const NO_TIMEOUT = { tickMs: 10, electionTicks: 60_000, heartbeatTicks: 2 };

let group: TestGroup;

beforeEach(() => {
  group = new TestGroup();
});

afterEach(async () => {
  for (const { fatal } of group.members) expect(fatal).toEqual([]);
  await group.close();
});

/** The members other than the given leader. */
async function startWithLeader(
  ids: readonly number[],
  joinOptions: Partial<DriverOptions> = {},
): Promise<{ old: TestMember; others: TestMember[] }> {
  // A group of one elects its leader without a timeout; the others join it.
  const [firstVoter = 1, ...joining] = ids;
  const old = await group.start(firstVoter, [firstVoter], { timing: NO_TIMEOUT });
  for (const id of joining) await group.start(id, null, { timing: NO_TIMEOUT, ...joinOptions });
  await group.leader();
  await old.driver.proposeConfChange({
    transition: "ConfChangeTransitionAuto",
    changes: joining.map((nodeId) => ({ type: "ConfChangeAddNode", nodeId })),
  });
  await proposeSurely(group, "before");
  await group.converge();
  return { old, others: group.members.filter(({ id }) => id !== old.id) };
}

it.each([[[1, 2, 3]], [[1, 2, 3, 4, 5]]])("the others of %j elect a leader without waiting", async (ids) => {
  const { old, others } = await startWithLeader(ids);
  const { term } = old.driver.status();
  await group.crash(old.id);
  const next = await group.leader();
  expect(next.driver.status().term).toBeGreaterThan(term);
  await proposeSurely(group, "after");
  await group.converge();
  for (const { applied } of others) expect(applied.map(textOf)).toEqual(["before", "after"]);
});

it("an election is not begun again while its votes are being stored", async () => {
  let syncMs = 0;
  const { old } = await startWithLeader([1, 2, 3], {
    openLog: async (folder, options) => {
      const log = await group.clock.openLog(folder, options);
      const append = log.append.bind(log);
      log.append = async (batch) => {
        if (syncMs > 0 && (batch.hardState?.term ?? 0) > term) await group.clock.sleep(syncMs);
        await append(batch);
      };
      return log;
    },
  });
  const { term } = old.driver.status();
  // Longer than two gaps between the hint's tries.
  syncMs = 400;
  await group.crash(old.id);
  const next = await group.leader();
  expect(next.driver.status().term).toBe(term + 1);
});

it("a voter whose log is behind loses to one with all entries, even if it asks first", async () => {
  const { old, others } = await startWithLeader([1, 2, 3]);
  const [behind, ahead] = others.toSorted((a, b) => a.id - b.id);
  group.network.setRule(({ to, type }) => (to === behind!.id && type === "MsgApp" ? "drop" : { delayMs: 0 }));
  await old.driver.propose(Buffer.from("newest"));
  await group.crash(old.id);
  group.network.heal();
  expect((await group.leader()).id).toBe(ahead!.id);
  await proposeSurely(group, "after");
  await group.converge();
  expect(behind!.applied.map(textOf)).toEqual(["before", "newest", "after"]);
});

it("a false hint of one follower changes no leader, and the next message of the leader ends it", async () => {
  const { old, others } = await startWithLeader([1, 2, 3]);
  const { term } = old.driver.status();
  const [wrong] = others;
  const asked: string[] = [];
  group.network.setRule(({ from, type }) => {
    if (type === "MsgPreVote" || type === "MsgVote") asked.push(`${type} of ${from}`);
    // The leader's messages are dropped until the follower has asked.
    return asked.length === 0 && (type === "MsgHeartbeat" || type === "MsgApp") ? "drop" : { delayMs: 0 };
  });
  group.network.reportGone(wrong!.id, old.id);
  await proposeSurely(group, "after");
  await group.converge();
  expect(asked).toContain(`MsgPreVote of ${wrong!.id}`);
  expect(asked.filter((line) => line.startsWith("MsgVote"))).toEqual([]);
  for (const { driver } of group.members) expect(driver.status()).toMatchObject({ term, leader: old.id });
});

function textOf(line: string): string {
  return line.slice(line.indexOf(":") + 1);
}
