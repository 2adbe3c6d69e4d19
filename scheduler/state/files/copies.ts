import { nodeId, type JobId, type NodeId } from "../../model/ids.ts";
import type { ResultPart } from "../../model/job/results.ts";
import type { StateView } from "../state-view.ts";
import type { PlanView } from "../planning/what-if.ts";
import { isOver } from "../sweep-outcome.ts";
import { neededInputs, resultParts, stays } from "./results.ts";

/** How likely files on a node are to be there later, from worst to best. */
const DURABILITY = { gone: 0, away: 1, spot: 2, scaled: 3, permanent: 4 } as const;

export interface DueCopy {
  readonly part: ResultPart;
  /** One of these nodes should get a copy. The best comes first. */
  readonly targets: readonly NodeId[];
  /** `input`: a job needs the files. `evacuation`: their machine waits to be deleted. `orphan`: it is gone already. */
  readonly why: "input" | "evacuation" | "orphan";
}

/** The copies that are missing, the most urgent first. */
export function* dueCopies(view: StateView): Generator<DueCopy> {
  yield* inputCopies(view);
  yield* evacuations(view);
}

function* evacuations(view: StateView): Generator<DueCopy> {
  const isTarget = (node: NodeId): boolean => stays(view, node) && durability(view, node) > DURABILITY.away;
  for (const [node, jobs] of view.files.atRisk) {
    const why = durability(view, node) === DURABILITY.gone ? "orphan" : "evacuation";
    if (why === "evacuation" && view.cloud.machines.get(node)?.evacuatingSince === undefined) continue;
    const targets = mostDurableFirst(view, [...view.nodes.keys()].filter(isTarget));
    for (const job of jobs)
      for (const part of view.files.copied.get(job)?.parts ?? [])
        if (part.node === node && part.atRisk !== undefined) yield { part, targets, why };
  }
}

/**
 * An input is on two ready nodes, one of which is as durable as any in the mesh. So is the best trial of a running sweep,
 * or a lost node would take away the sweep's result before anybody could use it.
 */
function* inputCopies(view: StateView): Generator<DueCopy> {
  const winners = [...view.sweeps.values()].flatMap((sweep) =>
    isOver(view, sweep) ? [] : (view.bestTrialOf(sweep.id) ?? []),
  );
  const parts = [...new Set([...neededInputs(view).keys(), ...winners])].flatMap((job) =>
    resultParts(view, job),
  );
  if (parts.length === 0) return;
  const isReady = (node: NodeId): boolean => durability(view, node) > DURABILITY.away;
  const ready = mostDurableFirst(view, [...view.nodes.keys()].filter(isReady));
  const best = Math.max(...ready.map((node) => durability(view, node)));
  const isBest = (node: NodeId): boolean => durability(view, node) === best;
  for (const part of parts) {
    const hasTwo = part.holders.filter(isReady).length >= 2;
    if (hasTwo && part.holders.some(isBest)) continue;
    const targets = ready.filter((node) => !part.holders.includes(node) && (!hasTwo || isBest(node)));
    if (targets.length > 0) yield { part, targets, why: "input" };
  }
}

/**
 * The nodes that scale-down must spare, each with a job that needs it: the most durable holder of each input and of
 * the newest checkpoint of every job that has not ended.
 */
export function lastHolders(view: PlanView): ReadonlyMap<NodeId, JobId> {
  const spared = new Map<NodeId, JobId>();
  const spare = (holders: readonly NodeId[], job: JobId): void => {
    const [best] = mostDurableFirst(view, holders);
    if (best !== undefined) spared.set(best, job);
  };
  for (const { id, steps } of view.files.readers.values())
    for (const { nodes } of steps?.at(-1)?.parts ?? []) spare(nodes.map(nodeId), id);
  for (const [source, reader] of neededInputs(view))
    for (const { holders } of resultParts(view, source)) spare(holders, reader);
  return spared;
}

function mostDurableFirst(view: PlanView, nodes: readonly NodeId[]): readonly NodeId[] {
  return nodes.toSorted((a, b) => durability(view, b) - durability(view, a));
}

function durability({ nodes, cloud }: PlanView, name: NodeId): number {
  const [node, machine] = [nodes.get(name), cloud.machines.get(name)];
  if (node === undefined || node.leaving !== undefined || machine?.state.kind === "unwanted")
    return DURABILITY.gone;
  if (node.state.kind !== "ready") return DURABILITY.away;
  if (node.facts?.spot === true) return DURABILITY.spot;
  return machine === undefined ? DURABILITY.permanent : DURABILITY.scaled;
}
