import { expect, it } from "vitest";
import {
  decideSnapshot,
  decideLastSnapshots,
  type NodeObservation,
  type PolicyInput,
} from "./snapshot-policy.ts";

const quiet = {
  version: 1,
  quietMs: 5_000,
  savedBytes: 1,
  saveCount: 0,
  markedAt: 0,
  cutOffMs: 0,
  revision: 1,
  hasMaps: false,
  restored: "",
} as const;

function decide(nodes: Partial<NodeObservation>[], more: Partial<PolicyInput> = {}) {
  const all = nodes.map((node) => ({ ...quiet, ranks: "running" as const, ...node }));
  const input = { automatic: true, nodes: all, taken: [], pendingMs: 5_000, staleMs: 0, ...more };
  if (all.some(({ ranks }) => ranks === "running")) return decideSnapshot(input);
  const { atMark, atExit } = decideLastSnapshots(input);
  return atMark ?? atExit ?? { kind: "idle" };
}

it.each<[string, string, Partial<NodeObservation>[], Partial<PolicyInput>?]>([
  ["all nodes are quiet", "snapshot", [{}, {}]],
  ["one node still saves", "wait", [{}, { quietMs: 1_500 }]],
  ["saves follow each other closely", "snapshot", [{ quietMs: 1_500 }], { pendingMs: 11_000 }],
  ["a large save pauses", "wait", [{ savedBytes: 9e9 }], { pendingMs: 30_000 }],
  ["all ranks have exited", "snapshot", [{ quietMs: 0, ranks: "exited" }]],
  ["a rank died between saves", "snapshot", [{ ranks: "killed", cutOffMs: 1_000 }]],
  [
    "a job that goes by marks saves at SIGTERM without one",
    "snapshot",
    [{ ranks: "exited", onNotice: "written" }],
    { automatic: false },
  ],
  [
    "a gang has succeeded, and only one node's mark is new",
    "snapshot",
    [
      { markedAt: 2, ranks: "exited", ending: "succeeded" },
      { markedAt: 1, ranks: "exited", ending: "succeeded" },
    ],
    { marked: [0, 1].map(() => ({ ...quiet, ranks: "running", markedAt: 1 })) },
  ],
  ["only rank 0 marks", "snapshot", [{ markedAt: 1, quietMs: 0 }, {}]],
  ["each node should mark, and one has not", "wait", [{ markedAt: 1 }, {}], { automatic: false }],
  ["a job that goes by marks exits without one", "snapshot", [{ ranks: "exited" }], { automatic: false }],
])("%s: %s", (_, kind, nodes, more) => expect(decide(nodes, more).kind).toBe(kind));

const taken = [{ ...quiet, ranks: "running" }] as const;
it.each<[string, object, Partial<NodeObservation>, Partial<PolicyInput>]>([
  ["a directory is busy", { kind: "wait" }, { quietMs: 0 }, { staleMs: 50_000 }],
  ["it stays so", { at: ["forced"], isForced: true }, { quietMs: 0 }, { staleMs: 55_000 }],
  ["only logs have changed", { kind: "idle" }, { revision: 2 }, { staleMs: 30_000, taken }],
  ["they did so a while ago", { at: ["quiet"] }, { revision: 2 }, { staleMs: 40_000, taken }],
  [
    "a rank was killed in a save",
    { at: ["exit"], isForced: true },
    { ranks: "killed", quietMs: 0 },
    { staleMs: 0 },
  ],
  ["the machine has crashed", { kind: "idle" }, { ranks: "lost" }, { staleMs: 99_000 }],
])("%s: %j", (_, decision, node, more) => expect(decide([node], more)).toMatchObject(decision));

const MATCH = {
  matchedAt: 2,
  path: "state.json",
  isShort: false,
  followedAt: 0,
  isPassed: false,
  version: 1,
  quietMs: 3_000,
  quietMsNeeded: 3_000,
  warning: "",
};
const named = (more: Partial<typeof MATCH> = {}) => ({ named: { ...MATCH, ...more } });
const followed = (more: Partial<typeof MATCH> = {}) => named({ matchedAt: 1, followedAt: 2, ...more });
const OLD = named({ matchedAt: 1 });
it.each<[string, object, Partial<NodeObservation>[], Partial<PolicyInput>?]>([
  ["nothing has matched", { at: ["quiet"] }, [named({ matchedAt: 0 })]],
  ["one node has a match", { at: ["named", "named"] }, [named(), named({ matchedAt: 0 })]],
  ["the other still writes", { kind: "wait" }, [named(), named({ matchedAt: 0, quietMs: 0 })]],
  ["the other is a save behind", { kind: "wait" }, [named(), OLD]],
  ["the next save has begun", { kind: "wait" }, [named({ isPassed: true })]],
  ["that goes on", { at: ["quiet"] }, [named({ isPassed: true })], { pendingMs: 40_000 }],
  ["only other files change", { kind: "idle" }, [OLD], { staleMs: 99_000 }],
  ["a file follows on one node", { at: ["named", "named"] }, [followed(), OLD]],
  ["the other is in its next save", { kind: "idle" }, [followed(), followed({ isPassed: true })]],
  ["one without matches may be", { kind: "idle" }, [followed(), named({ matchedAt: 0, version: 2 })]],
  [
    "the job fails right after that file",
    { at: ["exit"], declaredBy: "mark" },
    [{ ...followed({ quietMs: 0 }), ranks: "killed", savers: "failed", ending: "failed" }],
  ],
  [
    "the silence follows a failure",
    { kind: "wait" },
    [named(), { ...named(), ranks: "killed", cutOffMs: 3_000 }],
  ],
  ["the silence follows SIGTERM in a save", { kind: "wait" }, [{ ...named(), cutOffMs: 3_000 }]],
  ["a kill has closed the file", { isLapsed: false }, [{ ...named(), ranks: "killed", cutOffMs: 3_000 }]],
  [
    "the job was stopped",
    { at: ["exit"], isLapsed: false },
    [{ ...OLD, ranks: "exited", ending: "stopped" }],
  ],
  ["a short file follows SIGTERM", { kind: "wait" }, [{ ...named({ isShort: true }), ending: "stopped" }]],
  ["two saves had no match", { at: ["quiet"], isLapsed: true }, [{ ...OLD, version: 2, saveCount: 2 }]],
  ["a node without matches saves too", { kind: "idle" }, [OLD, { ...named({ matchedAt: 0 }), saveCount: 2 }]],
])("with a named mark, %s: %j", (_, decision, nodes, more) => {
  const marked = nodes.map(() => ({ ...taken[0], ...OLD }));
  expect(decide(nodes, { marked, staleMs: 0, ...more })).toMatchObject(decision);
});

const save = (more = {}) => ({
  save: { isBegun: false, begunPath: "", touch: "same", missedCount: 0, ...more } as const,
});
const MISSED = { isBegun: true, touch: "missed" };
it.each<[string, object, Partial<NodeObservation>[], Partial<PolicyInput>?]>([
  ["no save is begun", { at: ["quiet"], isBetweenSaves: true }, [save()]],
  ["one node has begun one", { kind: "idle" }, [save(), save({ isBegun: true })]],
  ["one node cannot tell", { kind: "idle" }, [save(), {}]],
  ["one node is a mark ahead", { kind: "wait" }, [{ ...save(), markedAt: 2 }, save()]],
  ["the job file asks for marks alone", { kind: "idle" }, [save()], { automatic: false }],
  ["the next one is missed", { kind: "idle" }, [{ ...save({ ...MISSED, missedCount: 1 }), markedAt: 2 }]],
  ["two are", { at: ["quiet"], isLapsed: true }, [{ ...save({ ...MISSED, missedCount: 2 }), markedAt: 3 }]],
])("after a touch, %s: %j", (_, decision, nodes, more) => {
  const marked = nodes.map(() => ({ ...taken[0], markedAt: 1 }));
  const all = nodes.map((node) => ({ markedAt: 1, ...node }));
  expect(decide(all, { marked, ...more })).toMatchObject(decision);
});

it("saves without a touch make marks lapse only in an attempt that has not touched the mark file", () => {
  expect(decide([{ saveCount: 2 }])).toMatchObject({ isLapsed: true });
  expect(
    decide([{ saveCount: 2, markedAt: 1, ranks: "exited" }], { marked: [{ ...taken[0], markedAt: 1 }] }),
  ).toMatchObject({ at: ["exit"], isLapsed: false });
});

it.each([
  ["unknown", true],
  ["terminated", true],
  ["failed", false],
] as const)("a node whose savers end as %s follows the last mark of another: %s", (savers, follows) => {
  const nodes = [
    { markedAt: 1, ranks: "exited" },
    { ranks: "killed", savers, quietMs: 0 },
  ] as const;
  expect(decide([...nodes], { staleMs: 0 })).toMatchObject({
    at: follows ? ["mark", "quiet"] : ["exit", "exit"],
  });
});
