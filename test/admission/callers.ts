import type { ApiToken } from "../../model/tokens/api-token.ts";
import type { Credential } from "../../model/users/principal.ts";
import type { UserRole } from "../../model/users/user.ts";

/** One of each kind of credential, with the rights that the manual gives it. Tokens are made by `by`. */
export interface Caller {
  readonly title: string;
  readonly name: string;
  readonly kind: Credential["kind"];
  readonly token?: Pick<ApiToken, "role" | "by" | "workspace" | "personal">;
  readonly rights: "operator" | "contributor" | "one workspace" | "workspace operator" | "none";
}

export const USERS = [
  { name: "olga", role: "operator" },
  { name: "carl", role: "contributor" },
  { name: "ann", role: "contributor", workspace: "vision" },
  { name: "vera", role: "operator", workspace: "vision" },
  { name: "rita", role: "reader" },
  { name: "rex", role: "operator" },
] as const;

const personal = (by: string, role: UserRole) => ({ name: by, token: { by, role, personal: true } }) as const;

const BY_KIND: Record<Credential["kind"], readonly Omit<Caller, "kind">[]> = {
  admin: [
    { title: "the credentials of init", name: "root", rights: "operator" },
    { title: "credentials under a contributor's name", name: "carl", rights: "contributor" },
  ],
  daemon: [{ title: "a daemon", name: "one", rights: "operator" }],
  user: [
    { title: "an operator", name: "olga", rights: "operator" },
    { title: "a contributor", name: "carl", rights: "contributor" },
    { title: "a workspace's operator", name: "vera", rights: "workspace operator" },
    { title: "a reader", name: "rita", rights: "none" },
    { title: "a removed user", name: "rex", rights: "none" },
    { title: "an operator's token", ...personal("olga", "operator"), rights: "operator" },
    {
      title: "an operator's token with a lower role",
      ...personal("olga", "contributor"),
      rights: "contributor",
    },
    { title: "a demoted user's token", ...personal("ann", "operator"), rights: "one workspace" },
  ],
  service: [
    {
      title: "an operator's service token",
      name: "deploy",
      token: { by: "root", role: "operator" },
      rights: "operator",
    },
    {
      title: "a workspace's service token",
      name: "nightly",
      token: { by: "root", role: "contributor", workspace: "vision" },
      rights: "one workspace",
    },
    {
      title: "a revoked service token",
      name: "former",
      token: { by: "rex", role: "operator" },
      rights: "none",
    },
  ],
};

export const CALLERS = Object.entries(BY_KIND).flatMap(([kind, callers]) =>
  callers.map((caller) => ({ ...caller, kind }) as Caller),
);
