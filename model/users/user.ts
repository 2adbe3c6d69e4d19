import type { NodeAccount } from "./account.ts";

/** The roles of users. Each role may do all that those before it may. */
export const USER_ROLES = ["reader", "contributor", "operator", "owner"] as const;
export type UserRole = (typeof USER_ROLES)[number];

/** A mesh keeps at most so many, those that were removed included. */
export const USERS_MAX = 1_000;

/** Somebody who was given access by name. */
export interface UserRecord {
  readonly name: string;
  /** Never used again: the credentials of an earlier user of this name have another one. */
  readonly number: number;
  /** A removed user had this name, so credentials without a number are revoked. */
  readonly isNameReused?: true;
  readonly role: UserRole;
  /** The only workspace that the role is for; absent for all. */
  readonly workspace?: string;
  /** Of the user's own account; absent until the mesh has user isolation. */
  readonly uid?: number;
  /** The user's jobs run under this account instead. */
  readonly account?: NodeAccount;
  readonly at: number;
  /** The user who granted the access. */
  readonly by: string;
  /** Set once the access has ended. The name stays, because credentials without a number may have it. */
  readonly removed?: { readonly at: number; readonly by: string };
}

export function mayDo(role: UserRole, needed: UserRole): boolean {
  return USER_ROLES.indexOf(role) >= USER_ROLES.indexOf(needed);
}

/** The number that new credentials of this name must carry; undefined if the name is enough. */
export function findRequiredNumber(
  users: readonly UserRecord[] | undefined,
  name: string,
): number | undefined {
  return users?.find((user) => user.name === name && user.isNameReused)?.number;
}

/** The name of a user's own token or notification, which no other user can take. */
export function personalName(user: string, name: string): string {
  return name.startsWith(`${user}/`) ? name : `${user}/${name}`;
}
