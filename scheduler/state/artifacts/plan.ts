import type { NodeId } from "../../model/ids.ts";
import { nodeTimeoutMs } from "../../model/job/pause.ts";
import { stays } from "../files/results.ts";
import { formatOf } from "../format.ts";
import type { StateView } from "../state-view.ts";
import { holdersOf, namedMembers, type Artifact } from "./catalogue.ts";
import { canHold, durability, DURABILITY, replicaCandidates } from "./placement.ts";
import type { ResultPart } from "../../model/job/results.ts";

/** A reboot should move no terabytes. So repair waits for a lost holder as long as the copy would take at this rate. */
const WAIT_BYTES_PER_MS = 10_000;

export interface DueCopy {
  readonly artifact: Artifact;
  /** `evacuation`: the machine that made these results waits to be deleted. `orphan`: it is gone already. */
  readonly why: "repair" | "evacuation" | "orphan";
  /** Unix ms; 0 for at once. */
  readonly notBefore: number;
  /** The copies on ready nodes that stay. */
  readonly safe: number;
}

/**
 * The copies that are missing and can be made, the most urgent first. An artifact has its number of copies on ready nodes
 * that stay, and one of them is as durable as any in the mesh.
 */
export function dueCopies(view: StateView, artifacts: Iterable<Artifact>): readonly DueCopy[] {
  const offer = offerOf(view);
  const due = Iterator.from(artifacts).flatMap((artifact) => {
    const one = dueCopy(view, offer, artifact);
    return one === null ? [] : [one];
  });
  return due.toArray().toSorted((a, b) => a.safe - b.safe);
}

/** One of these nodes should get the copy. The best comes first. */
export function targetsOf(view: StateView, { artifact, why, safe }: DueCopy): readonly NodeId[] {
  const holders = holdersOf(view, artifact);
  const job = artifact.job === undefined ? undefined : view.jobs.get(artifact.job);
  const floor = safe < artifact.copies ? DURABILITY.away : bestOf(view, holders);
  const isMove = why !== "repair" || artifact.copies === 1;
  const fits = (node: NodeId): boolean => (isMove ? stays(view, node) : durability(view, node) > floor);
  return replicaCandidates(view, job, why === "repair" ? holders : [], fits);
}

/** The ready nodes from which it can be copied. */
export function sourcesOf(view: StateView, artifact: Artifact): readonly NodeId[] {
  const named =
    artifact.encoding.kind === "folders" ? holdersOf(view, artifact) : namedMembers(view, artifact);
  return named.filter((node) => view.nodes.get(node)?.state.kind === "ready");
}

/** The artifacts that would have no copy on a ready node that stays, if this one went now. */
export function lastCopies(
  view: StateView,
  artifacts: Iterable<Artifact>,
  node: NodeId,
): readonly Artifact[] {
  return [...artifacts].filter((artifact) => {
    const holders = holdersOf(view, artifact);
    return holders.includes(node) && !holders.some((other) => other !== node && canHold(view, other));
  });
}

/** How many nodes can hold copies, and the durability of the best. */
interface Offer {
  readonly nodes: number;
  readonly best: number;
}

function offerOf(view: StateView): Offer {
  const nodes = [...view.nodes.keys()].filter((node) => canHold(view, node));
  return { nodes: nodes.length, best: bestOf(view, nodes) };
}

function bestOf(view: StateView, nodes: readonly NodeId[]): number {
  return Math.max(DURABILITY.going, ...nodes.map((node) => durability(view, node)));
}

function dueCopy(view: StateView, offer: Offer, artifact: Artifact): DueCopy | null {
  const { encoding, copies } = artifact;
  const holders = holdersOf(view, artifact);
  const safe = holders.filter((node) => canHold(view, node)).length;
  const why = encoding.kind === "folders" && !encoding.isInput ? whyMoved(view, encoding.part) : null;
  if (why !== null) return { artifact, why, notBefore: 0, safe };
  const lacksCopy = safe < Math.min(copies, offer.nodes);
  const isExposed = copies > 1 && bestOf(view, holders) < offer.best;
  if (!(lacksCopy || isExposed) || !canRepair(view, artifact, holders)) return null;
  return { artifact, why: "repair", notBefore: waitsUntil(view, artifact, holders), safe };
}

/** Null unless these results are at risk on a pool's machine that goes, or has gone. */
function whyMoved({ nodes, cloud }: StateView, { node, atRisk }: ResultPart): "evacuation" | "orphan" | null {
  const machine = cloud.machines.get(node);
  if (atRisk === undefined) return null;
  if (!nodes.has(node) || machine?.state.kind === "unwanted") return "orphan";
  return machine?.evacuatingSince === undefined ? null : "evacuation";
}

function canRepair(view: StateView, artifact: Artifact, holders: readonly NodeId[]): boolean {
  const { id, kind, job, encoding, copies } = artifact;
  // Older formats can record the copies of inputs, and of the checkpoints of jobs that have not ended.
  if (formatOf(view) < 4 && encoding.kind === "folders") return encoding.isInput;
  if (formatOf(view) < 4 && !(kind === "checkpoint" && job !== undefined && view.files.readers.has(job)))
    return false;
  if (copies === 1 && !holders.some((node) => view.nodes.get(node)?.leaving?.holdsArtifacts)) return false;
  if (sourcesOf(view, artifact).length > 0) return true;
  // `outputs.keep` makes copies of which the mesh learns only by asking.
  return encoding.kind === "folders" && copies > 1 && !encoding.part.lost && !view.files.copies.has(id);
}

/** Until when it pays to wait for a lost holder. */
function waitsUntil({ nodes, mesh }: StateView, { bytes }: Artifact, holders: readonly NodeId[]): number {
  if (holders.some((name) => nodes.get(name)?.leaving !== undefined)) return 0;
  const ends = holders
    .flatMap((name) => nodes.get(name) ?? [])
    .map((node) => {
      const waitMs = Math.min(bytes / WAIT_BYTES_PER_MS, nodeTimeoutMs({}, mesh?.nodeTimeoutMs, node));
      return node.state.kind === "lost" && !node.state.dead ? node.state.since + waitMs : 0;
    });
  return Math.max(0, ...ends);
}
