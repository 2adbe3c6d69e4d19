import { instantAfter } from "../../model/clock-jump.ts";
import type { Command } from "../../model/command.ts";
import { isDigest, parseLogsKey, type NoteCopies } from "../../model/copies.ts";
import { hasNotice, type NodeRecord } from "../../model/node/node.ts";
import { nextPurge } from "../apply/purge.ts";
import type { StateView } from "../state-view.ts";
import { holdersOf, type Artifact } from "./catalogue.ts";
import { jobId } from "../../model/ids.ts";
import { decideDeletion } from "./gate.ts";
import { CatalogueLookup } from "./lookup.ts";
import { canHold, durability } from "./placement.ts";

/** Keeps an entry of the log small. */
const CHANGES_MAX = 1_000;

/** A spot machine may come back with its disk. It is forgotten after this time, or after the second if it had no notice. */
export const EVICTED_MS_MAX = 86_400_000;
export const LOST_SPOT_MS_MAX = 7 * EVICTED_MS_MAX;

/** The next command that keeps the state from growing with age; null for none. This reads every job. */
export function nextCleanUp(view: StateView, all: ReadonlyMap<string, Artifact>, at: number): Command | null {
  const emptying = nextEmptying(view, all, at);
  if (emptying !== null) return emptying;
  const lookup = new CatalogueLookup(view, at);
  const evicted = view.nodes.values().find((node) => isToBeForgotten(lookup, node));
  if (evicted !== undefined)
    return {
      kind: "removeNode",
      at,
      requestId: `evicted-${evicted.number}`,
      node: evicted.id,
      by: "gpumesh",
      atOnce: true,
    };
  const surplus = all
    .values()
    .flatMap((artifact) => findSurplus(view, artifact))
    .take(CHANGES_MAX)
    .toArray();
  return surplus.length > 0 ? { kind: "noteCopies", at, changes: [], surplus } : nextPurge(view, at);
}

/** A pool gives up its own machines. */
function isToBeForgotten(lookup: CatalogueLookup, node: NodeRecord): boolean {
  const { view, now } = lookup;
  const { id, state, facts, leaving } = node;
  if (state.kind !== "lost" || !facts?.spot || leaving || view.cloud.machines.has(id)) return false;
  return (
    instantAfter(view, state.since, hasNotice(node) ? EVICTED_MS_MAX : LOST_SPOT_MS_MAX) <= now &&
    view.allocationsOf(id).length === 0 &&
    decideDeletion(lookup, id, { kind: "eviction" }).kind === "delete"
  );
}

/** The least durable copies of an upload or a checkpoint that has too many, as after the return of a lost holder. */
function findSurplus(view: StateView, artifact: Artifact): NonNullable<NoteCopies["surplus"]> {
  const { id, copies } = artifact;
  if (!isDigest(id) || !view.files.copies.has(id)) return [];
  return holdersOf(view, artifact)
    .filter((node) => canHold(view, node))
    .toSorted((a, b) => durability(view, b) - durability(view, a))
    .slice(copies)
    .map((node) => ({ id, node }));
}

/** The next command that strikes a leaving or wiped node off the lists of holders, or forgets what nothing needs. Null for none. */
function nextEmptying(view: StateView, all: ReadonlyMap<string, Artifact>, at: number): NoteCopies | null {
  const lookup = new CatalogueLookup(view, at);
  for (const node of view.nodes.values()) {
    if (!isToBeEmptied(node) || !(node.isWiped ?? mayGo(lookup, node))) continue;
    const held = all
      .values()
      .filter((artifact) => holdersOf(view, artifact).includes(node.id))
      .toArray();
    const changes = held.slice(0, CHANGES_MAX).map(({ id }) => ({ id, node: node.id, isThere: false }));
    return { kind: "noteCopies", at, changes, ...(held.length <= CHANGES_MAX && { emptied: node.id }) };
  }
  const isNeeded = (id: string): boolean => {
    const job = /^\d+\./.test(id) ? view.jobs.get(jobId(Number.parseInt(id, 10))) : undefined;
    const origin = parseLogsKey(id);
    // A member announces its logs again.
    if (origin !== null && view.nodes.has(origin)) return true;
    if (isDigest(id)) return all.has(id) || lookup.needs(id);
    return all.has(id) || (job !== undefined && job.removed === undefined);
  };
  const forget = view.files.copies
    .keys()
    .filter((id) => !isNeeded(id))
    .take(CHANGES_MAX)
    .toArray();
  return forget.length === 0 ? null : { kind: "noteCopies", at, changes: [], forget };
}

export function isToBeEmptied({ leaving, isWiped }: NodeRecord): boolean {
  return leaving?.holdsArtifacts ?? isWiped ?? false;
}

function mayGo(lookup: CatalogueLookup, { id, leaving }: NodeRecord): boolean {
  if (lookup.view.allocationsOf(id).length > 0) return false;
  return leaving?.atOnce ?? decideDeletion(lookup, id, { kind: "removal" }).kind === "delete";
}
