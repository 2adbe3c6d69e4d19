import { describe, expect, it } from "vitest";
import { FORMAT } from "../../model/format.ts";
import type { AdmitNode, InitialiseMesh } from "../../model/command.ts";
import { nodeId } from "../../model/ids.ts";
import type { JoinTerms } from "../../model/tokens/join-token.ts";
import { JOIN_TOKENS_MAX } from "./mesh.ts";
import { TestCluster } from "../testing/cluster.fixture.ts";

const initialise: InitialiseMesh = {
  kind: "initialiseMesh",
  at: 1,
  meshId: "mesh-a",
  authority: { certificatePem: "certificate", privateKeyPem: "key" },
  founder: nodeId("dev1"),
  format: FORMAT,
};
const admit: AdmitNode = {
  kind: "admitNode",
  at: 50,
  requestId: "r1",
  node: nodeId("dev2"),
  tokenId: "t1",
  secretHash: "hash",
};

function meshWithToken(): TestCluster {
  const cluster = new TestCluster();
  cluster.must(initialise);
  cluster.must({ kind: "addJoinToken", at: 2, id: "t1", secretHash: "hash", expiresAt: 100 });
  return cluster;
}

describe("initialiseMesh", () => {
  it("makes the bootstrap node number 1, in state joining", () => {
    const cluster = new TestCluster();
    expect(cluster.apply(initialise)).toEqual({ kind: "node", number: 1, session: 0 });
    expect(cluster.state.mesh).toMatchObject({ id: "mesh-a", founder: "dev1" });
    expect(cluster.state.nodeByNumber(1)?.state).toEqual({ kind: "joining", since: 1 });
  });

  it("happens only once", () => {
    const cluster = meshWithToken();
    expect(cluster.apply({ ...initialise, meshId: "mesh-b" })).toEqual({
      kind: "refused",
      code: "already-exists",
      reason: "this mesh is already initialised as mesh-a",
    });
  });
});

describe("admitNode", () => {
  it("gives each node the next number, and one token is enough for all", () => {
    const cluster = meshWithToken();
    expect(cluster.apply(admit)).toMatchObject({ kind: "node", number: 2 });
    expect(cluster.apply({ ...admit, requestId: "r2", node: nodeId("dev3") })).toMatchObject({ number: 3 });
  });

  it("gives a repeated request the same answer, and tells another request for a taken name what to do", () => {
    const cluster = meshWithToken();
    cluster.must(admit);
    expect(cluster.apply(admit)).toMatchObject({ kind: "node", number: 2 });
    const other = cluster.apply({ ...admit, requestId: "r2" });
    expect(other).toMatchObject({ kind: "refused", code: "already-exists" });
    expect(other).toHaveProperty(
      "reason",
      "the mesh already has a node named dev2 (number 2); join under another node name",
    );
  });

  it.each([
    [{ tokenId: "t9" }, "node dev2 may not join: join token t9 is unknown; make one on a node of the mesh"],
    [{ secretHash: "guess" }, "node dev2 may not join: the secret does not belong to join token t1"],
    [
      { at: 100 },
      "node dev2 may not join: join token t1 has expired (1970-01-01T00:00:00Z); make a new one on a machine of the mesh: gpumesh join-token",
    ],
  ])("refuses a bad token and says what is bad: %j", (change, reason) => {
    const cluster = meshWithToken();
    expect(cluster.apply({ ...admit, ...change })).toEqual({
      kind: "refused",
      code: "not-permitted",
      reason,
    });
  });

  it("asks for the secret even when it knows the request", () => {
    const cluster = meshWithToken();
    cluster.must(admit);
    expect(cluster.apply({ ...admit, secretHash: "guess" })).toMatchObject({ code: "not-permitted" });
  });
});

describe("addJoinToken", () => {
  it("accepts the same token twice, and refuses another secret under its id", () => {
    const cluster = meshWithToken();
    const again = { kind: "addJoinToken", at: 3, id: "t1", secretHash: "hash", expiresAt: 100 } as const;
    expect(cluster.apply(again)).toEqual({ kind: "applied" });
    expect(cluster.apply({ ...again, expiresAt: 200 })).toEqual({ kind: "applied" });
    expect(cluster.state.tokens.get("t1")?.expiresAt).toBe(100);
    expect(cluster.apply({ ...again, secretHash: "other" })).toMatchObject({ code: "already-exists" });
  });

  it("keeps a limited number of tokens, and drops expired ones first", () => {
    const cluster = meshWithToken();
    const token = (id: string, at: number) =>
      ({ kind: "addJoinToken", at, id, secretHash: "hash", expiresAt: 1000 }) as const;
    for (let i = 2; i <= JOIN_TOKENS_MAX; i++) cluster.must(token(`t${i}`, 3));
    expect(cluster.apply(token("one-more", 99))).toMatchObject({ code: "impossible" });
    expect(cluster.apply(token("one-more", 100))).toEqual({ kind: "applied" });
    expect(cluster.state.tokens.has("t1")).toBe(false);
  });
});

describe("a join token with terms", () => {
  function meshWithTerms(terms: JoinTerms): TestCluster {
    const cluster = new TestCluster();
    cluster.register("dev1");
    cluster.must({ kind: "addJoinToken", at: 2, id: "t1", secretHash: "hash", expiresAt: 100, terms });
    return cluster;
  }
  const admitAs = (name: string, requestId = name): AdmitNode => ({
    ...admit,
    node: nodeId(name),
    requestId,
  });

  it("admits as many machines as it has uses, and answers each of them again", () => {
    const cluster = meshWithTerms({ uses: 2 });
    expect(cluster.apply(admitAs("a"))).toMatchObject({ number: 2 });
    expect(cluster.apply(admitAs("a", "other"))).toMatchObject({ code: "already-exists" });
    expect(cluster.apply(admitAs("b"))).toMatchObject({ number: 3 });
    expect(cluster.apply(admitAs("c"))).toMatchObject({
      code: "not-permitted",
      reason: expect.stringContaining("is used up: it was valid for 2 machines; make a new one"),
    });
    expect(cluster.apply(admitAs("a"))).toMatchObject({ number: 2 });
  });

  it("admits only the node that it names", () => {
    const cluster = meshWithTerms({ node: nodeId("a") });
    expect(cluster.apply(admitAs("b"))).toMatchObject({
      reason: expect.stringContaining("is only for node a: join with --name a"),
    });
    expect(cluster.apply(admitAs("a"))).toMatchObject({ kind: "node" });
  });

  it("admits nobody after it was revoked, and says by whom", () => {
    const cluster = meshWithTerms({});
    cluster.must({ kind: "revokeJoinToken", at: 3_000, id: "t1", by: "ann" });
    cluster.must({ kind: "revokeJoinToken", at: 9_000, id: "t1", by: "bob" });
    expect(cluster.apply(admitAs("a"))).toMatchObject({
      reason: expect.stringContaining("was revoked by ann at 1970-01-01T00:00:03Z"),
    });
    expect(cluster.apply({ kind: "revokeJoinToken", at: 4, id: "t9", by: "ann" })).toMatchObject({
      code: "not-found",
    });
  });
});
