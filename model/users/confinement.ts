import type { JobSpec } from "../job/job.ts";
import { findPrincipal, isConfined, type Credential, type KnownUsers, type Principal } from "./principal.ts";
import { mayDo } from "./user.ts";

/** The fields of a job or sweep that follow from its submitter. */
export type Confinement = Pick<JobSpec, "confined" | "account" | "credential">;

export function confinementOf(principal: Principal): Confinement {
  const { account } = principal;
  return { ...(isConfined(principal) && { confined: true }), ...(account && { account }) };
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

/** The rights that the submitter of a stored job or sweep has now; null for none. */
export function findSubmitterRights(
  mesh: KnownUsers | null,
  name: string,
  stored: Confinement,
  now: number,
): Principal | null {
  const credential = stored.credential ?? inferCredential(mesh, name, stored);
  return findPrincipal(mesh, { name, credential }, now);
}

/** For stored work that has no credential. Confined work of an unknown name is that of a revoked token. */
function inferCredential(mesh: KnownUsers | null, name: string, { confined }: Confinement): Credential {
  if (mesh?.people?.some((user) => user.name === name) === true) return { kind: "user" };
  const isToken = mesh?.apiTokens?.some((token) => token.name === name) === true;
  return { kind: isToken || confined ? "service" : "admin" };
}

/** The number of users and tokens that may submit jobs, and whose jobs are confined. */
export function countConfined(mesh: KnownUsers | null): number {
  const users = mesh?.people?.filter(({ removed }) => removed === undefined) ?? [];
  return [...users, ...(mesh?.apiTokens?.filter(({ personal }) => !personal) ?? [])].filter(
    (one) => mayDo(one.role, "contributor") && isConfined(one),
  ).length;
}

/** Why the principal may not run the job under the account that it names; null if that is allowed. */
export function whyNotAs(
  mesh: KnownUsers | null,
  principal: Principal,
  { runAs }: Pick<JobSpec, "runAs">,
): string | null {
  if (runAs === undefined || !isConfined(principal)) return null;
  const { name, role, account, isReduced } = principal;
  if (isReduced) return `runAs ${runAs}: this token of ${name} has only the role ${role}; leave out runAs`;
  const own = account?.kind === "node" ? account.name : name;
  const isTaken = account?.kind !== "node" && mesh?.people?.some((one) => one.account?.name === own) === true;
  if (runAs === own)
    return isTaken ? `runAs ${runAs}: another user is mapped to that account; leave out runAs` : null;
  return `runAs ${runAs}: ${name} may run jobs as the user ${own} or without runAs; other accounts require the operator role`;
}
