import { randomUUID } from "node:crypto";
import type { ApiToken__Output } from "../../../proto/gen/gpumesh/v1/ApiToken.ts";
import type { CreateApiTokenReply__Output } from "../../../proto/gen/gpumesh/v1/CreateApiTokenReply.ts";
import type { ListAuditReply__Output } from "../../../proto/gen/gpumesh/v1/ListAuditReply.ts";
import type { Person__Output } from "../../../proto/gen/gpumesh/v1/Person.ts";
import type { SetPersonReply__Output } from "../../../proto/gen/gpumesh/v1/SetPersonReply.ts";
import type { Connection } from "../connection.ts";

export interface PersonOptions {
  /** `reader`, `contributor`, `operator` or `owner`. Default: the present one; a new user is a contributor. */
  readonly role?: string;
  /** The only workspace that the role is for; empty for all. Default: the present one, and for a new user all. */
  readonly workspace?: string;
  /** An existing account of the nodes for the user's jobs; empty to end the mapping. Default: the present one. */
  readonly account?: string;
  /** Accept a system account as `account`, other than root. */
  readonly allowSystemAccount?: boolean;
  /** Make a token with which the user can log in on one more machine. */
  readonly login?: boolean;
  /** How long that token is valid; 0 or left out: one day; at most 7 days. */
  readonly validMs?: number;
  readonly requestId?: string;
}

export interface ApiTokenOptions {
  /** The token acts as the caller, see `CreateApiTokenRequest`. */
  readonly personal?: boolean;
  /** The token is only good for one link to the dashboard: `URL/#link=TOKEN`. */
  readonly asLink?: boolean;
  /** `reader`, `contributor`, `operator` or `owner`. */
  readonly role: string;
  /** The only workspace that the role is for; left out: all. */
  readonly workspace?: string;
  /** 0 or left out: 90 days; at most 366 days. */
  readonly validMs?: number;
  readonly requestId?: string;
}

export interface AuditOptions {
  /** Only what this user or token did. */
  readonly user?: string;
  /** Only what happened since (Unix ms). */
  readonly sinceMs?: number;
  /** The most entries, the newest ones; 0 or left out: 1000. */
  readonly limit?: number;
}

export interface PeopleCalls {
  /** Gives somebody access to the mesh, or changes what that user may do. */
  setPerson(name: string, options?: PersonOptions): Promise<SetPersonReply__Output>;
  people(): Promise<readonly Person__Output[]>;
  /** Ends a user's access and connections at once. Jobs go on. */
  removePerson(name: string, options?: { readonly requestId?: string }): Promise<void>;
  /** Makes a token with which a script may call the mesh over HTTPS. */
  createApiToken(name: string, options: ApiTokenOptions): Promise<CreateApiTokenReply__Output>;
  apiTokens(): Promise<readonly ApiToken__Output[]>;
  /** Ends a token at once. */
  revokeApiToken(name: string, options?: { readonly requestId?: string }): Promise<void>;
  /** Who changed what, and who was refused, the oldest first. */
  audit(options?: AuditOptions): Promise<ListAuditReply__Output>;
}

export function peopleCalls(connection: Connection): PeopleCalls {
  return {
    setPerson(name, { requestId = randomUUID(), ...options } = {}) {
      return connection.unary("setPerson", { requestId, name, ...options });
    },
    async people() {
      const reply = await connection.unary("listPeople", {});
      return reply.people;
    },
    async removePerson(name, { requestId = randomUUID() } = {}) {
      await connection.unary("removePerson", { requestId, name });
    },
    createApiToken(name, { requestId = randomUUID(), ...options }) {
      return connection.unary("createApiToken", { requestId, name, ...options });
    },
    async apiTokens() {
      const reply = await connection.unary("listApiTokens", {});
      return reply.tokens;
    },
    async revokeApiToken(name, { requestId = randomUUID() } = {}) {
      await connection.unary("revokeApiToken", { requestId, name });
    },
    audit: (options = {}) => connection.unary("listAudit", options),
  };
}
