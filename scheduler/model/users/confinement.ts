import type { ApiToken } from "../tokens/api-token.ts";
import type { JobSpec } from "../job/job.ts";
import { mayDo, type UserRecord, type UserRole } from "./user.ts";
import type { Account } from "./account.ts";

interface KnownUsers {
  readonly people?: readonly UserRecord[];
  readonly apiTokens?: readonly ApiToken[];
  readonly userIsolation?: boolean;
  readonly ownJobsOnly?: boolean;
}

/**
 * Whether the jobs of this user or token run only under accounts without special rights. Names that never got a role belong
 * to users who have set up machines of the mesh, and may do everything.
 */
export function isConfined(mesh: KnownUsers | null, name: string): boolean {
  const user = mesh?.people?.find((one) => one.name === name);
  if (user !== undefined) return user.removed !== undefined || !isOperator(user);
  const token = mesh?.apiTokens?.find((one) => one.name === name);
  if (token === undefined) return false;
  return !isOperator(token) || isConfined(mesh, token.by);
}

/** The number of users and tokens that may submit jobs, and whose jobs are confined. */
export function countConfined(mesh: KnownUsers | null): number {
  const users = mesh?.people?.filter(({ removed }) => removed === undefined) ?? [];
  return [...users, ...(mesh?.apiTokens?.filter(({ personal }) => !personal) ?? [])].filter(
    (one) => mayDo(one.role, "contributor") && !isOperator(one),
  ).length;
}

/** The account for the jobs of this user or token; undefined if each node decides. */
export function accountOf(mesh: KnownUsers | null, name: string): Account | undefined {
  const user = mesh?.people?.find((one) => one.name === name);
  if (user?.account !== undefined) return user.account;
  const token = user === undefined ? mesh?.apiTokens?.find((one) => one.name === name) : undefined;
  // An owner makes tokens for several teams. Those with fewer rights than their creator must not share an account.
  if (token !== undefined && isConfined(mesh, name) === isConfined(mesh, token.by))
    return token.by === name ? undefined : accountOf(mesh, token.by);
  const uid = (user ?? token)?.uid;
  const isOwn = mesh?.userIsolation === true && uid !== undefined && isConfined(mesh, name);
  return isOwn ? { kind: "mesh", name, uid } : undefined;
}

/** The fields of a spec that follow from its submitter. */
export type Confinement = Pick<JobSpec, "confined" | "account">;

export function confinementOf(mesh: KnownUsers | null, name: string): Confinement {
  const account = accountOf(mesh, name);
  return { ...(isConfined(mesh, name) && { confined: true }), ...(account && { account }) };
}

/**
 * The spec under its submitter's confinement. A rerun comes with that of the earlier job, which stays only if an operator
 * reruns a confined job: that code must not gain the operator's rights.
 */
export function confine(spec: JobSpec, { confined, account }: Confinement): JobSpec {
  if (spec.confined === true && confined === undefined) return spec;
  const { account: _, ...rest } = spec;
  return { ...rest, ...(confined && { confined }), ...(account && { account }) };
}

/** The machines are not those of one workspace, so a role for one gives no rights on them. */
function isOperator({ role, workspace }: Pick<UserRecord, "role" | "workspace">): boolean {
  return workspace === undefined && mayDo(role, "operator");
}

/** The only workspace that this user or token may use; null for all. */
export function workspaceOf(mesh: KnownUsers | null, name: string): string | null {
  const user = mesh?.people?.find((one) => one.name === name);
  if (user !== undefined) return user.workspace ?? null;
  const token = mesh?.apiTokens?.find((one) => one.name === name);
  if (token === undefined) return null;
  return workspaceOf(mesh, token.by) ?? token.workspace ?? null;
}

/** Why this user or token may not run the job under the account that it names; null if that is allowed. */
export function whyNotAs(
  mesh: KnownUsers | null,
  name: string,
  { runAs }: Pick<JobSpec, "runAs">,
): string | null {
  if (runAs === undefined || !isConfined(mesh, name)) return null;
  const account = accountOf(mesh, name);
  const own = account?.kind === "node" ? account.name : name;
  const isTaken = account?.kind !== "node" && mesh?.people?.some((one) => one.account?.name === own) === true;
  if (runAs === own)
    return isTaken ? `runAs ${runAs}: another user is mapped to that account; leave out runAs` : null;
  return `runAs ${runAs}: ${name} may run jobs as the user ${own} or without runAs; other accounts require the operator role`;
}

/** The role of this user or token today, in its workspace. */
export function findRole(mesh: KnownUsers | null, name: string): UserRole {
  const user = mesh?.people?.find((one) => one.name === name);
  if (user !== undefined) return user.removed === undefined ? user.role : "reader";
  const token = mesh?.apiTokens?.find((one) => one.name === name);
  if (token === undefined) return "owner";
  const ofMaker = token.by === name ? "owner" : findRole(mesh, token.by);
  return mayDo(ofMaker, token.role) ? token.role : ofMaker;
}

/** Whether this user or token has the role, or a higher one, for the whole mesh. */
export function hasMeshRole(mesh: KnownUsers | null, name: string, role: UserRole): boolean {
  return workspaceOf(mesh, name) === null && mayDo(findRole(mesh, name), role);
}

/** Whether `ownJobsOnly` lets this user or token change the work of `owner`. */
export function mayChange(mesh: KnownUsers | null, name: string, owner = name): boolean {
  return mesh?.ownJobsOnly !== true || owner === name || mayDo(findRole(mesh, name), "operator");
}
