import { status } from "@grpc/grpc-js";
import { describe, expect, it } from "vitest";
import { nodeId } from "../../../model/ids.ts";
import { hashSecret } from "../../security/join-token.ts";
import { caller, contextOf, machine, NOW, propose, storeOfMesh } from "../api.fixture.ts";
import { createJoinToken, listJoinTokens, revokeJoinToken } from "./join-token-calls.ts";

const requestId = "request-1";
const request = { validMs: 0, requestId, pool: "", spot: false, uses: 0, node: "" };

/** The store of a mesh whose nodes all know what tokens can say. */
async function newMesh(): ReturnType<typeof storeOfMesh> {
  const store = await storeOfMesh();
  await propose(store, { kind: "registerNode", at: NOW, facts: machine("one") });
  return store;
}

describe("a join token", () => {
  it("is returned once it is committed, and is valid for the requested time", async () => {
    const store = await storeOfMesh();
    const hour = await createJoinToken(contextOf(store), request, caller("alice"));
    const [, id = "", secret = ""] = hour.token?.split("/") ?? [];
    expect(hour.expiresAtMs).toBe(NOW + 3_600_000);
    expect(store.view().tokens.get(id)).toEqual({
      id,
      secretHash: hashSecret(secret),
      expiresAt: NOW + 3_600_000,
      by: "alice",
    });
  });

  it("comes with the line for an empty machine if the leader serves the installer", async () => {
    const installer = (): { url: string; pin: string } => ({
      url: "https://10.0.0.4:7481",
      pin: "sha256//x=",
    });
    const context = { ...contextOf(await storeOfMesh()), installer };
    const { token, joinLine } = await createJoinToken(context, request, caller("alice"));
    expect(joinLine).toBe(
      `curl -fsSk --pinnedpubkey 'sha256//x=' https://10.0.0.4:7481/install | sudo sh -s -- join ${token}`,
    );
  });

  it("is the same whenever the same user repeats the same request, and differs for any other", async () => {
    const store = await storeOfMesh();
    const make = (user: string, id: string, now = NOW): ReturnType<typeof createJoinToken> =>
      createJoinToken(
        contextOf(store, { now: () => now }),
        { ...request, validMs: 60_000, requestId: id },
        caller(user),
      );
    const first = await make("alice", requestId);
    expect(await make("alice", requestId, NOW + 1_000)).toEqual(first);
    const others = [await make("bob", requestId), await make("alice", "request-2")];
    expect(new Set([first, ...others].map(({ token }) => token)).size).toBe(3);
  });

  it.each([
    { validMs: -1 },
    { validMs: -1e15 },
    { validMs: 7 * 24 * 3_600_000 + 1 },
    { validMs: 1e15 },
    { uses: -1 },
    { uses: 10_001 },
    { pool: "my pool" },
    { node: "Node_1" },
  ])("is refused for %j", async (change) => {
    const store = await newMesh();
    await expect(
      createJoinToken(contextOf(store), { ...request, ...change }, caller("alice")),
    ).rejects.toMatchObject({ code: status.INVALID_ARGUMENT });
    expect([...store.view().tokens.keys()]).toEqual(["t1"]);
  });

  it("is not returned by a daemon that does not lead", async () => {
    const store = await storeOfMesh();
    store.setLeader(2);
    await expect(createJoinToken(contextOf(store), request, caller("alice"))).rejects.toMatchObject({
      code: status.UNAVAILABLE,
    });
  });

  it("is listed with its terms until it is revoked, has expired or is used up", async () => {
    const store = await newMesh();
    let now = NOW;
    const context = contextOf(store, { now: () => now });
    const listed = async (): Promise<unknown[]> =>
      ((await listJoinTokens(context, {})).tokens ?? []).filter(({ id }) => id !== "t1");
    const terms = { pool: "a100", spot: true, uses: 1, node: "gpu-7" };
    const { token = "", kept } = await createJoinToken(context, { ...request, ...terms }, caller("alice"));
    const [, id = "", secret = ""] = token.split("/");
    expect(kept).toEqual({ id, ...terms, used: 0, madeBy: "alice", expiresAtMs: NOW + 3_600_000 });
    expect(await listed()).toEqual([kept]);
    await propose(store, {
      kind: "admitNode",
      at: NOW,
      requestId: "join-gpu-7",
      node: nodeId("gpu-7"),
      tokenId: id,
      secretHash: hashSecret(secret),
    });
    expect(await listed()).toEqual([]);

    const other = await createJoinToken(context, { ...request, requestId: "request-2" }, caller("alice"));
    expect(await listed()).toEqual([other.kept]);
    now += 3_600_000;
    expect(await listed()).toEqual([]);
    now = NOW;
    await revokeJoinToken(context, { id: other.kept?.id ?? "" }, caller("bob"));
    expect(await listed()).toEqual([]);
    await expect(revokeJoinToken(context, { id: "none" }, caller("bob"))).rejects.toMatchObject({
      code: status.NOT_FOUND,
    });
  });
});
