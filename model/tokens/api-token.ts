import type { UserRole } from "../users/user.ts";

/** With this a script may call the HTTPS port. The mesh keeps only the hash of its secret. */
export interface ApiToken {
  readonly id: string;
  /** Its jobs go by this name. No two tokens that are valid share it. */
  readonly name: string;
  /** SHA-256, base64url. */
  readonly secretHash: string;
  readonly role: UserRole;
  /** The same as for a user. */
  readonly workspace?: string;
  /** The same as for a user. */
  readonly uid?: number;
  /** Unix ms, as `expiresAt`. */
  readonly at: number;
  readonly expiresAt: number;
  /** The user who made it. It ends with that user's access. */
  readonly by: string;
  /** It acts as that user, and its name is `USER/NAME`. */
  readonly personal?: true;
  /** The secret is that of a link, which gives the token to the first who opens it before this time (Unix ms). */
  readonly linkUntil?: number;
}

/** The mesh keeps at most so many; expired ones are dropped first. */
export const API_TOKENS_MAX = 1_000;

/** So that no user takes all. */
export const PERSONAL_TOKENS_MAX = 20;

/* The commands about tokens; see Command. */

export type ApiTokenCommand = CreateApiToken | OpenLink | RevokeApiToken;

export interface CreateApiToken {
  readonly kind: "createApiToken";
  readonly at: number;
  readonly requestId: string;
  readonly token: Omit<ApiToken, "at">;
}

/** Gives the token of a link its own secret. */
export interface OpenLink {
  readonly kind: "openLink";
  readonly at: number;
  readonly id: string;
  readonly secretHash: string;
}

export interface RevokeApiToken {
  readonly kind: "revokeApiToken";
  readonly at: number;
  readonly requestId: string;
  readonly name: string;
}
