import type { ApiToken } from "../tokens/api-token.ts";
import type { JobSpec } from "../job/job.ts";
import { mayDo, type UserRecord } from "./user.ts";

interface KnownUsers {
  readonly people?: readonly UserRecord[];
  readonly apiTokens?: readonly ApiToken[];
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
  if (runAs === undefined || runAs === name || !isConfined(mesh, name)) return null;
  return `runAs ${runAs}: ${name} may run jobs as the user ${name}, or without runAs; others need the role operator`;
}
