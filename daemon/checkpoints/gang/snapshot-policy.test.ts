import { expect, it } from "vitest";
import {
  decideSnapshot,
  haveRanksExited,
  type NodeObservation,
  type PolicyInput,
} from "./snapshot-policy.ts";

const quiet = {
  version: 1,
  quietMs: 5_000,
  busyPath: "db",
  savedBytes: 1,
  markedAt: 0,
  cutOffMs: 0,
  revision: 1,
  hasMaps: false,
  restored: "",
} as const;

function decide(nodes: Partial<NodeObservation>[], more: Partial<PolicyInput> = {}) {
  const all = nodes.map((node) => ({ ...quiet, ranks: "running" as const, ...node }));
  return decideSnapshot({ automatic: true, nodes: all, taken: [], pendingMs: 5_000, staleMs: null, ...more });
}

it.each<[string, string, Partial<NodeObservation>[], Partial<PolicyInput>?]>([
  ["all nodes are quiet", "snapshot", [{}, {}]],
  ["one node still saves", "wait", [{}, { quietMs: 1_500 }]],
  ["saves follow each other closely", "snapshot", [{ quietMs: 1_500 }], { pendingMs: 11_000 }],
  ["a large save pauses", "wait", [{ savedBytes: 9e9 }], { pendingMs: 30_000 }],
  ["all ranks have exited", "snapshot", [{ quietMs: 0, ranks: "exited" }]],
  [
    "a rank died while another saved",
    "wait",
    [{ ranks: "exited" }, { quietMs: 9e9, ranks: "killed", cutOffMs: 4_000 }],
  ],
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
      { markedAt: 2, ending: "succeeded" },
      { markedAt: 1, ending: "succeeded" },
    ],
    { taken: [0, 1].map(() => ({ ...quiet, ranks: "running", markedAt: 1 })) },
  ],
  ["only rank 0 marks", "snapshot", [{ markedAt: 1, quietMs: 0 }, {}]],
  ["each node should mark, and one has not", "wait", [{ markedAt: 1 }, {}], { automatic: false }],
  ["a job that goes by marks exits without one", "idle", [{ ranks: "exited" }], { automatic: false }],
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
])("from format 4 on, %s: %j", (_, decision, node, more) =>
  expect(decide([node], more)).toMatchObject(decision),
);

it("names the file that keeps a directory busy, and the cure", () => {
  expect(decide([{ busyPath: "other" }, { quietMs: 0 }], { pendingMs: 61_000 })).toEqual({
    kind: "wait",
    problem: expect.stringMatching(/last change: db.*GPUMESH_CHECKPOINT_MARK/),
  });
});

it.each([
  [0, "itself", false, false, true],
  [1, "itself", true, true, false],
  [143, "stopped", true, false, true],
  [143, "stopped", false, false, false],
  [1, "stopped", true, true, true],
  [1, "stopped", true, false, false],
  [137, "stopped", true, true, false],
] as const)(
  "exit %i, by %s, quiet before: %s, launcher: %s",
  (code, endedBy, wasQuietAtStop, hasLauncher, has) => {
    const exits = [{ command: "task-0", code, endedBy, reason: null }];
    expect(haveRanksExited(exits, { wasQuietAtStop, hasLauncher })).toBe(has);
  },
);

const MATCH = {
  matchedAt: 2,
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
    { at: ["exit"] },
    [{ ...followed({ quietMs: 0 }), ranks: "killed", ending: "failed" }],
  ],
  ["the silence follows a failure", { at: ["quiet", "quiet"] }, [named(), { ...named(), ending: "failed" }]],
  ["the silence follows SIGTERM", { at: ["quiet"] }, [{ ...named(), ending: "stopped" }]],
  ["a kill has closed the file", { kind: "idle" }, [{ ...named(), ranks: "killed", cutOffMs: 3_000 }]],
  ["the job was stopped", { kind: "idle" }, [{ ...OLD, ranks: "exited", ending: "stopped" }]],
  ["the job has succeeded", { at: ["exit"] }, [{ ...OLD, ranks: "exited", ending: "succeeded" }]],
])("with a named mark, %s: %j", (_, decision, nodes, more) => {
  const marked = nodes.map(() => ({ ...taken[0], ...OLD }));
  expect(decide(nodes, { marked, staleMs: 0, ...more })).toMatchObject(decision);
});
