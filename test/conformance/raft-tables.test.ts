// Needs: shared data
/** The quorum and confchange scripts of etcd-io/raft, compared by result. */
import { readdirSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { describe, expect, it } from "vitest";
import { LEAVE_JOINT } from "../../daemon/raft/consensus/change-entry.ts";
import type { ChangeStep } from "../../daemon/raft/consensus/change-entry.ts";
import { changeMembership } from "../../daemon/raft/consensus/membership-change.ts";
import type { ChangeOutcome } from "../../daemon/raft/consensus/membership-change.ts";
import { EMPTY_CONF_STATE, isJoint } from "../../daemon/raft/consensus/membership.ts";
import type { ConfState } from "../../daemon/raft/consensus/membership.ts";
import { countVotes, reachedByQuorum } from "../../daemon/raft/consensus/quorum.ts";
import { sharedData } from "../machine.ts";
import { parseScript } from "./datadriven.ts";
import type { Stanza } from "./datadriven.ts";

const VOTE_RESULTS = { won: "VoteWon", lost: "VoteLost", open: "VotePending" };

const STEP_TYPES: Readonly<Record<string, ChangeStep["type"]>> = {
  v: "ConfChangeAddNode",
  l: "ConfChangeAddLearnerNode",
  r: "ConfChangeRemoveNode",
  u: "ConfChangeUpdateNode",
};

describe("quorums", () => {
  it.each(scripts("quorum", 4))("come out as in %s", (_name, stanzas) => {
    for (const stanza of stanzas) {
      const voters = values(stanza, "cfg").map(Number);
      const votersOutgoing = values(stanza, "cfgj")
        .filter((id) => id !== "zero")
        .map(Number);
      const halves = { voters, votersOutgoing };
      // The values belong to the voters in the order in which they are first named. "_" stands for none.
      const ids = [...new Set([...voters, ...votersOutgoing])];
      const given = [...values(stanza, "idx"), ...values(stanza, "votes")];
      const known = given.flatMap((value, nth) => (value === "_" ? [] : [[ids[nth]!, value] as const]));
      const result = stanza.expected.trim().split("\n").at(-1)!;
      if (stanza.command === "vote") {
        const answers = new Map(known.map(([id, vote]) => [id, vote === "y"]));
        expect(VOTE_RESULTS[countVotes(halves, answers)], stanza.text).toBe(result);
      } else {
        const matches = new Map(known);
        const reached = reachedByQuorum(halves, (id) => Number(matches.get(id) ?? 0));
        expect(reached, stanza.text).toBe(result.endsWith("∞") ? Infinity : Number(result));
      }
    }
  });
});

describe("changes of membership", () => {
  it.each(scripts("confchange", 9))("come out as in %s", (_name, stanzas) => {
    let membership = EMPTY_CONF_STATE;
    for (const stanza of stanzas) {
      const where = `${stanza.text} ${stanza.input}`;
      if (stanza.expected.startsWith("more than one voter")) {
        // Our core has no way to ask for this: it takes such steps through a joint membership.
        const outcome = changeMembership(membership, { ...LEAVE_JOINT, changes: steps(stanza) });
        expect(outcome.ok && isJoint(outcome.membership), where).toBe(true);
        continue;
      }
      const outcome = run(membership, stanza);
      expect(outcome.ok ? outcome.membership : null, where).toEqual(expectedMembership(stanza));
      if (outcome.ok) membership = outcome.membership;
    }
  });
});

function scripts(subject: string, count: number): (readonly [string, readonly Stanza[]])[] {
  const folder = join(sharedData, "etcd-raft", subject, "testdata");
  const names = readdirSync(folder);
  if (names.length !== count) throw new Error(`${folder} should have ${count} scripts`);
  return names.map((name) => [name, parseScript(readFileSync(join(folder, name), "utf8"))]);
}

function values({ args }: Stanza, key: string): readonly string[] {
  return args.get(key) ?? [];
}

function steps({ input }: Stanza): readonly ChangeStep[] {
  const words = input.match(/\S+/g) ?? [];
  return words.map((word) => ({ type: STEP_TYPES[word.charAt(0)]!, nodeId: Number(word.slice(1)) }));
}

function run(before: ConfState, stanza: Stanza): ChangeOutcome {
  if (stanza.command === "leave-joint") return changeMembership(before, LEAVE_JOINT);
  if (stanza.command === "enter-joint") {
    const leavesByItself = values(stanza, "autoleave").includes("true");
    const transition = leavesByItself
      ? "ConfChangeTransitionJointImplicit"
      : "ConfChangeTransitionJointExplicit";
    return changeMembership(before, { ...LEAVE_JOINT, transition, changes: steps(stanza) });
  }
  // Outside a joint membership, each of our changes has one step.
  let outcome: ChangeOutcome = { ok: true, membership: before, removed: [] };
  for (const step of steps(stanza)) {
    if (outcome.ok) outcome = changeMembership(outcome.membership, { ...LEAVE_JOINT, changes: [step] });
  }
  return outcome;
}

/** Null if the script expects a refusal. */
function expectedMembership({ expected }: Stanza): ConfState | null {
  const [line = ""] = expected.split("\n");
  if (!line.startsWith("voters=")) return null;
  const listAfter = (label: string): readonly number[] => {
    const list = line.split(`${label}(`)[1]?.split(")")[0];
    return list === undefined ? [] : list.split(" ").map(Number);
  };
  return {
    voters: listAfter("voters="),
    votersOutgoing: listAfter("&&"),
    learners: listAfter("learners="),
    learnersNext: listAfter("learners_next="),
    autoLeave: line.includes("autoleave"),
  };
}
