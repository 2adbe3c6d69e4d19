import { expect, it } from "vitest";
import { findPrincipal } from "../model/users/principal.ts";
import type { JobSpec } from "../model/job/job.ts";
import { formatAccount, isMeshUid, nextUid, parseMeshAccount } from "../model/users/account.ts";
import { whyNotAs } from "../model/users/confinement.ts";
import type { SetPerson } from "../model/users/user-command.ts";
import type { UserRole } from "../model/users/user.ts";
import { submissionOf } from "./new-job.ts";
import { TestCluster } from "./testing/cluster.fixture.ts";

const NOW = Date.UTC(2027, 0);

function startMesh(at = NOW) {
  const cluster = new TestCluster();
  cluster.register("n1");
  const plain = cluster.job(cluster.submit()).spec;
  let requests = 0;
  const next = () => ({ requestId: `users-${++requests}`, at, by: "root" });
  const submit = (submittedBy: string, spec: JobSpec = plain) =>
    submissionOf(cluster.state, { ...next(), submittedBy, spec }).spec;
  return {
    cluster,
    submit,
    uid(name: string) {
      const { account } = submit(name);
      return account?.kind === "mesh" ? account.uid : undefined;
    },
    set: (name: string, change: Partial<SetPerson> = {}) =>
      cluster.must({ kind: "setPerson", ...next(), name, ...change }),
    remove: (name: string) => cluster.must({ kind: "removePerson", ...next(), name }),
    isolate: (userIsolation: boolean) =>
      cluster.must({
        kind: "configureMesh",
        ...next(),
        voterReplaceAfterMs: null,
        votersMax: null,
        userIsolation,
      }),
    addToken: (name: string, role: UserRole, by: string) =>
      cluster.must({
        kind: "createApiToken",
        ...next(),
        token: { id: name, name, role, by, secretHash: "hash", expiresAt: at + 1 },
      }),
  };
}

it("a new mesh gives accounts to all but the operators of the whole mesh", () => {
  const mesh = startMesh();
  mesh.set("ann");
  mesh.set("vera", { role: "operator", workspace: "vision" });
  mesh.set("olga", { role: "operator" });
  const names = ["ann", "vera", "olga", "root"].map((name) => mesh.submit(name).account?.name);
  expect(names).toEqual(["ann", "vera", undefined, undefined]);
});

it("a mesh has accounts only while the setting is on, and always the same ones", () => {
  const mesh = startMesh();
  mesh.isolate(false);
  mesh.set("ann");
  expect(mesh.uid("ann")).toBeUndefined();
  mesh.isolate(true);
  const uid = mesh.uid("ann");
  expect(uid).toSatisfy(isMeshUid);
  mesh.isolate(false);
  expect(mesh.uid("ann")).toBeUndefined();
  mesh.isolate(true);
  expect(mesh.uid("ann")).toBe(uid);
});

it("no uid is used again, by a user of the same name or by a mesh that has forgotten it", () => {
  const [mesh, later] = [startMesh(), startMesh(NOW + 60_000)];
  const uids = [mesh, mesh, mesh, later].map((one) => {
    one.set("ann");
    one.remove("ann");
    return one.uid("ann");
  });
  expect(new Set(uids).size).toBe(4);
});

it.each([0, NOW, Date.UTC(2200, 0)])("a uid from the time %d is one that nodes accept", (at) => {
  const account = { kind: "mesh", name: "ann", uid: nextUid(undefined, at) } as const;
  expect(parseMeshAccount(formatAccount(account))).toEqual(account);
  expect(parseMeshAccount("ann:0")).toBeUndefined();
});

it("a token has its creator's account, unless it has fewer rights on the machines", () => {
  const mesh = startMesh();
  mesh.set("olga", { role: "owner", account: { kind: "node", name: "olga" } });
  mesh.addToken("admin", "owner", "olga");
  for (const name of ["ci-a", "ci-b"]) mesh.addToken(name, "contributor", "olga");
  expect(mesh.submit("admin").account).toEqual({ kind: "node", name: "olga" });
  expect(mesh.uid("ci-a")).not.toBe(mesh.uid("ci-b"));
  mesh.set("olga", { role: "contributor", account: null });
  expect(mesh.submit("admin").account).toMatchObject({ kind: "mesh", name: "olga" });
});

it("only an operator's rerun of a contributor's job keeps that job's account", () => {
  const mesh = startMesh();
  for (const name of ["ann", "bob"]) mesh.set(name);
  const earlier = mesh.submit("ann");
  expect(mesh.submit("bob", earlier).account?.name).toBe("bob");
  expect(mesh.submit("root", earlier)).toEqual(earlier);
  mesh.isolate(false);
  expect(mesh.submit("bob", earlier).account).toBeUndefined();
});

it("runAs may name a mapped account only for the user who is mapped to it", () => {
  const mesh = startMesh();
  mesh.set("ann");
  mesh.set("bob", { account: { kind: "node", name: "ann" } });
  mesh.set("bob", { workspace: "vision" });
  const why = (name: string, runAs: string) => {
    const known = mesh.cluster.state.mesh;
    const principal = findPrincipal(known, { name, credential: { kind: "user" } }, 0);
    return principal === null ? "no access" : whyNotAs(known, principal, { runAs });
  };
  expect(why("bob", "ann")).toBeNull();
  expect(why("bob", "bob")).toContain("may run jobs as the user ann");
  expect(why("ann", "ann")).toContain("another user is mapped");
});
