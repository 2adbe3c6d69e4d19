import { parseLogsKey, type NoteCopies } from "../../model/copies.ts";
import type { NodeRecord } from "../../model/node/node.ts";
import type { StateView } from "../state-view.ts";
import { holdersOf, type Artifact } from "./catalogue.ts";
import { lastCopies } from "./plan.ts";
import { supports } from "../../model/format.ts";
import { jobId, type NodeId } from "../../model/ids.ts";

/** Keeps an entry of the log small. */
const CHANGES_MAX = 1_000;

/** The artifacts that must move before the node may leave. The logs and ordinary results of a lost node do not hold it up. */
export function mustMove(
  view: StateView,
  artifacts: Iterable<Artifact>,
  { id, state }: NodeRecord,
): readonly Artifact[] {
  return lastCopies(view, artifacts, id).filter(({ copies }) => copies > 1 || state.kind === "ready");
}

/** Whether a pool keeps a machine that is lost or stopped: it has the last copy of more than logs and ordinary results. */
export function isWorthWaitingFor(view: StateView, artifacts: Iterable<Artifact>, node: NodeId): boolean {
  return (
    supports(view, "artifacts") &&
    lastCopies(view, artifacts, node).some(({ kind, copies }) => kind !== "logs" && copies > 1)
  );
}

/** The next command that strikes a leaving or wiped node off the lists of holders, or forgets what nothing needs. Null for none. */
export function nextEmptying(
  view: StateView,
  all: ReadonlyMap<string, Artifact>,
  at: number,
): NoteCopies | null {
  for (const node of view.nodes.values()) {
    if (!isToBeEmptied(node) || !(node.isWiped ?? mayGo(view, all, node))) continue;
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

function mayGo(view: StateView, all: ReadonlyMap<string, Artifact>, node: NodeRecord): boolean {
  if (view.allocationsOf(node.id).length > 0) return false;
  return node.leaving?.atOnce ?? mustMove(view, all.values(), node).length === 0;
}
