import { describe, expect, it } from "vitest";
import { Group, START } from "./group.fixture.ts";
import { message } from "./message.ts";

describe("replication", () => {
  it("goes on while earlier entries are still being stored and applied", () => {
    const group = new Group({ voters: [1, 2, 3] });
    const leader = group.campaign(1);
    const members = [1, 2, 3].map((id) => group.member(id));
    for (const member of members) member.diskWorks = member.applies = false;
    for (const command of ["a", "b", "c"]) {
      leader.propose(command);
      group.settle();
      expect(group.sent("MsgApp").map(({ entries }) => entries.length)).toEqual([1, 1]);
    }

    for (const done of [1, 2, 3]) {
      for (const member of members) member.finishWrite();
      group.settle();
      expect(group.all("commit")).toEqual(members.map(() => START + 1 + done));
    }
    expect(leader.commands).toEqual([]);

    for (const member of members) member.applies = true;
    group.settle();
    for (const { commands } of members) expect(commands).toEqual(["a", "b", "c"]);
  });

  it("repairs logs that are short, long or of other terms, with two rejections at most", () => {
    const log = [2, 2, 5, 5, 5, 7, 7, 8];
    const logs = {
      1: log,
      2: log.slice(0, -1),
      3: [2],
      4: [...log, 8, 8],
      5: [2, 2, 5, 5, 5, 7, 7, 7, 7, 7, 7],
      6: [2, 2, 5, 5, 5, 5, 5],
      7: [2, 3, 3, 3, 4, 4, 4, 4, 4, 4],
    };
    const group = new Group({ voters: [1, 2, 3, 4, 5, 6, 7], logs });
    group.campaign(1);
    for (const from of [2, 3, 4, 5, 6, 7]) {
      expect(group.member(from).terms).toEqual([...log, 9]);
      expect(group.sent("MsgAppResp", { from }).filter(({ reject }) => reject).length).toBeLessThanOrEqual(2);
    }
  });

  it("commits an entry of an earlier term only with one of the leader's own", () => {
    const group = new Group({ voters: [1, 2, 3], logs: { 1: [2] }, messageBytesMax: 1 });
    // Member 2 gets the old entry, and nothing after it.
    group.loses = ({ type, to }) => to === 3 || (type === "MsgApp" && group.member(2).terms.length > 0);
    const leader = group.campaign(1);
    expect(leader.core.matches().get(2)).toBe(START + 1);
    expect(leader.status.commit).toBe(START);

    group.heal();
    group.tick(1);
    expect(leader.status.commit).toBe(START + 2);
  });

  it("keeps the entries that follow a repeated message", () => {
    const group = new Group({ voters: [1, 2] });
    const leader = group.campaign(1);
    group.loses = ({ to }) => to === 1;
    leader.propose("a");
    leader.propose("b");
    group.settle();
    group.member(2).core.receive(group.sent("MsgApp")[0]!);
    group.settle();
    expect(group.member(2).disk.lastIndex()).toBe(START + 3);
  });

  it("commits on a follower only as far as the message reaches", () => {
    const { core } = new Group({ voters: [1, 2], logs: { 1: [1, 1] } }).member(1);
    core.receive(
      message({ type: "MsgApp", from: 2, to: 1, term: 2, index: START + 1, logTerm: 1, commit: START + 2 }),
    );
    expect(core.status().commit).toBe(START + 1);
  });

  it("pauses for a member whose window is full, and finds the gap after a heartbeat", () => {
    const group = new Group({ voters: [1, 2, 3], inflightMessagesMax: 2 });
    const leader = group.campaign(1);
    group.isolate(3);
    for (const command of ["a", "b", "c", "d"]) leader.propose(command);
    group.settle();
    expect(group.sent("MsgApp", { to: 3 })).toHaveLength(2);
    expect(group.member(2).commands).toHaveLength(4);

    group.heal();
    group.tick(1);
    expect(group.sent("MsgApp", { to: 3 })[0]).toMatchObject({ index: START + 3, entries: [] });
    expect(group.member(3).commands).toEqual(["a", "b", "c", "d"]);
  });

  it("streams again after a heartbeat if a lost message has cost the member nothing", () => {
    const group = new Group({ voters: [1, 2] });
    const leader = group.campaign(1);
    const offersOfTwoProposals = (): number => {
      group.isolate(2);
      leader.propose("a");
      leader.propose("b");
      group.settle();
      return group.sent("MsgApp").length;
    };
    leader.core.messageLost(2);
    group.tick(1);
    expect(offersOfTwoProposals()).toBe(2);

    leader.core.messageLost(2);
    expect(offersOfTwoProposals()).toBe(1);
  });

  it("refuses proposals beyond the limit until some are applied", () => {
    const group = new Group({ voters: [1, 2], uncommittedBytesMax: 4 });
    const leader = group.campaign(1);
    expect([leader.propose("too long"), leader.propose("a"), leader.propose("")]).toEqual([
      null,
      "backlog",
      null,
    ]);
    group.settle();
    expect([leader.propose("a"), group.member(2).propose("a")]).toEqual([null, "not leader"]);
  });
});

describe("a member that needs deleted entries", () => {
  function groupWithLaggingMember(): Group {
    const group = new Group({ voters: [1, 2, 3] });
    group.isolate(3);
    group.campaign(1).compact();
    group.heal();
    return group;
  }

  it("gets a snapshot once it answers, and is streamed to as soon as it acknowledges that", () => {
    const group = groupWithLaggingMember();
    const leader = group.member(1);
    group.tick(1);
    expect(group.sent("MsgSnap")).toHaveLength(1);
    expect(leader.core.matches().get(3)).toBe(START + 1);

    group.isolate(3);
    leader.propose("a");
    leader.propose("b");
    group.settle();
    expect(group.sent("MsgApp", { to: 3 }).flatMap(({ entries }) => entries)).toHaveLength(2);
  });

  it("gets another snapshot only after the first is reported as lost", () => {
    const group = groupWithLaggingMember();
    group.loses = ({ type }) => type === "MsgSnap";
    group.tick(1);
    group.heal();
    group.tick(1);
    expect(group.sent("MsgSnap")).toEqual([]);

    group.member(1).core.snapshotEnded(3, false);
    group.tick(1);
    expect(group.member(3).applied.index).toBe(START + 1);
  });
});
