import { DEFAULT_POOL, nodeId, poolId, session, type NodeId } from "../../../model/ids.ts";
import { testFacts, type TestMachine } from "../cluster.fixture.ts";
import { GUEST, NODES, pickFrom, pickIfAny, type Draw, type Generators } from "./draw.fixture.ts";

export const NODE_GENERATORS = {
  admitNode: {
    weight: 5,
    make: ({ state, a, b }) => {
      const node = pickFrom([GUEST, ...state.cloud.machines.keys()], a);
      return {
        requestId: `admit-${node}-${b % 3}`,
        node,
        tokenId: "token",
        secretHash: "hash",
        ...(b % 2 === 0 && { numbered: true }),
      };
    },
  },
  registerNode: {
    weight: 12,
    make: ({ state, wrong, a, b }) => {
      const name = pickFrom([...NODES, GUEST], a);
      const setup = state.mesh?.pools?.[DEFAULT_POOL]?.setupTask?.version;
      const facts = testFacts(wrong ? "stranger" : name, machineOf(name, b));
      return { facts: setup === undefined ? facts : { ...facts, setup } };
    },
  },
  noteSilence: { make: (draw) => ({ ...someSession(draw), reason: draw.b % 3 === 0 ? null : "silent" }) },
  expireNode: { weight: 4, make: (draw) => ({ ...someSession(draw), reason: "silent" }) },
  noteWait: {
    weight: 4,
    make: (draw) => {
      const lost = draw.state.nodes.values().filter(({ state }) => state.kind === "lost");
      return { ...someSession(draw, pickIfAny(lost, draw.a)?.id), waitedMs: draw.b * 1_000 };
    },
  },
  confirmDead: { make: ({ requestId, by, ...draw }) => ({ requestId, by, node: someNode(draw) }) },
  removeNode: { weight: 6, make: ({ requestId, by }) => ({ requestId, by, node: GUEST }) },
  forgetNode: { weight: 6, make: () => ({ node: GUEST }) },
  setVote: {
    make: (draw) => ({
      requestId: `vote-${draw.d % 10}`,
      node: someNode(draw),
      vote: pickFrom(["automatic", "preferred", "barred"] as const, draw.b),
    }),
  },
  changeWitnesses: { make: ({ a, b }) => ({ generation: 1 + (a % 2), members: NODES.slice(b % 4) }) },
  retireWitnesses: {
    make: ({ state }) => ({
      generation: state.mesh?.witnesses.next?.generation ?? 0,
      reliedOnBy: [...state.nodes.values()].map((node) => node.session),
    }),
  },
  drainNodes: {
    weight: 4,
    make: ({ at, requestId, by, b, d, ...draw }) => {
      const deadline = d % 3 === 0 ? null : at + (d % 5) * 1_000;
      return { requestId, by, nodes: [someNode(draw), pickFrom(NODES, b)], reason: "", deadline };
    },
  },
  resumeNodes: { weight: 8, make: ({ requestId, a }) => ({ requestId, nodes: [pickFrom(NODES, a)] }) },
  clearNodes: {
    weight: 2,
    make: ({ requestId, by, ...draw }) => ({ requestId, by, nodes: [someNode(draw)], reason: "new" }),
  },
  moveNode: {
    make: ({ requestId, b, ...draw }) => ({
      requestId,
      node: someNode(draw),
      pool: b % 3 === 0 ? poolId("other") : DEFAULT_POOL,
    }),
  },
  reserveNodes: {
    weight: 4,
    make: ({ at, requestId, by, a, b, c, d }) => {
      const forWhom = pickFrom([["alice"], ["bob"], ["alice", "workspace:vision"], ["workspace:default"]], c);
      const from = at + (d % 4) * 3_000;
      const until = from + (b % 3 === 0 ? 5_000 : 7_200_000);
      return { requestId, by, nodes: [pickFrom(NODES, a)], forWhom, from, until, reason: "" };
    },
  },
  releaseNodes: { weight: 4, make: ({ requestId, a }) => ({ requestId, nodes: [pickFrom(NODES, a)] }) },
  turnReservation: {
    weight: 4,
    make: ({ state, a }) => ({ node: pickIfAny(state.reservedNodes(), 0)?.id ?? pickFrom(NODES, a) }),
  },
} satisfies Partial<Generators>;

export function machineOf(name: string, variant: number): TestMachine {
  return {
    gpus: variant % 11 === 10 ? 1 : 2,
    slots: 4,
    memoryGiB: 3,
    pool: name === "dev4" ? "other" : "default",
    ...(name === "dev2" ? { gpu: { name: "Tesla T4", memoryMiB: 15_360 } } : {}),
    ...(name === "dev3" && variant % 2 === 0 ? { mig: ["3g.40gb", "1g.10gb", "1g.10gb"] } : {}),
    labels: name === "dev2" ? ["disk=nvme", "rack=r1"] : [`rack=r${name === "dev1" ? 1 : 2}`],
    bootId: `boot-${variant % 13 === 12 ? variant : 0}`,
    sick: variant % 9 === 8 ? [variant % 2] : [],
  };
}

function someNode({ wrong, a }: Pick<Draw, "wrong" | "a">): NodeId {
  return wrong ? nodeId("stranger") : pickFrom(NODES, a);
}

function someSession({ state, wrong, a }: Draw, node = pickFrom([...NODES, GUEST], a)) {
  const current = state.nodes.get(node)?.session ?? session(0);
  return { node, session: wrong ? session(current - 1) : current };
}
