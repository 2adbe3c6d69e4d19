import { expect, it } from "vitest";
import { nodeId } from "../../model/ids.ts";
import type { VoteWish } from "../../model/node/node.ts";
import type { Members } from "./members.ts";
import { TestMembers } from "./voters.fixture.ts";
import type { TestNode } from "./voters.fixture.ts";
import { whyNotWished } from "./wish.ts";

const ready: TestNode = {};
const lately: TestNode = { state: "lost lately" };
const preferred: TestNode = { vote: "preferred" };
const three = { voters: [1, 2, 3] };

const cases: readonly {
  readonly what: string;
  readonly nodes: readonly TestNode[];
  readonly members?: Partial<Members>;
  readonly node: string;
  readonly wish: VoteWish;
  readonly refusal: string | null;
}[] = [
  {
    what: "demoting a voter that another node can replace",
    nodes: [ready, ready, ready, ready],
    members: three,
    node: "n3",
    wish: "barred",
    refusal: null,
  },
  {
    what: "demoting one of three voters while another does not answer",
    nodes: [ready, lately, ready],
    members: three,
    node: "n3",
    wish: "barred",
    refusal:
      "cannot demote n3: only 2 voters (n1, n2) would remain, of which 1 answers, but a quorum needs 2. " +
      "Start n2 first, or join another node",
  },
  {
    what: "demoting one of three voters",
    nodes: [ready, ready, ready],
    members: three,
    node: "n3",
    wish: "barred",
    refusal:
      "cannot demote n3: only 2 voters (n1, n2) would remain, and the mesh needs 3 to tolerate a voter failure. Join another node first",
  },
  {
    what: "demoting the only voter",
    nodes: [ready],
    node: "n1",
    wish: "barred",
    refusal: "cannot demote n1: it is the only voter, and no other node can vote. Join another node first",
  },
  {
    what: "demoting one of five voters when two others do not answer",
    nodes: [ready, ready, ready, { ...ready, answers: false }, { ...ready, answers: false }, { spot: true }],
    members: { voters: [1, 2, 3, 4, 5] },
    node: "n3",
    wish: "barred",
    refusal: null,
  },
  {
    what: "promoting a client",
    nodes: [ready, ready, ready, ready],
    members: three,
    node: "n4",
    wish: "preferred",
    refusal: null,
  },
  {
    what: "promoting a lost node",
    nodes: [ready, ready, ready, lately],
    members: three,
    node: "n4",
    wish: "preferred",
    refusal: "n4 is lost (no renewal for 6.5 s): start its daemon first",
  },
  {
    what: "promoting more nodes than there are seats",
    nodes: [preferred, preferred, preferred, ready],
    members: three,
    node: "n4",
    wish: "preferred",
    refusal:
      "cannot promote n4: the mesh has 3 voters, and n1, n2, n3 are promoted already. Demote one of them first",
  },
  {
    what: "promoting a voter that does not answer",
    nodes: [ready, { answers: false }, { ...ready, vote: "preferred" }, ready],
    members: { voters: [1, 2, 3], learners: [4] },
    node: "n2",
    wish: "preferred",
    refusal: null,
  },
  {
    what: "promoting while the present voters have no majority",
    nodes: [ready, lately, lately, ready],
    members: three,
    node: "n4",
    wish: "preferred",
    refusal:
      "cannot change the voter status of n4 now: a quorum needs 2 of the voters (n1, n2, n3), but only n1 answers; start n2 or n3 first",
  },
  { what: "an unknown node", nodes: [ready], node: "n9", wish: "barred", refusal: null },
];

for (const { what, nodes, members = {}, node, wish, refusal } of cases) {
  it(`${what} is ${refusal === null ? "allowed" : "refused with numbers and a next step"}`, () => {
    const mesh = new TestMembers(nodes, members);
    expect(whyNotWished(mesh.atHand, nodeId(node), wish, mesh.now)).toBe(refusal);
  });
}
