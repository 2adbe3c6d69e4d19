import type { NodeId, PoolId } from "../ids.ts";
import { formatInstant } from "../text/instant.ts";

/** What a join token says beyond its secret and its end. */
export interface JoinTerms {
  /** The pool of the machines that join with it, unless they name their own; absent for the default pool. */
  readonly pool?: PoolId;
  /** The machines are spot VMs, unless they say otherwise. */
  readonly spot?: true;
  /** The only node that may join with it. */
  readonly node?: NodeId;
  /** How many machines may join with it; absent for any number. */
  readonly uses?: number;
  /** Nodes cannot join with it: this user can log in. */
  readonly person?: { readonly name: string; readonly number: number };
  /** The user who made it. */
  readonly by?: string;
}

/** A machine may join if it shows the secret behind `secretHash` (SHA-256, base64url) before `expiresAt` (Unix ms). */
export interface JoinToken extends JoinTerms {
  readonly id: string;
  readonly secretHash: string;
  readonly expiresAt: number;
  /** How many machines have joined with it. */
  readonly used?: number;
  readonly revoked?: { readonly at: number; readonly by: string };
}

/** The next step for somebody whose token no longer admits machines. */
const NEXT = "make a new one on a machine of the mesh: gpumesh join-token";

/** Why the token does not admit this node; null if it does, or if it only has no uses left. */
export function whyNotValid(token: JoinToken, node: NodeId, at: number): string | null {
  const { id, expiresAt, revoked } = token;
  if (revoked !== undefined)
    return `join token ${id} was revoked by ${revoked.by} at ${formatInstant(revoked.at)}; ${NEXT}`;
  if (token.person !== undefined) return `token ${id} is for a user; log in with: gpumesh login TOKEN`;
  if (at >= expiresAt) return `join token ${id} has expired (${formatInstant(expiresAt)}); ${NEXT}`;
  if (token.node !== undefined && token.node !== node)
    return `join token ${id} is only for node ${token.node}: join with --name ${token.node}, or ${NEXT}`;
  return null;
}

/** Why nobody can log in with the token; null if somebody can, or if it has only been used. */
export function whyNotForLogin(
  { id, expiresAt, revoked, person: user }: JoinToken,
  at: number,
): string | null {
  if (user === undefined)
    return `token ${id} is a join token for machines: use it with gpumesh join, or ask an owner of the mesh for a login token`;
  const more = `ask an owner of the mesh: gpumesh user create ${user.name}`;
  if (revoked !== undefined)
    return `this token was revoked by ${revoked.by} at ${formatInstant(revoked.at)}; ${more}`;
  return at >= expiresAt ? `this token has expired (${formatInstant(expiresAt)}); ${more}` : null;
}

/** Why the token admits no further machine; null if it does. */
export function whyUsedUp({ id, uses, used = 0, person: user }: JoinToken): string | null {
  if (uses === undefined || used < uses) return null;
  if (user !== undefined)
    return `${user.name} has already used this single-use token; for another machine, ask an owner: gpumesh user create ${user.name}`;
  const machines = uses === 1 ? "one machine" : `${uses} machines`;
  return `join token ${id} is used up: it was valid for ${machines}; ${NEXT}`;
}
