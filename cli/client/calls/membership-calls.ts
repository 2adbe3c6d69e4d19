import { randomUUID } from "node:crypto";
import { setTimeout } from "node:timers/promises";
import type { CreateJoinTokenReply__Output } from "../../../proto/gen/gpumesh/v1/CreateJoinTokenReply.ts";
import type { KeptJoinToken__Output } from "../../../proto/gen/gpumesh/v1/KeptJoinToken.ts";
import type { RemoveNodeReply__Output } from "../../../proto/gen/gpumesh/v1/RemoveNodeReply.ts";
import { ApiError } from "../api-error.ts";
import type { Connection } from "../connection.ts";

export type JoinToken = CreateJoinTokenReply__Output;

export interface JoinTokenOptions {
  /** 0 or left out: one hour; at most 7 days. */
  readonly validMs?: number;
  /** The pool of the machines that join with it, unless they name their own. */
  readonly pool?: string;
  /** The machines are spot VMs, unless they say otherwise. */
  readonly spot?: boolean;
  /** How many machines may join with it. Default: any number. */
  readonly uses?: number;
  /** The only node that may join with it. */
  readonly node?: string;
  readonly requestId?: string;
}

export interface RemovalOptions {
  /** Refuse the node before its jobs have stopped. They start elsewhere once it is proven that they have ended. */
  readonly atOnce?: boolean;
  /** Called with what the removal waits for, whenever that changes. */
  readonly onProgress?: (doing: string) => void;
  readonly requestId?: string;
}

export interface MembershipCalls {
  createJoinToken(options?: JoinTokenOptions): Promise<JoinToken>;
  /** The tokens that still admit machines, without their secrets. */
  joinTokens(): Promise<readonly KeptJoinToken__Output[]>;
  /** Ends a token at once. Machines that have joined with it stay. */
  revokeJoinToken(id: string): Promise<void>;
  /**
   * Removes a node from the mesh for good. Resolves when no daemon accepts anything of it any more. If nobody waits, the
   * mesh goes on by itself.
   */
  removeNode(
    node: string,
    options?: RemovalOptions,
  ): Promise<{
    /** Its disk holds a copy of the mesh's state, and with it the key of the mesh's authority. */
    readonly holdsKey: boolean;
    /** The first of the artifacts whose last copy went with it. */
    readonly lost: readonly string[];
    /** The pool that has ordered its machine; absent if a user has joined it. */
    readonly pool?: string;
  }>;
}

const REMOVAL_POLL_MS = 500;

export function membershipCalls(connection: Connection): MembershipCalls {
  return {
    createJoinToken: ({ requestId = randomUUID(), ...options } = {}) =>
      connection.unary("createJoinToken", { requestId, ...options }),
    async joinTokens() {
      const reply = await connection.unary("listJoinTokens", {});
      return reply.tokens;
    },
    async revokeJoinToken(id) {
      await connection.unary("revokeJoinToken", { id });
    },
    async removeNode(node, { atOnce = false, onProgress, requestId = randomUUID() } = {}) {
      const request = { requestId, node, atOnce };
      let before: Partial<RemoveNodeReply__Output> = {};
      for (;;) {
        const reply: RemoveNodeReply__Output = await connection
          .unary("removeNode", request)
          .catch((error: unknown) => {
            // This client belongs to the node itself, and the mesh now refuses both. If the only answer got lost, the disk may
            // hold the key.
            const isOwn = error instanceof ApiError && error.message.startsWith(`${node} was removed`);
            if (isOwn) return { doing: "", holdsKey: true, lost: [], ...before, done: true };
            throw error;
          });
        const holdsKey: boolean = reply.holdsKey || before.holdsKey === true;
        const lost: string[] = reply.lost.length > 0 ? reply.lost : (before.lost ?? []);
        const pool: string | undefined = reply.pool ?? before.pool;
        if (reply.done) return { holdsKey, lost, ...(pool && { pool }) };
        if (reply.doing !== before.doing) onProgress?.(reply.doing);
        before = { doing: reply.doing, holdsKey, lost, ...(pool && { pool }) };
        await setTimeout(REMOVAL_POLL_MS);
      }
    },
  };
}
