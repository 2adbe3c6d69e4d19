import { expect, it } from "vitest";
import { findGroups } from "./accounts.ts";
import { whyUnusable } from "./mesh-account.ts";
import { asUser, findUser, userOfJob } from "./run-as.ts";

const uid = 2_040_000_000;
const user = { name: "root", uid, gid: uid, home: "/nonexistent", isOfMesh: true } as const;

it("an account of the mesh comes before the node's --run-as, and has nothing of a namesake on the node", async () => {
  const name = userOfJob({ confined: true, account: { kind: "mesh", name: "root", uid } }, "batch");
  expect(findUser(name ?? "")).toEqual(user);
  expect(await findGroups(user)).toEqual([{ name: "root", gid: uid }]);
  expect(asUser(user, [])).toContain("--clear-groups");
});

it("it cannot use sudo or setuid programs, whether or not the node can mount", () => {
  expect(asUser(user, [])).toContain("--no-new-privs");
});

it("its uid alone is enough to clean up its files", () => {
  expect(findUser(String(uid))).toMatchObject({ uid, isOfMesh: true });
});

it.each([{ uid: 0 }, { uid: 54_321, gid: 0 }])(
  "a node refuses it if %j belongs to someone else",
  async (ids) => {
    expect(await whyUnusable({ ...user, name: "ann", ...ids })).toContain(
      "is already used by root on this node",
    );
  },
);
