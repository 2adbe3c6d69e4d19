import { randomUUID } from "node:crypto";
import type { Subscription__Output } from "../../../proto/gen/gpumesh/v1/Subscription.ts";
import type { Connection } from "../connection.ts";

/** Who is told of which events. */
export interface SubscriptionWish {
  /** Kinds as in `MeshEvent`, or their groups: `job`, `node`, `pool`, `mesh`. */
  readonly on: readonly string[];
  /** Only the jobs of this user. */
  readonly user?: string;
  readonly way: "webhook" | "mail" | "command";
  /** A URL, an address, or a command line for the leader's machine. */
  readonly place: string;
}

export interface SubscriptionCalls {
  /** Has the leader tell somebody of events from now on; null ends that. */
  subscribe(
    name: string,
    wish: SubscriptionWish | null,
    options?: { readonly requestId?: string },
  ): Promise<void>;
  /** All of them, without URLs and command lines, but with the last failure. */
  subscriptions(): Promise<readonly Subscription__Output[]>;
}

export function subscriptionCalls(connection: Connection): SubscriptionCalls {
  return {
    async subscribe(name, wish, { requestId = randomUUID() } = {}) {
      await connection.unary("setSubscription", { requestId, name, ...wish, on: [...(wish?.on ?? [])] });
    },
    async subscriptions() {
      const reply = await connection.unary("listSubscriptions", {});
      return reply.subscriptions;
    },
  };
}
