import { expect, it } from "vitest";
import { isConfined, whyNotAs, workspaceOf } from "./confinement.ts";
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
  people: [
    user("ada", "contributor"),
    user("olga", "operator"),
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

it.each([
  ["ada", true],
  ["olga", false],
  ["rex", true],
  ["nightly", true],
  ["deploy", false],
  ["old", true],
  ["root", false],
  ["vera", true],
  ["vision-jobs", true],
])("the jobs of %s are confined: %s", (name, expected) => {
  expect(isConfined(mesh, name)).toBe(expected);
});

it("knows the one workspace of users, and of tokens that they made", () => {
  const names = ["olga", "vera", "vision-jobs", "others", "root"];
  expect(names.map((name) => workspaceOf(mesh, name))).toEqual([null, "vision", "vision", "vision", null]);
});

it("lets users below operator name only their own account", () => {
  expect(whyNotAs(mesh, "ada", { runAs: "ada" })).toBeNull();
  expect(whyNotAs(mesh, "ada", {})).toBeNull();
  expect(whyNotAs(mesh, "olga", { runAs: "root" })).toBeNull();
  expect(whyNotAs(mesh, "ada", { runAs: "root" })).toMatch(/^runAs root: ada may run jobs as the user ada/);
});
