import { randomUUID } from "node:crypto";
import { beforeEach, describe, expect, it } from "vitest";
import { nodeId } from "../../../model/ids.ts";
import type { ListNodesReply } from "../../../proto/gen/gpumesh/v1/ListNodesReply.ts";
import { hashSecret } from "../../security/join-token.ts";
import type { MemoryStore } from "../../state-store/testing/memory-store.ts";
import type { ApiContext } from "../api-context.ts";
import { caller, contextOf, machine, NOW, propose, SECRET, storeOfMesh } from "../api.fixture.ts";
import { listPools } from "../pools/pool-calls.ts";
import { drainNodes, resumeNodes } from "./drain-calls.ts";

let store: MemoryStore;
let context: ApiContext;

beforeEach(async () => {
  store = await storeOfMesh();
  let now = NOW;
  context = { ...contextOf(store), now: () => now++ };
  const admission = { tokenId: "t1", secretHash: hashSecret(SECRET), requestId: "admit-two" };
  await propose(store, { kind: "admitNode", at: NOW, node: nodeId("two"), ...admission });
  await propose(store, { kind: "registerNode", at: NOW, facts: machine("two") });
});

const POOL = { nodes: [], pool: "default" };
const ONE = { nodes: ["one"], pool: "" };

function drain(target: typeof ONE, reason: string, deadlineAfterMs = 0): Promise<ListNodesReply> {
  return drainNodes(context, { ...target, requestId: randomUUID(), reason, deadlineAfterMs }, caller("ann"));
}

function resume(target: typeof ONE): Promise<ListNodesReply> {
  return resumeNodes(context, { ...target, requestId: randomUUID() });
}

/** As the releases of the frozen formats stored each drain. */
async function drainWithoutScope(names: readonly string[], reason: string): Promise<void> {
  const asked = { requestId: randomUUID(), nodes: names.map(nodeId), by: "ann", reason, deadline: null };
  await propose(store, { kind: "drainNodes", at: context.now(), ...asked });
}

async function isPoolDrained(): Promise<boolean | undefined> {
  return (await listPools(context, {}, caller("ann"))).pools?.[0]?.drained;
}

describe.each([
  ["with its scope", () => drain(ONE, "bad riser")],
  ["without a scope", () => drainWithoutScope(["one"], "bad riser")],
])("a node that was drained %s", (_, drainNode) => {
  it("a pool's drain and resume leave a node's own drain alone, and say so", async () => {
    await drainNode();
    expect(await isPoolDrained()).toBe(false);
    await drain(POOL, "power cut");
    const own = { name: "one", drain: { reason: "bad riser", deadlineMs: 0 } };
    expect(await drain(POOL, "", 1)).toMatchObject({
      nodes: [own, { name: "two", drain: { reason: "power cut", deadlineMs: expect.any(Number) as number } }],
      remarks: [expect.stringMatching(/^one .*bad riser.*gpumesh node drain one/)],
    });
    expect(await isPoolDrained()).toBe(true);
    expect(await resume(POOL)).toMatchObject({
      nodes: [own, { name: "two", drain: null }],
      remarks: [expect.stringMatching(/^one .*bad riser.*gpumesh node resume one$/)],
    });
    expect((await resume(POOL)).nodes?.[0]).toMatchObject(own);
    expect(await isPoolDrained()).toBe(false);
  });
});

it("a node that is drained during its pool's drain stays drained", async () => {
  await drain(POOL, "power cut");
  await drain(ONE, "bad riser");
  expect((await resume(POOL)).nodes).toMatchObject([{ drain: { reason: "bad riser" } }, { drain: null }]);
});

it("a pool whose nodes all have their own drain has none to end", async () => {
  await drain({ nodes: ["one", "two"], pool: "" }, "bad riser");
  await drain(POOL, "");
  expect((await resume(POOL)).remarks).toEqual([expect.stringMatching(/gpumesh node resume one two$/)]);
});

it("a pool resumes its other nodes after one was resumed alone", async () => {
  await drain(POOL, "");
  await resume(ONE);
  expect((await resume(POOL)).nodes).toMatchObject([{ drain: null }, { drain: null }]);
});

it("a cloud's notice that brings the deadline forward leaves the drain the pool's", async () => {
  await drain(POOL, "");
  const notice = { requestId: "eviction", nodes: [nodeId("one")], by: "ann", reason: "", deadline: NOW + 30 };
  await propose(store, { kind: "drainNodes", at: NOW, ...notice });
  expect((await resume(POOL)).nodes).toMatchObject([{ drain: null }, { drain: null }]);
});

describe("drains without a scope", () => {
  const KEPT = { drain: expect.objectContaining({ by: "ann" }) as object };

  it("a pool's drain ends, also after a second one", async () => {
    await drainWithoutScope(["one", "two"], "power cut");
    await drainWithoutScope(["one", "two"], "");
    expect(await resume(POOL)).toMatchObject({ nodes: [{ drain: null }, { drain: null }], remarks: [] });
  });

  it("nodes that were drained one by one stay drained", async () => {
    await drainWithoutScope(["one"], "bad riser");
    await drainWithoutScope(["two"], "fan");
    await drain(POOL, "power cut");
    expect((await resume(POOL)).nodes).toMatchObject([KEPT, { drain: { reason: "fan" } }]);
  });

  it("a node that got its own reason during its pool's drain stays drained", async () => {
    await drainWithoutScope(["one", "two"], "power cut");
    await drainWithoutScope(["one"], "bad riser");
    expect((await resume(POOL)).nodes?.[0]).toMatchObject(KEPT);
  });
});
