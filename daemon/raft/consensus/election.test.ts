import { describe, expect, it } from "vitest";
import { ELECTION_TICKS, Group, START } from "./group.fixture.ts";
import { NOBODY } from "./membership.ts";
import { message } from "./message.ts";

describe("an election", () => {
  it("makes a lone voter the leader without any message", () => {
    const group = new Group({ voters: [1] });
    expect(group.campaign(1).status).toEqual({
      role: "leader",
      leader: 1,
      term: 2,
      vote: 1,
      commit: START + 1,
    });
    expect(group.sent("MsgPreVote")).toEqual([]);
  });

  it("goes through pre-votes and votes, and ends with an empty entry that all commit", () => {
    const group = new Group({ voters: [1, 2, 3], learners: [4] });
    group.campaign(1);
    expect(group.sent("MsgPreVote").map(({ to }) => to)).toEqual([2, 3]);
    expect(group.sent("MsgVote").map(({ to }) => to)).toEqual([2, 3]);
    expect(group.all("leader")).toEqual([1, 1, 1, 1]);
    expect(group.all("commit")).toEqual([START + 1, START + 1, START + 1, START + 1]);
  });

  it.each([
    [0, ELECTION_TICKS],
    [0.999, 2 * ELECTION_TICKS - 1],
  ])("begins by the random number %d after %d ticks", (random, ticks) => {
    const { core } = new Group({ voters: [1, 2] }).member(1);
    core.tick(random);
    for (let done = 1; done < ticks - 1; done++) core.tick(0.5);
    expect(core.status().role).toBe("follower");
    core.tick(0.5);
    expect(core.status().role).toBe("pre-candidate");
  });

  it("is never begun by a learner", () => {
    const group = new Group({ voters: [1], learners: [2] });
    group.tick(2, 2 * ELECTION_TICKS);
    expect(group.campaign(2).status.role).toBe("follower");
  });

  it("changes no term while the candidate's log is behind, and is won by one with the whole log", () => {
    const group = new Group({ voters: [1, 2, 3], logs: { 1: [1], 2: [1] } });
    group.campaign(3);
    expect(group.sent("MsgPreVoteResp")).toMatchObject([{ reject: true }, { reject: true }]);
    expect(group.all("term")).toEqual([1, 1, 1]);
    expect(group.member(3).status.role).toBe("follower");

    group.campaign(2);
    expect(group.all("leader")).toEqual([2, 2, 2]);
  });

  it("prefers a later last term to a longer log", () => {
    const group = new Group({ voters: [1, 2], logs: { 1: [2, 2, 2], 2: [3] } });
    group.campaign(1);
    expect(group.campaign(1).status.role).toBe("follower");
    expect(group.campaign(2).status.role).toBe("leader");
  });

  it("is won by the only member with the whole log, though its term is behind", () => {
    const group = new Group({ voters: [1, 2], logs: { 1: [1] } });
    const other = group.member(2);
    other.disk.hardState = { ...other.disk.hardState, term: 5 };
    other.restart();
    expect(group.campaign(1).status).toMatchObject({ role: "follower", term: 5 });
    expect(group.campaign(1).status).toMatchObject({ role: "leader", term: 6 });
  });

  it("gets one vote of a member in a term, also across a restart", () => {
    const group = new Group({ voters: [1, 2, 3] });
    const voter = group.member(3);
    const isRejected = (from: number): boolean | undefined => {
      voter.core.receive(message({ type: "MsgVote", from, to: 3, term: 2, index: START, logTerm: 1 }));
      group.settle();
      return group.sent("MsgVoteResp")[0]?.reject;
    };
    expect(isRejected(1)).toBe(false);
    voter.restart();
    expect([isRejected(2), isRejected(1)]).toEqual([true, false]);
  });

  it("gets no answer from members that hear their leader", () => {
    const group = new Group({ voters: [1, 2, 3] });
    group.campaign(1);
    group.campaign(2);
    expect(group.sent("MsgPreVoteResp")).toEqual([]);
    expect(group.member(3).lines).toContain("node-2 wants an election, but node-1 still leads");

    group.tick(1);
    expect(group.all("leader")).toEqual([1, 1, 1]);
    expect(group.all("term")).toEqual([2, 2, 2]);
  });
});

describe("a leader that hears no quorum", () => {
  it("resigns after a whole period, and then votes for another", () => {
    const group = new Group({ voters: [1, 2, 3] });
    const leader = group.campaign(1);
    group.isolate(1);
    group.tick(1, 2 * ELECTION_TICKS - 1);
    expect(leader.status.role).toBe("leader");
    group.tick(1);
    expect(leader.status).toMatchObject({ role: "follower", leader: NOBODY, term: 2 });

    group.heal();
    group.campaign(2);
    expect(group.sent("MsgVoteResp")).toMatchObject([{ from: 1, reject: false }]);
    expect(group.all("leader")).toEqual([2, 2, 2]);
  });

  it("is deposed by the answer to its heartbeat if the others have moved on", () => {
    const group = new Group({ voters: [1, 2, 3] });
    const leader = group.campaign(1);
    group.isolate(1);
    group.member(3).core.forgetLeader();
    group.campaign(2);
    group.heal();
    group.tick(1);
    expect(leader.status).toMatchObject({ role: "follower", term: 3 });
  });
});

describe("forgetting the leader", () => {
  it("affects followers and learners until the next heartbeat, and keeps the term", () => {
    const group = new Group({ voters: [1, 2, 3], learners: [4] });
    group.campaign(1);
    for (const id of [1, 2, 2, 4]) group.member(id).core.forgetLeader();
    expect(group.all("leader")).toEqual([1, NOBODY, 1, NOBODY]);
    expect(group.all("term")).toEqual([2, 2, 2, 2]);

    group.tick(1);
    expect(group.all("leader")).toEqual([1, 1, 1, 1]);
  });

  it("does not end a campaign", () => {
    const group = new Group({ voters: [1, 2, 3] });
    const { core } = group.member(1);
    core.campaign();
    core.forgetLeader();
    group.settle();
    expect(core.status().role).toBe("leader");
  });

  it("leaves the election timer running", () => {
    const group = new Group({ voters: [1, 2, 3] });
    group.campaign(1);
    const follower = group.member(2);
    follower.tick(2 * ELECTION_TICKS - 2);
    follower.core.forgetLeader();
    expect(follower.status.role).toBe("follower");
    follower.tick(1);
    expect(follower.status.role).toBe("pre-candidate");
  });
});

describe("a transfer of the lead", () => {
  it("brings the heir up to date, and needs no pre-votes and no timeout", () => {
    const group = new Group({ voters: [1, 2, 3] });
    const leader = group.campaign(1);
    group.isolate(3);
    leader.propose("a");
    group.settle();
    group.heal();
    leader.core.transferLead(3);
    group.settle();
    expect(group.sent("MsgPreVote")).toEqual([]);
    expect(group.all("leader")).toEqual([3, 3, 3]);
    expect(group.member(3).commands).toEqual(["a"]);
  });

  it("blocks proposals for one period at most", () => {
    const group = new Group({ voters: [1, 2, 3] });
    const leader = group.campaign(1);
    group.isolate(3);
    leader.core.transferLead(3);
    group.tick(1, ELECTION_TICKS - 1);
    expect(leader.propose("a")).toBe("transfer");
    group.tick(1);
    expect(leader.propose("a")).toBeNull();
  });
});
