import { describe, expect, it } from "vitest";
import { Group, START } from "./group.fixture.ts";
import { WAITING_READS_MAX } from "./heartbeats.ts";

describe("a read", () => {
  it("is confirmed at the commit index, for the leader and for a follower", () => {
    const group = new Group({ voters: [1, 2, 3] });
    group.campaign(1).read("own");
    group.member(2).read("passed on");
    group.settle();
    expect(group.member(1).reads).toEqual([["own", START + 1]]);
    expect(group.member(2).reads).toEqual([["passed on", START + 1]]);
  });

  it("waits until the leader has committed an entry of its term", () => {
    const group = new Group({ voters: [1, 2, 3] });
    group.loses = ({ type }) => type === "MsgApp";
    const leader = group.campaign(1);
    leader.read("early");
    group.settle();
    expect(leader.reads).toEqual([]);

    group.heal();
    group.tick(1);
    expect(leader.reads).toEqual([["early", START + 1]]);
  });

  it("is not confirmed by a learner", () => {
    const group = new Group({ voters: [1, 2], learners: [3] });
    const leader = group.campaign(1);
    group.isolate(2);
    leader.read("a");
    group.settle();
    expect(leader.reads).toEqual([]);
  });

  it("is not confirmed by a late answer for an earlier read of the same name", () => {
    const group = new Group({ voters: [1, 2, 3] });
    const leader = group.campaign(1);
    leader.read("a");
    group.settle();
    const late = group.sent("MsgHeartbeatResp");
    group.isolate(1);
    leader.read("a");
    for (const answer of late) leader.core.receive(answer);
    group.settle();
    expect(leader.reads).toHaveLength(1);

    group.heal();
    group.tick(1);
    expect(leader.reads).toHaveLength(2);
  });

  it("is dropped when too many wait", () => {
    const group = new Group({ voters: [1, 2] });
    const leader = group.campaign(1);
    for (let count = 0; count <= WAITING_READS_MAX; count++) leader.read("a");
    group.settle();
    expect(leader.reads).toHaveLength(WAITING_READS_MAX);
  });
});
