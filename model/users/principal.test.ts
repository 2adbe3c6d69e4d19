import { assert, expect, it } from "vitest";
import { confinementOf, findSubmitterRights, whyNotAs } from "./confinement.ts";
import { confinementByName } from "./confinement-by-name.ts";
import { findPrincipal, isConfined, type Credential } from "./principal.ts";
import type { UserRole } from "./user.ts";

const user = (name: string, role: UserRole) => ({ name, role, number: 1, at: 0, by: "root" });
const token = (name: string, role: UserRole, by: string) => ({
  id: name,
  name,
  secretHash: "",
  role,
  at: 0,
  expiresAt: 1,
  by,
});
const mesh = {
  userIsolation: true,
  people: [
    user("ada", "contributor"),
    { ...user("olga", "operator"), uid: 7, account: { kind: "node", name: "sudoer" } as const },
    { ...user("vera", "owner"), workspace: "vision" },
    { ...user("rex", "owner"), removed: { at: 1, by: "root" } },
  ],
  apiTokens: [
    token("nightly", "contributor", "root"),
    token("deploy", "operator", "root"),
    token("old", "owner", "ada"),
    { ...token("vision-jobs", "operator", "olga"), workspace: "vision" },
    { ...token("others", "operator", "vera"), workspace: "speech" },
  ],
};

const find = (kind: Credential["kind"], name: string, more: Partial<Credential> = {}) =>
  findPrincipal(mesh, { name, credential: { kind, ...more } }, 0);

it.each([
  ["user", "ada", true, undefined],
  ["user", "olga", false, undefined],
  ["user", "vera", true, "vision"],
  ["admin", "root", false, undefined],
  ["admin", "ada", true, undefined],
  ["service", "nightly", true, undefined],
  ["service", "deploy", false, undefined],
  ["service", "old", true, undefined],
  ["service", "vision-jobs", true, "vision"],
  ["service", "others", true, "vision"],
] as const)(
  "%s %s is confined: %s, to the workspace %s, also by its name alone",
  (kind, name, confined, workspace) => {
    const principal = find(kind, name);
    assert(principal !== null);
    expect([isConfined(principal), principal.workspace]).toEqual([confined, workspace]);
    expect(confinementOf(principal)).toEqual(confinementByName(mesh, name));
  },
);

it.each([
  ["user", "stranger"],
  ["user", "rex"],
  ["admin", "rex"],
  ["service", "revoked"],
  ["service", "olga"],
] as const)("%s %s has no rights", (kind, name) => {
  expect(find(kind, name)).toBeNull();
});

it("gives an expired token no rights", () => {
  expect(findPrincipal(mesh, { name: "deploy", credential: { kind: "service" } }, 1)).toBeNull();
});

it("does not take a node for the user of its name", () => {
  expect(find("daemon", "ada")?.role).toBe("owner");
});

it("keeps an operator's token with a lower role out of the operator's Unix accounts", () => {
  const principal = find("user", "olga", { roleMax: "contributor" });
  assert(principal !== null);
  expect(confinementOf(principal)).toEqual({
    confined: true,
    account: { kind: "mesh", name: "olga", uid: 7 },
  });
  for (const runAs of ["root", "olga", "sudoer"])
    expect(whyNotAs(mesh, principal, { runAs })).toMatch(/only the role contributor/);
});

it("lets users below operator name only their own account", () => {
  const [ada, olga] = [find("user", "ada"), find("user", "olga")];
  assert(ada !== null && olga !== null);
  expect(whyNotAs(mesh, ada, { runAs: "ada" })).toBeNull();
  expect(whyNotAs(mesh, ada, {})).toBeNull();
  expect(whyNotAs(mesh, olga, { runAs: "root" })).toBeNull();
  expect(whyNotAs(mesh, ada, { runAs: "root" })).toMatch(/^runAs root: ada may run jobs as the user ada/);
});

it.each([
  ["ada", { confined: true }, "contributor"],
  ["deploy", {}, "operator"],
  ["root", {}, "owner"],
  ["revoked", { confined: true }, undefined],
] as const)("finds the present rights of %s for work without a credential", (name, stored, role) => {
  expect(findSubmitterRights(mesh, name, stored, 0)?.role).toBe(role);
});
