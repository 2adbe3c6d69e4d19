import { describe, expect, it } from "vitest";
import { EMPTY_BYTES } from "./entry.ts";
import { emptyEntry, Group, START } from "./group.fixture.ts";
import { EMPTY_CONF_STATE } from "./membership.ts";
import { message } from "./message.ts";

describe("a member with a slow disk", () => {
  it("grants a vote only when the vote is durable", () => {
    const group = new Group({ voters: [1, 2] });
    const voter = group.member(2);
    voter.diskWorks = false;
    voter.core.receive(message({ type: "MsgVote", from: 1, to: 2, term: 2, index: START, logTerm: 1 }));
    group.settle();
    expect(group.sent("MsgVoteResp")).toEqual([]);

    voter.diskWorks = true;
    group.settle();
    expect(group.sent("MsgVoteResp")).toMatchObject([{ reject: false }]);
    expect(voter.disk.hardState).toMatchObject({ term: 2, vote: 1 });
  });

  it("does not lead before its own vote is durable, though all others have voted for it", () => {
    const group = new Group({ voters: [1, 2, 3] });
    const candidate = group.member(1);
    candidate.diskWorks = false;
    group.campaign(1);
    expect(group.all("vote")).toEqual([1, 1, 1]);
    expect(candidate.status.role).toBe("candidate");

    candidate.diskWorks = true;
    group.settle();
    expect(candidate.status.role).toBe("leader");
  });

  it("does not count as leader for an entry that it has not stored", () => {
    const group = new Group({ voters: [1] });
    const leader = group.campaign(1);
    leader.diskWorks = false;
    leader.propose("a");
    group.settle();
    expect(leader.status.commit).toBe(START + 1);

    leader.diskWorks = true;
    group.settle();
    expect(leader.commands).toEqual(["a"]);
  });

  it("commits as leader by the disks of the others, and applies when it has stored the entry too", () => {
    const group = new Group({ voters: [1, 2, 3] });
    const leader = group.campaign(1);
    leader.diskWorks = false;
    leader.propose("a");
    group.settle();
    expect(leader.status.commit).toBe(START + 2);
    expect([leader.commands, group.member(2).commands]).toEqual([[], ["a"]]);

    leader.diskWorks = true;
    group.settle();
    expect(leader.commands).toEqual(["a"]);
  });

  it("does not trust the first write of an entry that was replaced and put back", () => {
    const group = new Group({ voters: [1, 2, 3] });
    group.isolate(1);
    const follower = group.member(1);
    follower.diskWorks = false;
    const offer = (from: number, term: number, entryTerm: number, commit: number): void => {
      const entries = [emptyEntry(START + 1, entryTerm)];
      follower.core.receive(
        message({ type: "MsgApp", from, to: 1, term, index: START, logTerm: 1, entries, commit }),
      );
      group.settle();
    };
    offer(2, 2, 2, START);
    offer(3, 3, 3, START);
    offer(2, 4, 2, START + 1);

    follower.finishWrite();
    follower.finishWrite();
    group.settle();
    expect(follower.terms).toEqual([3]);
    expect(follower.applied.index).toBe(START);

    follower.finishWrite();
    group.settle();
    expect(follower.applied).toMatchObject({ index: START + 1, term: 2 });
  });

  it("forgets in a crash all that it has not promised", () => {
    const group = new Group({ voters: [1, 2] });
    const leader = group.campaign(1);
    const follower = group.member(2);
    follower.diskWorks = false;
    leader.propose("a");
    group.settle();
    follower.restart();
    expect(leader.core.matches().get(2)).toBe(follower.disk.lastIndex());

    follower.diskWorks = true;
    group.tick(1);
    expect(follower.commands).toEqual(["a"]);
  });
});

describe("a message that no correct member sends", () => {
  it("is dropped if its term is 0", () => {
    const group = new Group({ voters: [1, 2, 3] });
    group.loses = ({ type }) => type === "MsgVote";
    const candidate = group.campaign(1);
    candidate.core.receive(message({ type: "MsgHeartbeat", from: 2, to: 1, term: 0 }));
    expect(candidate.status).toMatchObject({ role: "candidate", term: 2, vote: 1 });
    expect(candidate.core.hasEffects).toBe(false);
  });

  it("stops a follower if it commits beyond the log", () => {
    const { core } = new Group({ voters: [1, 2] }).member(1);
    const heartbeat = message({ type: "MsgHeartbeat", from: 2, to: 1, term: 1, commit: START + 1 });
    expect(() => core.receive(heartbeat)).toThrow("the disk has lost entries");
  });

  it("stops a follower if its snapshot has no voters", () => {
    const { core } = new Group({ voters: [1, 2] }).member(1);
    const metadata = { index: START + 5, term: 1, confState: { ...EMPTY_CONF_STATE, learners: [1, 2] } };
    const offer = message({
      type: "MsgSnap",
      from: 2,
      to: 1,
      term: 1,
      snapshot: { data: EMPTY_BYTES, metadata },
    });
    expect(() => core.receive(offer)).toThrow("contradicts itself");
  });
});
