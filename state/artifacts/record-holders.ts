import type { ApplyResult, Command } from "../../model/command.ts";
import { isDigest, parseLogsKey, type NoteCopies } from "../../model/copies.ts";
import { nodeId, type NodeId } from "../../model/ids.ts";
import { listStoredParts } from "../../model/job/checkpoint.ts";
import type { Code } from "../../model/job/job.ts";
import { storedContents } from "../../model/job/retention.ts";
import { namedDigests } from "../files/file-records.ts";
import { APPLIED } from "../refusal.ts";
import type { State } from "../state.ts";
import { releaseIfReported } from "./awaited-reports.ts";
import { COPIES } from "./catalogue.ts";
import { CatalogueLookup } from "./lookup.ts";
import { canHold } from "./placement.ts";
import { withoutNamedData } from "../../model/data/project-data.ts";
import { sweepUploads } from "../../model/job/sweep.ts";

export function noteCopies(state: State, command: NoteCopies): ApplyResult {
  const { at, changes, forget = [], surplus = [], emptied, reported, isAudit, isExpiry } = command;
  if (isAudit) state.files.audits += 1;
  forgetUnneeded(state, forget, at);
  for (const { id, node, isThere } of changes) {
    const known = state.files.copies.get(id) ?? { id, added: [], lacking: [] };
    const added = known.added.filter((name) => name !== node);
    const lacking = known.lacking.filter((name) => name !== node);
    (isThere ? added : lacking).push(node);
    // A new machine has taken the name of the one whose logs have expired.
    const isExpired = isExpiry ?? (parseLogsKey(id) === node ? undefined : known.isExpired);
    state.files.putCopies({ id, added, lacking, ...(isExpired && { isExpired }) });
  }
  for (const { id, node } of surplus) {
    const others = state.files.copies.get(id)?.added.filter((name) => name !== node && canHold(state, name));
    if ((others?.length ?? 0) >= COPIES) dropHolder(state, id, node);
  }
  if (reported !== undefined) noteReport(state, reported);
  const node = emptied === undefined ? undefined : state.nodes.get(emptied);
  if (node === undefined) return APPLIED;
  const { isWiped: _, leaving, ...rest } = node;
  if (leaving === undefined) state.putNode(rest);
  else
    state.putNode({
      ...rest,
      leaving: { since: leaving.since, by: leaving.by, ...(leaving.atOnce && { atOnce: true }) },
    });
  return APPLIED;
}

function noteReport(state: State, id: NodeId): void {
  const node = state.nodes.get(id);
  if (node?.owesReport === undefined) return;
  const { owesReport: _, ...settled } = node;
  state.putNode(settled);
  releaseIfReported(state);
}

/** Called before a command is applied. The result brings the records of holders up to date once it is accepted. */
export function prepareHolders(state: State, command: Command): () => void {
  const stored = storedBy(command);
  const released = command.kind === "noteCheckpoint" ? namedDigests(state.jobs.get(command.job)) : [];
  // Nodes may have deleted the copies that the record of an unneeded digest names.
  const stale = stored.filter(
    ({ id }) => state.files.copies.has(id) && !new CatalogueLookup(state, command.at).needs(id),
  );
  return () => {
    for (const { id } of stale) state.files.removeCopies(id);
    for (const content of stored) addHolders(state, content);
    forgetUnneeded(state, released, command.at);
    if (command.kind !== "forgetNode") return;
    for (const id of state.files.recordedOn(command.node))
      if (isDigest(id) || parseLogsKey(id) !== null) dropHolder(state, id, command.node);
  };
}

/** The uploads and checkpoints that the command brings. A job only refers to named data sets. */
function storedBy(command: Command): readonly Code[] {
  if (command.kind === "submitJob") return storedContents(withoutNamedData(command.spec));
  if (command.kind === "submitSweep") return storedContents(sweepUploads(command.sweep));
  if (command.kind === "setDataSet" || command.kind === "noteDownload")
    return command.content === null ? [] : [command.content];
  if (command.kind !== "noteCheckpoint") return [];
  const step = command.change?.kind === "adopted" ? command.change.step : command.step;
  return step === undefined ? [] : listStoredParts(step);
}

/** Further copies of a digest that has enough are only caches. */
function addHolders(state: State, { id, nodes }: Code): void {
  const { added = [], lacking = [] } = state.files.copies.get(id) ?? {};
  const safe = added.filter((node) => canHold(state, node)).length;
  const others = [...new Set(nodes)]
    .map(nodeId)
    .filter((node) => !added.includes(node) && (safe === 0 || !lacking.includes(node)));
  if (safe >= COPIES || others.length === 0) return;
  state.files.putCopies({
    id,
    added: [...added, ...others],
    lacking: lacking.filter((node) => !others.includes(node)),
  });
}

function dropHolder({ files }: State, id: string, node: NodeId): void {
  const copies = files.copies.get(id);
  const isOther = (name: NodeId): boolean => name !== node;
  if (copies)
    files.putCopies({
      ...copies,
      added: copies.added.filter(isOther),
      lacking: copies.lacking.filter(isOther),
    });
}

/** A digest may have got a new owner since the leader looked. */
function forgetUnneeded(state: State, ids: Iterable<string>, at: number): void {
  const lookup = new CatalogueLookup(state, at);
  const unneeded = [...ids].filter((id) => !(isDigest(id) && lookup.needs(id)));
  for (const id of unneeded) state.files.removeCopies(id);
}
