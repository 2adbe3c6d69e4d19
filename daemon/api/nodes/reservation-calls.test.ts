import { status } from "@grpc/grpc-js";
import { beforeEach, expect, it } from "vitest";
import type { MemoryStore } from "../../state-store/testing/memory-store.ts";
import { nodeId } from "../../../model/ids.ts";
import { hashSecret } from "../../security/join-token.ts";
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
import { submitJob } from "../jobs/submit-calls.ts";
import { releaseNodes, reserveNodes } from "./reservation-calls.ts";

const TOKEN = { tokenId: "t1", secretHash: hashSecret(SECRET) };

let store: MemoryStore;
beforeEach(async () => {
  store = await storeOfMesh();
});

const request = {
  requestId: "request-1",
  nodes: ["one"],
  forWhom: ["workspace:vision", "alice", "alice"],
  fromMs: 0,
  untilMs: NOW + 60_000,
  reason: "paper",
};
const reserve = (change: Partial<typeof request> = {}) =>
  reserveNodes(contextOf(store), { ...request, ...change }, caller("ada"));

it("reserves nodes from now on and returns their new state; releasing them undoes it", async () => {
  const reservation = {
    forWhom: ["alice", "workspace:vision"],
    fromMs: NOW,
    untilMs: NOW + 60_000,
    by: "ada",
    reason: "paper",
  };
  expect((await reserve()).nodes).toMatchObject([{ name: "one", reservation }]);
  await expect(reserve({ requestId: "request-2", forWhom: ["bob"] })).rejects.toMatchObject({
    code: status.ALREADY_EXISTS,
  });
  const released = await releaseNodes(contextOf(store), { requestId: "request-3", nodes: ["one"] });
  expect(released.nodes).toMatchObject([{ name: "one", reservation: null }]);
});

it("remarks that a reservation leaves no node for others, and for whom it is", async () => {
  expect((await reserve({ forWhom: ["alcie"] })).remarks).toEqual([
    "no job has ever been submitted by alcie: check the spelling",
    "no unreserved node is left for other users' jobs",
  ]);
});

it("remarks which names are unknown: those that neither ask now nor have submitted a job", async () => {
  await submitJob(contextOf(store), jobRequest("request-j", JOB_FILE), caller("alice"));
  const known = { forWhom: ["ada", "alice", "workspace:default"] };
  const none = "no unreserved node is left for other users' jobs";
  expect((await reserve(known)).remarks).toEqual([none]);
  await releaseNodes(contextOf(store), { requestId: "request-r", nodes: ["one"] });
  await propose(store, { kind: "admitNode", at: NOW, requestId: "admit-two", node: nodeId("two"), ...TOKEN });
  await propose(store, { kind: "registerNode", at: NOW, facts: machine("two") });
  const some = { requestId: "request-2", forWhom: ["workspace:nlp"] };
  expect((await reserve(some)).remarks).toEqual([
    "no job has ever been submitted by workspace nlp: check the spelling",
  ]);
});

it.each([
  { nodes: [] },
  { forWhom: [] },
  { forWhom: ["alice bob"] },
  { forWhom: ["pool:h100"] },
  { untilMs: NOW },
  { fromMs: NOW + 60_000 },
  { untilMs: NOW + 367 * 24 * 3_600_000 },
  { reason: "x".repeat(501) },
  { requestId: "x" },
])("refuses a request that makes no sense: %j", async (change) => {
  await expect(reserve(change)).rejects.toMatchObject({ code: status.INVALID_ARGUMENT });
});
