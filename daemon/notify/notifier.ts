import { errorMessage } from "../../runtime/errors.ts";
import type { Logger } from "../../runtime/logger.ts";
import type { Subscription } from "../../model/events/subscription.ts";
import { SUBSCRIPTION_OWNER, unsealInMesh } from "../security/sealing.ts";
import type { EventTrail } from "../state-store/event-trail.ts";
import type { Store } from "../state-store/store.ts";
import { messageFor, type Message } from "./message.ts";
import { toPublicEvent } from "../../state/events/public-event.ts";

/** Sends a message to a place: a URL, an address or a command line. Rejects with the reason, without secrets. */
export type Deliver = (
  way: Subscription["way"],
  place: string,
  message: Message & { readonly mesh: string },
) => Promise<void>;

export interface NotifierOptions {
  readonly store: Store;
  readonly events: Pick<EventTrail, "all">;
  readonly deliver: Deliver;
  readonly now: () => number;
  readonly log: Logger;
}

const CHECK_EVERY_MS = 1_000;
const FAILURE_LENGTH_MAX = 300;

/**
 * Delivers notifications at least once while this daemon leads. The cursor is committed after delivery, so a new leader
 * may repeat one. Returns the stop function.
 */
export function startNotifier({ store, events, deliver, now, log }: NotifierOptions): () => void {
  const busy = new Set<string>();
  const sentAt = new Map<string, number>();

  const send = async (subscription: Subscription, message: Message): Promise<void> => {
    const { name, way, sealed } = subscription;
    const { mesh } = store.view();
    const place = unsealInMesh(mesh, { owner: SUBSCRIPTION_OWNER, name }, sealed);
    const shown = message.events.map((event) => toPublicEvent(store.view(), event));
    const failure = await (
      place === null
        ? Promise.reject(new Error("add it again"))
        : deliver(way, place, { ...message, events: shown, mesh: mesh?.id ?? "" })
    ).then(
      () => null,
      (error: unknown) => errorMessage(error),
    );
    const told = message.events.at(-1)?.id ?? "";
    if (failure === null) sentAt.set(name, now());
    else log(`cannot send notification ${name}: ${failure}`, "warn");
    const result = failure === null ? { told } : { failure: failure.slice(0, FAILURE_LENGTH_MAX) };
    await store.propose({ kind: "noteTold", at: now(), name, result });
  };

  const check = (): void => {
    for (const subscription of store.view().mesh?.subscriptions ?? []) {
      const { name } = subscription;
      const last = sentAt.get(name) ?? 0;
      const message = busy.has(name) ? null : messageFor(subscription, events.all(), now(), last);
      if (message === null) continue;
      busy.add(name);
      send(subscription, message)
        .catch((error: unknown) => log(`notifications may be sent twice: ${String(error)}`, "warn"))
        .finally(() => busy.delete(name));
    }
  };
  const timer = setInterval(check, CHECK_EVERY_MS);
  return () => clearInterval(timer);
}
