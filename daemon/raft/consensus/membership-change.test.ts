import { describe, expect, it } from "vitest";
import { LEAVE_JOINT } from "./change-entry.ts";
import type { Change, ChangeStep } from "./change-entry.ts";
import { EMPTY_BYTES } from "./entry.ts";
import { Group, START } from "./group.fixture.ts";
import type { TestMember } from "./group.fixture.ts";
import { EMPTY_CONF_STATE, NOBODY } from "./membership.ts";

const EXPLICIT = "ConfChangeTransitionJointExplicit";

const STEP_TYPES: Readonly<Record<string, ChangeStep["type"]>> = {
  voter: "ConfChangeAddNode",
  learner: "ConfChangeAddLearnerNode",
  remove: "ConfChangeRemoveNode",
};

/** Steps such as "voter 2", "learner 3" and "remove 1". */
function change(
  steps: readonly string[],
  transition: Change["transition"] = "ConfChangeTransitionAuto",
): Change {
  const changes = steps.map((step): ChangeStep => {
    const [verb, id] = step.split(" ");
    return { type: STEP_TYPES[verb!]!, nodeId: Number(id) };
  });
  return { transition, changes, context: EMPTY_BYTES };
}

/** Gives the members that have just been added a snapshot that names them. */
function catchUp(group: Group, leader: TestMember): void {
  leader.compact();
  group.heal();
  group.tick(leader.status.leader);
}

function changesInLog({ disk }: TestMember): number {
  return disk.stored.filter(({ type }) => type !== "EntryNormal").length;
}

describe("a change of membership", () => {
  it("adds one voter without a joint membership, and the leader catches it up", () => {
    const group = new Group({ voters: [1], joining: [2] });
    const leader = group.campaign(1);
    group.isolate(2);
    leader.core.proposeChange(change(["voter 2"]));
    group.settle();
    expect(changesInLog(leader)).toBe(1);

    catchUp(group, leader);
    expect(group.member(2).membership).toEqual({ ...EMPTY_CONF_STATE, voters: [1, 2] });
  });

  it("adds two voters through a joint membership, which is left once one of them holds the log", () => {
    const group = new Group({ voters: [1], joining: [2, 3] });
    const leader = group.campaign(1);
    group.isolate(2, 3);
    leader.core.proposeChange(change(["voter 2", "voter 3"]));
    group.settle();
    expect(leader.membership).toMatchObject({ voters: [1, 2, 3], votersOutgoing: [1], autoLeave: true });

    leader.compact();
    group.isolate(3);
    group.tick(1);
    expect(leader.membership).toEqual({ ...EMPTY_CONF_STATE, voters: [1, 2, 3] });

    catchUp(group, leader);
    expect(group.member(3).membership).toEqual(leader.membership);
  });

  it("is left only once, however many commands are applied meanwhile", () => {
    const group = new Group({ voters: [1, 2, 3], applyingBytesMax: 1 });
    const leader = group.campaign(1);
    leader.core.proposeChange(change(["remove 2", "remove 3"]));
    leader.propose("a", "b");
    group.settle();
    expect(leader.membership).toEqual({ ...EMPTY_CONF_STATE, voters: [1] });
    expect(leader.disk.lastIndex()).toBe(START + 5);
    expect([...leader.core.matches().keys()]).toEqual([1]);
  });

  it("is left by the next leader if its own is lost", () => {
    const group = new Group({ voters: [1, 2, 3], learners: [4] });
    const leader = group.campaign(1);
    leader.applies = false;
    leader.core.proposeChange(change(["voter 4", "remove 1"]));
    group.settle();
    expect(group.member(2).membership.votersOutgoing).toEqual([1, 2, 3]);

    group.isolate(1);
    group.member(3).core.forgetLeader();
    expect(group.campaign(2).membership).toEqual({ ...EMPTY_CONF_STATE, voters: [2, 3, 4] });
  });

  it("stays joint if it is explicit, and allows nothing but leaving, once", () => {
    const group = new Group({ voters: [1], learners: [2] });
    const leader = group.campaign(1);
    const enters = (proposed: Change): string | undefined => {
      leader.core.proposeChange(proposed);
      group.settle();
      return leader.disk.stored.at(-1)?.type;
    };
    expect(enters(change(["voter 2"], EXPLICIT))).toBe("EntryConfChangeV2");
    expect(enters(change(["voter 3"]))).toBe("EntryNormal");
    expect(leader.membership).toEqual({ ...EMPTY_CONF_STATE, voters: [1, 2], votersOutgoing: [1] });

    expect([enters(LEAVE_JOINT), enters(LEAVE_JOINT)]).toEqual(["EntryConfChangeV2", "EntryNormal"]);
    expect(group.member(2).membership).toEqual({ ...EMPTY_CONF_STATE, voters: [1, 2] });
  });

  it("needs a majority of both halves while it is joint", () => {
    const group = new Group({ voters: [1, 2], learners: [3] });
    const leader = group.campaign(1);
    leader.core.proposeChange(change(["remove 2", "voter 3"], EXPLICIT));
    group.settle();
    for (const absent of [2, 3]) {
      const { commit } = leader.status;
      group.isolate(absent);
      leader.propose("a");
      group.settle();
      expect(leader.status.commit).toBe(commit);
      group.heal();
      group.tick(1);
    }
    expect(leader.commands).toEqual(["a", "a"]);
  });

  it("is left out while an earlier one is not applied", () => {
    const group = new Group({ voters: [1] });
    const leader = group.campaign(1);
    leader.core.proposeChange(change(["learner 2"]));
    leader.core.proposeChange(change(["learner 3"]));
    group.settle();
    expect(leader.membership.learners).toEqual([2]);
    expect(leader.lines).toContain(
      "a change of membership is left out: an earlier one may not be applied yet",
    );
  });

  it("is left out by a new leader that has not applied the entries before its own", () => {
    const group = new Group({ voters: [1], logs: { 1: [1] } });
    group.member(1).applies = false;
    const leader = group.campaign(1);
    leader.core.proposeChange(change(["learner 2"]));
    group.settle();
    expect(changesInLog(leader)).toBe(0);
  });

  it("holds back the campaign of a member that has not applied it", () => {
    const group = new Group({ voters: [1, 2, 3] });
    const leader = group.campaign(1);
    const follower = group.member(2);
    follower.applies = false;
    leader.core.proposeChange(change(["learner 4"]));
    group.settle();
    expect(group.campaign(2).status.role).toBe("follower");

    follower.applies = true;
    group.settle();
    expect(group.campaign(2).status.role).toBe("pre-candidate");
  });

  it("ends the lead of a leader that it removes, which commits nothing more", () => {
    const group = new Group({ voters: [1, 2, 3] });
    const leader = group.campaign(1);
    leader.applies = false;
    leader.core.proposeChange(change(["remove 1"]));
    group.settle();
    leader.propose("late");
    leader.applies = true;
    group.settle();
    expect(leader.status).toMatchObject({ role: "follower", leader: NOBODY, commit: START + 2 });
    expect(leader.propose("later")).toBe("not leader");

    group.member(3).core.forgetLeader();
    expect(group.campaign(2).commands).toEqual(["late"]);
  });

  it("replaces the leader, which hands the lead to the new voter while it is joint", () => {
    const group = new Group({ voters: [1, 2, 3], joining: [4] });
    const leader = group.campaign(1);
    group.isolate(4);
    leader.core.proposeChange(change(["remove 1", "voter 4"], EXPLICIT));
    group.settle();
    catchUp(group, leader);
    leader.core.transferLead(4);
    group.settle();
    expect(group.all("leader")).toEqual([4, 4, 4, 4]);

    group.member(4).core.proposeChange(LEAVE_JOINT);
    group.settle();
    expect(leader.membership).toEqual({ ...EMPTY_CONF_STATE, voters: [2, 3, 4] });
    expect(group.campaign(1).status.role).toBe("follower");
  });
});
