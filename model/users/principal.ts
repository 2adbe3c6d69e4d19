import { z } from "zod";
import { defined } from "../defined.ts";
import type { ApiToken } from "../tokens/api-token.ts";
import type { Account } from "./account.ts";
import { mayDo, USER_ROLES, type UserRecord, type UserRole } from "./user.ts";

/** How a name was authenticated. Jobs and sweeps keep it, so that their submitter's later rights can be found. */
export type Credential = z.infer<typeof credentialSchema>;

export const credentialSchema = z
  .object({
    /**
     * - `user`: a login, with the rights of the user's record.
     * - `admin`: from `init`, `join` or `credentials`. An owner, until a user's record takes the name.
     * - `daemon`: a node's own certificate.
     * - `service`: an API token with a name of its own.
     */
    kind: z.enum(["user", "admin", "daemon", "service"]),
    /** The role of a personal token, which acts as its user. */
    roleMax: z.enum(USER_ROLES).exactOptional(),
  })
  .readonly();

/** The result of authentication. */
export interface Subject {
  readonly name: string;
  readonly credential: Credential;
}

export interface Access {
  readonly role: UserRole;
  /** The only workspace that the role is for; absent for all. */
  readonly workspace?: string;
}

/** A caller with its effective rights. */
export interface Principal extends Subject, Access {
  /** The account of its jobs; absent if each node decides. */
  readonly account?: Account;
  /** A personal token without its user's rights on the machines. The user's Unix accounts may hold those rights. */
  readonly isReduced?: true;
}

export interface KnownUsers {
  readonly people?: readonly UserRecord[];
  readonly apiTokens?: readonly ApiToken[];
  readonly userIsolation?: boolean;
  readonly ownJobsOnly?: boolean;
}

/** The subject's rights at `now` (Unix ms); null if it has none: it is unknown, removed, revoked or expired. */
export function findPrincipal(mesh: KnownUsers | null, subject: Subject, now: number): Principal | null {
  switch (subject.credential.kind) {
    case "daemon":
      return { ...subject, role: "owner" };
    case "service":
      return findService(mesh, subject, now);
    case "user":
    case "admin":
      return findUser(mesh, subject);
  }
}

/** The user or service that an API token acts as. */
export function subjectOfToken(mesh: KnownUsers | null, { personal, name, by, role }: ApiToken): Subject {
  if (!personal) return { name, credential: { kind: "service" } };
  const hasRecord = mesh?.people?.some((user) => user.name === by) === true;
  return { name: by, credential: { kind: hasRecord ? "user" : "admin", roleMax: role } };
}

/** Whether the access includes this role for the whole mesh. */
export function hasMeshRole({ role, workspace }: Access, needed: UserRole): boolean {
  return workspace === undefined && mayDo(role, needed);
}

/** Whether its jobs run only under accounts without special rights. A role for one workspace gives none on the machines. */
export function isConfined(access: Access): boolean {
  return !hasMeshRole(access, "operator");
}

/** Whether the access covers the things of a workspace, or with undefined those that all share. */
export function seenBy({ workspace: only }: Access): (workspace: string | undefined) => boolean {
  return (workspace) => only === undefined || workspace === undefined || workspace === only;
}

/** Whether the user gets the uploads and the variables of that submitter's jobs. An operator may run commands in any job. */
export function mayLookInto(user: Principal, submitter: string | undefined): boolean {
  return user.name === submitter || mayDo(user.role, "operator");
}

/** Why `ownJobsOnly` keeps the principal from changing this thing of `owner`; null if it does not. */
export function whyNotOwn(
  mesh: KnownUsers | null,
  { name, role }: Principal,
  thing: string,
  owner = name,
): string | null {
  if (mesh?.ownJobsOnly !== true || owner === name || mayDo(role, "operator")) return null;
  return `${thing} belongs to ${owner}, and in this mesh contributors change only their own work (own-jobs-only); ask ${owner} or an operator`;
}

/** The account of a user's jobs; undefined if each node decides. */
export function accountOfUser(mesh: KnownUsers | null, user: UserRecord): Account | undefined {
  return user.account ?? (isConfined(user) ? isolatedAccount(mesh, user) : undefined);
}

function findUser(mesh: KnownUsers | null, subject: Subject): Principal | null {
  const { kind, roleMax = "owner" } = subject.credential;
  const user = mesh?.people?.find(({ name }) => name === subject.name);
  if (user === undefined ? kind !== "admin" : user.removed !== undefined) return null;
  const whole: Access = user ?? { role: "owner" };
  const access = defined({ role: lesserRole(whole.role, roleMax), workspace: whole.workspace });
  const isReduced = isConfined(access) && !isConfined(whole);
  const account = user && (isReduced ? isolatedAccount(mesh, user) : accountOfUser(mesh, user));
  return { ...subject, ...access, ...defined({ account }), ...(isReduced && { isReduced }) };
}

/** A token never allows more than its creator may do today. */
function findService(mesh: KnownUsers | null, subject: Subject, now: number): Principal | null {
  const token = mesh?.apiTokens?.find(({ name }) => name === subject.name);
  if (token === undefined || token.expiresAt <= now) return null;
  const creator = findUser(mesh, { name: token.by, credential: { kind: "admin" } });
  if (creator === null) return null;
  const role = lesserRole(creator.role, token.role);
  const access = defined({ role, workspace: creator.workspace ?? token.workspace });
  // An owner makes tokens for several teams. Those with fewer rights than their creator must not share an account.
  const account = isConfined(access) === isConfined(creator) ? creator.account : isolatedAccount(mesh, token);
  return { ...subject, ...access, ...defined({ account }) };
}

function isolatedAccount(mesh: KnownUsers | null, { name, uid }: UserRecord | ApiToken): Account | undefined {
  return mesh?.userIsolation === true && uid !== undefined ? { kind: "mesh", name, uid } : undefined;
}

function lesserRole(one: UserRole, other: UserRole): UserRole {
  return mayDo(one, other) ? other : one;
}
