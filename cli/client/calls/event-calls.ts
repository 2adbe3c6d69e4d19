import { setTimeout } from "node:timers/promises";
import type { Event__Output } from "../../../proto/gen/gpumesh/v1/Event.ts";
import type { ListEventsReply__Output } from "../../../proto/gen/gpumesh/v1/ListEventsReply.ts";
import type { Connection } from "../connection.ts";

const POLL_MS = 1_000;

/** After a reply with this many events, more may wait. */
const EVENTS_MAX = 1_000;

/** Which events; all that are given must fit. */
export interface EventsOptions {
  /** A job, or an array with its members. */
  readonly job?: number;
  readonly node?: string;
  readonly pool?: string;
  /** Unix ms. */
  readonly sinceMs?: number;
  /** Only this many, the newest; at most 1000, which is also the default. */
  readonly limit?: number;
}

export interface EventCalls {
  /** What has happened to jobs, nodes, pools and the lead, the oldest first. */
  events(options?: EventsOptions): Promise<readonly Event__Output[]>;
  /** The same, and then each new event within about a second, also after the leader has changed. Ends on abort. */
  followEvents(options?: EventsOptions & { readonly signal?: AbortSignal }): AsyncIterable<Event__Output>;
}

export function eventCalls(connection: Connection): EventCalls {
  const ask = ({ job = 0, ...options }: EventsOptions = {}, after = ""): Promise<ListEventsReply__Output> =>
    connection.unary("listEvents", { ...options, jobId: job, after });
  return {
    events: async (options) => (await ask(options)).events,
    async *followEvents({ signal, ...options } = {}) {
      let { events, newest } = await ask(options);
      const { limit: _, ...rest } = options;
      const isOver = (): boolean => signal?.aborted === true;
      while (!isOver()) {
        yield* events;
        if (events.length < EVENTS_MAX)
          await setTimeout(POLL_MS, null, signal === undefined ? {} : { signal }).catch(() => null);
        if (!isOver()) ({ events, newest } = await ask(rest, newest));
      }
    },
  };
}
