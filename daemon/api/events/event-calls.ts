import { isLater, type MeshEvent } from "../../../model/events/mesh-event.ts";
import type { Event } from "../../../proto/gen/gpumesh/v1/Event.ts";
import type { ListEventsReply } from "../../../proto/gen/gpumesh/v1/ListEventsReply.ts";
import type { ListEventsRequest__Output } from "../../../proto/gen/gpumesh/v1/ListEventsRequest.ts";
import { seenBy, type Principal } from "../../../model/users/principal.ts";
import { Visibility } from "../../../state/visibility.ts";
import type { EventTrail } from "../../state-store/event-trail.ts";
import type { ApiContext } from "../api-context.ts";
import { freshStore } from "../api-context.ts";
import { toPublicEvent } from "../../../state/events/public-event.ts";

const EVENTS_MAX = 1_000;

export const listEventsOf =
  (trail: Pick<EventTrail, "all">) =>
  async (
    context: ApiContext,
    request: ListEventsRequest__Output,
    user: Principal,
  ): Promise<ListEventsReply> => {
    const view = (await freshStore(context)).view();
    const isSeen = seenBy(user);
    const all = trail.all();
    const found = withoutHiddenNodes(all, Visibility.forUser(view, user)).filter(
      (event) => isSeen(event.workspace) && isWanted(event, request),
    );
    return pageOfEvents(found, request, all.at(-1)?.id ?? "", (event) => toPublicEvent(view, event));
  };

/** A follower gives `after` and no limit. It gets the oldest events, so that it misses none when many come at once. */
export function pageOfEvents(
  found: readonly MeshEvent[],
  { after, limit }: Pick<ListEventsRequest__Output, "after" | "limit">,
  newest: string,
  show = (event: MeshEvent): MeshEvent => event,
): ListEventsReply {
  if (after === "" || limit > 0) {
    const count = limit > 0 ? Math.min(limit, EVENTS_MAX) : EVENTS_MAX;
    return { events: found.slice(-count).map(show).map(present), newest };
  }
  return {
    events: found.slice(0, EVENTS_MAX).map(show).map(present),
    newest: found[EVENTS_MAX - 1]?.id ?? newest,
  };
}

/** Events outlast machines and pools, so the events themselves must tell whose machine a node was. */
function withoutHiddenNodes(events: readonly MeshEvent[], visibility: Visibility): readonly MeshEvent[] {
  if (visibility.showsAll) return events;
  const foreign = new Set(
    events
      .filter(({ kind, workspace }) => kind === "pool.machine" && !visibility.showsWorkspace(workspace))
      .flatMap(({ nodes = [] }) => nodes),
  );
  return events.filter(
    ({ job, pool, nodes = [] }) =>
      job !== undefined ||
      (visibility.showsPool(pool) && nodes.every((node) => visibility.showsNode(node) && !foreign.has(node))),
  );
}

function isWanted(event: MeshEvent, wish: ListEventsRequest__Output): boolean {
  const { jobId, node, pool, sinceMs, after, kind = "" } = wish;
  if (!event.kind.startsWith(kind)) return false;
  if (event.at < sinceMs || (after !== "" && !isLater(event.id, after))) return false;
  if (jobId !== 0 && event.job !== jobId && event.array !== jobId) return false;
  if (node !== "" && event.nodes?.some((name) => name === node) !== true) return false;
  return pool === "" || String(event.pool) === pool;
}

function present({ id, at, kind, job, nodes = [], pool, user = "", text }: MeshEvent): Event {
  return { id, atMs: at, kind, jobId: job ?? 0, nodes: [...nodes], pool: pool ?? "", user, text };
}
