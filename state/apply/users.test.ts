import { expect, it } from "vitest";
import type { ApplyResult } from "../../model/command.ts";
import type { SetPerson } from "../../model/users/user-command.ts";
import { TestCluster } from "../testing/cluster.fixture.ts";

const cluster = new TestCluster();
cluster.register("dev1");
const set = (name: string, more: Partial<SetPerson> = {}): ApplyResult =>
  cluster.apply({
    kind: "setPerson",
    at: cluster.now,
    requestId: `set-${cluster.log.length}`,
    name,
    by: "ann",
    ...more,
  });
const remove = (name: string): ApplyResult =>
  cluster.apply({
    kind: "removePerson",
    at: cluster.now,
    requestId: `end-${cluster.log.length}`,
    name,
    by: "ann",
  });
const logIn = (tokenId: string, requestId: string): ApplyResult =>
  cluster.apply({ kind: "logIn", at: cluster.now, requestId, tokenId, secretHash: `hash of ${tokenId}` });
const token = (id: string) => ({ id, secretHash: `hash of ${id}`, expiresAt: cluster.now + 60_000 });

it("users keep their number and role until they are removed, and never get an earlier one", () => {
  set("bob");
  set("ada", { role: "reader" });
  set("ada", { role: "owner" });
  set("ada");
  expect(cluster.state.mesh?.people).toMatchObject([
    { name: "ada", number: 2, role: "owner" },
    { name: "bob", number: 1, role: "contributor" },
  ]);
  set("bob", { workspace: "vision" });
  set("bob", { role: "reader" });
  expect(cluster.state.mesh?.people?.[1]).toMatchObject({ role: "reader", workspace: "vision" });
  set("bob", { workspace: null });
  expect(cluster.state.mesh?.people?.[1]).not.toHaveProperty("workspace");
  expect(remove("eve")).toMatchObject({ code: "not-found" });
  remove("ada");
  expect(cluster.state.mesh?.people?.[0]).toMatchObject({ number: 2, removed: { by: "ann" } });
  set("ada");
  expect(cluster.state.mesh?.people?.[0]).toEqual({
    name: "ada",
    number: 3,
    uid: 2_031_000_002,
    isNameReused: true,
    role: "contributor",
    at: expect.any(Number),
    by: "ann",
  });
});

it("a user's token single-use token, for that user alone, and no longer than the access", () => {
  set("cleo", { token: token("t1") });
  expect(logIn("t1", "first").kind).toBe("applied");
  expect(logIn("t1", "first").kind).toBe("applied");
  expect(logIn("t1", "second")).toMatchObject({
    code: "not-permitted",
    reason: expect.stringContaining("single-use token"),
  });
  set("cleo", { token: token("t2") });
  remove("cleo");
  set("cleo");
  expect(logIn("t2", "third")).toMatchObject({ reason: "cleo no longer has access to this mesh" });
});
