import { EVENT_KINDS, type EventKind, type MeshEvent } from "./mesh-event.ts";

/** Somebody wants to be told of events. The leader sends the messages. */
export interface Subscription {
  readonly name: string;
  /** Kinds of events, or groups such as `job`. */
  readonly on: readonly string[];
  /** Only the jobs of this user; absent for all. It does not limit events of other kinds. */
  readonly user?: string;
  readonly way: SubscriptionWay;
  /** The URL, address or command line, encrypted, because it may hold a password. */
  readonly sealed: string;
  /** The part that users may see. */
  readonly shown: string;
  readonly setBy: string;
  /** Unix ms. */
  readonly setAt: number;
  /** The id of the newest event that was told or was there before. */
  readonly told: string;
  /** The failures since the last message that arrived; absent for none. */
  readonly trouble?: DeliveryFailure;
}

export const SUBSCRIPTION_WAYS = ["webhook", "mail", "command"] as const;
export type SubscriptionWay = (typeof SUBSCRIPTION_WAYS)[number];

export interface DeliveryFailure {
  /** When the last try failed, Unix ms. */
  readonly at: number;
  readonly times: number;
  readonly message: string;
}

/** Sets or removes a subscription. */
export interface SetSubscription {
  readonly kind: "setSubscription";
  readonly at: number;
  readonly requestId: string;
  readonly name: string;
  /** Null removes it. */
  readonly wish: Pick<Subscription, "on" | "user" | "way" | "sealed" | "shown"> | null;
  readonly by: string;
}

/** The leader has tried to send a message. */
export interface NoteTold {
  readonly kind: "noteTold";
  readonly at: number;
  readonly name: string;
  /** The newest event of the message that arrived, or why none did. */
  readonly result: { readonly told: string } | { readonly failure: string };
}

const GROUPS = [...new Set(EVENT_KINDS.map(groupOf))];

/** What `Subscription.on` may contain. */
export const SUBSCRIPTION_TOPICS: readonly string[] = [...GROUPS, ...EVENT_KINDS];

/** The defaults of `notify add`, for owners and for other users. Stored subscriptions are recognised by these lists. */
export const FAILURE_EVENTS = ["job.failed", "node.lost", "node.unhealthy", "pool.trouble"];
export const OWN_JOB_EVENTS = ["job.succeeded", "job.failed", "job.cancelled", "job.idle", "job.hung"];

export function isAbout({ on, user }: Pick<Subscription, "on" | "user">, event: MeshEvent): boolean {
  const isNamed = on.includes(event.kind) || on.includes(groupOf(event.kind));
  // A preemption matters to its user, but is routine for the operator of a whole mesh.
  const isOwnPreemption = event.preempted === true && user !== undefined;
  const isImplied = (event.kind === "job.warning" || isOwnPreemption) && isDefault(on);
  if (!isNamed && !isImplied) return false;
  return user === undefined || event.user === undefined || event.user === user;
}

/** Clients send their default as a list. A stored one may lack `job.exportFailed`. */
function isDefault(on: readonly string[]): boolean {
  const kinds = on.filter((kind) => kind !== "job.exportFailed").join();
  return kinds === FAILURE_EVENTS.join() || kinds === OWN_JOB_EVENTS.join();
}

function groupOf(kind: EventKind): string {
  return kind.slice(0, kind.indexOf("."));
}
