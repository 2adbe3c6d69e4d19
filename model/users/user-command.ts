import type { UserRole } from "./user.ts";
import type { NodeAccount } from "./account.ts";

/* The commands about users; see Command. */

export type UserAccessCommand = SetPerson | RemovePerson | LogIn;

/** Gives somebody access, or changes what that user may do. */
export interface SetPerson {
  readonly kind: "setPerson";
  readonly at: number;
  readonly requestId: string;
  readonly name: string;
  /** Absent to keep the present one, or for a new user to be a contributor. */
  readonly role?: UserRole;
  /** The only workspace that the role is for. Null for all; absent to keep what is, and for a new user all. */
  readonly workspace?: string | null;
  /** Null ends the mapping; absent to keep it. */
  readonly account?: NodeAccount | null;
  readonly by: string;
  /** With this the user can log in on one more machine. */
  readonly token?: { readonly id: string; readonly secretHash: string; readonly expiresAt: number };
}

export interface RemovePerson {
  readonly kind: "removePerson";
  readonly at: number;
  readonly requestId: string;
  readonly name: string;
  readonly by: string;
}

/** Somebody has shown a token for a user, and gets that user's credentials. */
export interface LogIn {
  readonly kind: "logIn";
  readonly at: number;
  readonly requestId: string;
  readonly tokenId: string;
  readonly secretHash: string;
}
