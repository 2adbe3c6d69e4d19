import { expect, it } from "vitest";
import { nodeId } from "../../../model/ids.ts";
import type { Job } from "../../../proto/gen/gpumesh/v1/Job.ts";
import { withActivity } from "./job-activity.ts";

const nodes = ["n1", "n2", "n3"].map((name) => nodeId(name));
const known: Job = {
  id: 7,
  reason: "until noon at the latest",
  attempts: [
    { number: 1, outcome: "retried", parts: [{ node: "n9" }] },
    { number: 2, parts: nodes.map((node) => ({ node })) },
  ],
};

it("says what one node of a starting job is busy with, and how many others are not ready", () => {
  const reason = (...progress: readonly ("assigned" | "prepared")[]): string | undefined => {
    const parts = progress.map((kind, at) => ({ node: nodeId(`n${at + 1}`), progress: { kind } }));
    const state = { kind: "starting", attempt: { number: 2, parts } } as const;
    const pulls = {
      text: "is pulling small",
      hasStarted: false,
      stillSinceMs: 0,
      rankFailed: false,
      ranksEnded: false,
    };
    return withActivity({ ...known, reason: "is being prepared" }, state, (node) =>
      node === "n1" ? null : pulls,
    ).reason;
  };
  expect(reason("assigned", "assigned", "assigned")).toBe(
    "node n2 is pulling small; 2 more nodes are not ready yet",
  );
  expect(reason("prepared", "prepared", "assigned")).toBe("node n3 is pulling small");
  expect(reason("assigned", "prepared")).toBe("");
});

it("calls a running job idle once all its nodes are idle, and until then names the idle rank", () => {
  const said = new Map([
    [
      "n1",
      {
        text: "is running the job's preparation",
        hasStarted: false,
        stillSinceMs: 0,
        rankFailed: false,
        ranksEnded: false,
      },
    ],
  ]);
  const parts = nodes.map((node) => ({ node, progress: { kind: "started" } as const }));
  const state = { kind: "running", attempt: { number: 2, parts } } as const;
  const shown = (): Job => withActivity(known, state, (node) => said.get(node) ?? null);
  const still = (text: string, second: number) => ({
    text,
    hasStarted: true,
    stillSinceMs: second * 1_000,
    rankFailed: false,
    ranksEnded: false,
  });
  said.set("n2", still("no output from rank 1", 20));
  // This node has no ranks.
  said.set("n3", still("", 10));
  expect(shown().reason).toBe(
    "no output from rank 1 on node n2; other nodes are still active; see gpumesh job stacks 7",
  );
  expect(shown().attempts).toEqual([
    { number: 1, outcome: "retried", parts: [{ node: "n9" }] },
    {
      number: 2,
      parts: [
        { node: "n1", activity: "" },
        { node: "n2", activity: "no output from rank 1" },
        { node: "n3", activity: "" },
      ],
    },
  ]);
  // One rank of this node is idle, and another one is not.
  said.set("n1", still("no output from task-0", 0));
  expect(shown().reason).toBe(
    "no output from rank 1 on node n2; other nodes are still active; see gpumesh job stacks 7",
  );
  said.set("n1", still("no output from rank 0", 5));
  expect(shown().reason).toBe(
    "has done nothing since 1970-01-01T00:00:20Z: no output, checkpoint or computation; see gpumesh job stacks 7",
  );
  // The other ranks use the CPU as if they computed.
  said.clear();
  said.set("n1", { ...still("a rank seems to have failed", 0), rankFailed: true });
  expect(shown().reason).toBe("a rank seems to have failed; see gpumesh job stacks 7");
});

it("says what a node still saves while the job ends", () => {
  const parts = nodes.map((node) => ({ node, progress: { kind: "started" } as const }));
  const state = { kind: "terminating", attempt: { number: 2, parts } } as const;
  const saves = {
    text: "is saving 1 file (3.0 MB) to volume a",
    hasStarted: true,
    stillSinceMs: 0,
    rankFailed: false,
    ranksEnded: false,
  };
  const shown = withActivity(known, state, (node) => (node === "n2" ? saves : null));
  expect(shown.reason).toBe("node n2 is saving 1 file (3.0 MB) to volume a");
  expect(withActivity(known, state, () => null).reason).toBe(known.reason);
});
