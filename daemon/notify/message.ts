import { backoffMs } from "../../runtime/backoff.ts";
import { isLater, type MeshEvent } from "../../model/events/mesh-event.ts";
import { isAbout, type Subscription } from "../../model/events/subscription.ts";

/** Several events in one message. */
export interface Message {
  /** The oldest first, the newest ones if there are too many. */
  readonly events: readonly MeshEvent[];
  /** How many older ones were left out. */
  readonly more: number;
}

/** Then the message goes out, even if more happens. */
const COLLECT_MS = 2_000;
/** The least time between two messages, so that a bad night fills no inbox. */
export const GAP_MS = 30_000;
export const EVENTS_MAX = 100;
export const BACKOFF = { firstMs: 10_000, maxMs: 3_600_000 } as const;

/**
 * The message that is due now; null for none.
 *
 * @param sentAt when the last message to this place went out; 0 for never
 */
export function messageFor(
  subscription: Subscription,
  events: readonly MeshEvent[],
  now: number,
  sentAt: number,
): Message | null {
  const { told, trouble } = subscription;
  if (now < sentAt + GAP_MS) return null;
  if (trouble !== undefined && now < trouble.at + backoffMs(BACKOFF, trouble.times)) return null;
  const undelivered: MeshEvent[] = [];
  // The newest events are at the end, and usually all others were told.
  for (let at = events.length - 1; at >= 0; at--) {
    const event = events[at];
    if (event === undefined || !isLater(event.id, told)) break;
    if (isAbout(subscription, event)) undelivered.push(event);
  }
  const oldest = undelivered.at(-1);
  if (oldest === undefined || now < oldest.at + COLLECT_MS) return null;
  const shown = undelivered.slice(0, EVENTS_MAX).toReversed();
  return { events: shown, more: undelivered.length - shown.length };
}
