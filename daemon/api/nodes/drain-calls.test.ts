import { status } from "@grpc/grpc-js";
import { beforeEach, expect, it } from "vitest";
import { nodeId } from "../../../model/ids.ts";
import { hashSecret } from "../../security/join-token.ts";
import type { MemoryStore } from "../../state-store/testing/memory-store.ts";
import {
  caller,
  contextOf,
  JOB_FILE,
  jobRequest,
  machine,
  NOW,
  propose,
  SECRET,
  storeOfMesh,
} from "../api.fixture.ts";
import { clearNodes, drainNodes, resumeNodes } from "./drain-calls.ts";
import { getJob } from "../jobs/job-calls.ts";
import { submitJob } from "../jobs/submit-calls.ts";

let store: MemoryStore;

beforeEach(async () => {
  store = await storeOfMesh();
  const admission = { tokenId: "t1", secretHash: hashSecret(SECRET), requestId: "admit-two" };
  await propose(store, { kind: "admitNode", at: NOW, node: nodeId("two"), ...admission });
  await propose(store, { kind: "registerNode", at: NOW, facts: machine("two") });
});

const request = {
  requestId: "request-1",
  nodes: ["two", "one"],
  pool: "",
  reason: "new fan",
  deadlineAfterMs: 60_000,
};
const drain = (change: Partial<typeof request> = {}) =>
  drainNodes(contextOf(store), { ...request, ...change }, caller("alice"));

it("drains several nodes in one call and returns their new state; resuming them undoes it", async () => {
  const { nodes } = await drain();
  const drained = {
    state: "draining",
    reason: "drained by alice: new fan",
    sinceMs: NOW,
    drain: { sinceMs: NOW, by: "alice", reason: "new fan", deadlineMs: NOW + 60_000 },
  };
  expect(nodes).toMatchObject([
    { name: "two", ...drained },
    { name: "one", ...drained },
  ]);
  await submitJob(contextOf(store), jobRequest("submit-1", JOB_FILE), caller("alice"));
  expect(await getJob(contextOf(store), { jobId: 1 })).toMatchObject({
    state: "queued",
    reason: expect.stringMatching(/one, two: drained since 2023-.* by alice: new fan$/) as string,
  });
  const resumed = await resumeNodes(contextOf(store), {
    requestId: "request-2",
    nodes: ["one", "two"],
    pool: "",
  });
  expect(resumed.nodes).toMatchObject([
    { name: "one", state: "idle", drain: null },
    { name: "two", state: "idle", drain: null },
  ]);
  await drain();
  expect(store.view().nodes.get(nodeId("two"))?.drain).toBeNull();
});

it("suggests the nearest name for an unknown node, and drains none", async () => {
  await expect(drain({ nodes: ["one", "tow"] })).rejects.toMatchObject({
    code: status.NOT_FOUND,
    details: "there is no node tow; did you mean two? There are one, two",
  });
  expect(store.view().nodes.get(nodeId("one"))?.drain).toBeNull();
});

it.each([
  { nodes: [] },
  { nodes: Array.from({ length: 1_001 }, () => "one") },
  { deadlineAfterMs: -1 },
  { deadlineAfterMs: 1e12 },
  { reason: "x".repeat(501) },
  { requestId: "x" },
])("refuses a request that makes no sense", async (change) => {
  await expect(drain(change)).rejects.toMatchObject({ code: status.INVALID_ARGUMENT });
});

it("clears nodes for a reason, and shows who cleared them", async () => {
  const clear = (reason: string) =>
    clearNodes(contextOf(store), { requestId: "request-1", nodes: ["two"], reason }, caller("alice"));
  for (const reason of [" ", "x".repeat(501)])
    await expect(clear(reason)).rejects.toMatchObject({ code: status.INVALID_ARGUMENT });
  expect((await clear("new riser")).nodes).toMatchObject([
    { name: "two", state: "idle", cleared: { atMs: NOW, by: "alice", reason: "new riser" } },
  ]);
});
