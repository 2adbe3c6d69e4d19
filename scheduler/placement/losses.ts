import { covers, gpuPartOf, thousandthsEach, WHOLE_GPU } from "../../model/job/gpu-part.ts";
import type { PoolId } from "../../model/ids.ts";
import type { JobSpec, NodeShape } from "../../model/job/job.ts";
import { isEnoughFor } from "../../state/capacity.ts";
import { requestOf } from "../../state/indexes/job-index.ts";
import type { NodeGroup } from "../../state/indexes/node-index.ts";
import type { RequestedShape } from "../../state/indexes/shape-index.ts";
import type { PlanView } from "../../state/planning/what-if.ts";
import { freeFor, type Traits } from "../../state/planning/free-capacity.ts";

/**
 * What other jobs lose when a job takes its share of a node, in thousandths of a GPU: free GPUs there that jobs like
 * those so far could use before and not afterwards, and free GPUs for which too few CPU slots remain.
 *
 * A shape counts as often as jobs have asked for it, and more if little of the pool can serve it. Both are taken when
 * a plan first asks, so one plan scores all its jobs alike.
 */
export class Losses {
  readonly #view: LossView;
  readonly #pools = new Map<PoolId, PoolLosses>();

  constructor(view: LossView) {
    this.#view = view;
  }

  /** The loss for each node that has capacity for this job. */
  by(spec: JobSpec, groups: () => Iterable<NodeGroup>): (node: Traits) => number {
    const pool = this.#pools.get(spec.pool) ?? new PoolLosses(this.#view, spec.pool, groups());
    this.#pools.set(spec.pool, pool);
    return pool.by(spec);
  }
}

export type LossView = Pick<PlanView, "asked" | "poolSize">;

class PoolLosses {
  readonly #shapes: readonly RequestedShape[];
  /** What a thousandth of a GPU counts that jobs of each shape can use no more. */
  readonly #weights: readonly number[];
  readonly #slotsPerThousandth: number;
  /** What was found so far, by the job's request. */
  readonly #known = new Map<string, WeakMap<Traits, number>>();

  constructor(view: LossView, pool: PoolId, groups: Iterable<NodeGroup>) {
    const { count, slotsPerThousandth, shapes } = view.asked.in(pool);
    const totals = new Float64Array(shapes.length);
    for (const { traits, size } of groups) {
      if (traits.pool !== pool || !traits.isReady || freeIn(traits, 0) === 0) continue;
      const usable = usableOn(traits, shapes);
      // Each plan comes here for each kind of node and shape, and an iterator would take five times as long.
      for (let at = 0; at < usable.length; at++) totals[at] = (totals[at] ?? 0) + size * (usable[at] ?? 0);
    }
    const all = view.poolSize(pool).gpus * WHOLE_GPU;
    this.#shapes = shapes;
    this.#weights = shapes.map((asked, at) => {
      const total = totals[at] ?? 0;
      return total === 0 ? 0 : (asked.count / count) * (all / total);
    });
    this.#slotsPerThousandth = slotsPerThousandth;
  }

  by(spec: JobSpec): (node: Traits) => number {
    const request = requestOf(spec);
    const known = this.#known.get(request) ?? new WeakMap<Traits, number>();
    this.#known.set(request, known);
    return (node) => {
      const loss = known.get(node) ?? this.#between(node, capacityAfter(node, spec.shape));
      known.set(node, loss);
      return loss;
    };
  }

  #between(before: Traits, after: LossInputs): number {
    let lost = this.#stranded(after) - this.#stranded(before);
    const usable = usableOn(before, this.#shapes);
    for (const [at, weight] of this.#weights.entries()) {
      const [asked, could] = [this.#shapes[at], usable[at] ?? 0];
      if (asked !== undefined && could > 0 && weight > 0)
        lost += weight * (could - usableIn(after, asked.shape));
    }
    return Math.round(lost);
  }

  /** Free GPUs without CPU slots, if all jobs take as many slots for a GPU as jobs did so far. */
  #stranded(capacity: LossInputs): number {
    if (this.#slotsPerThousandth === 0) return 0;
    return Math.max(0, freeIn(capacity, 0) - capacity.freeSlots / this.#slotsPerThousandth);
  }
}

/** What a loss depends on. */
type LossInputs = Pick<Traits, "use" | "freeGpus" | "parts" | "freeSlots">;

/** A cache: most nodes stay as they are from one plan to the next, and the shapes of their pool only become more. */
const knownUsable = new WeakMap<Traits, number[]>();

/** `usableIn` for each of the shapes that the node's pool has so far. */
function usableOn(node: Traits, shapes: readonly RequestedShape[]): readonly number[] {
  let known = knownUsable.get(node);
  if (known === undefined) knownUsable.set(node, (known = []));
  for (let at = known.length; at < shapes.length; at++) {
    const asked = shapes[at];
    const isKind = node.kind !== null && asked?.takes(node.kind.gpus) === true;
    known.push(isKind ? usableIn(node, asked.shape) : 0);
  }
  return known;
}

/** The free thousandths of all GPUs that could serve a job of this shape; 0 where it does not fit. */
function usableIn(capacity: LossInputs, shape: NodeShape): number {
  if (shape.kind === "wholeNode" && capacity.use !== "idle") return 0;
  const gpus = freeFor(capacity, gpuPartOf(shape));
  return isEnoughFor(shape, gpus, capacity.freeSlots, 0) ? freeIn(capacity, thousandthsEach(shape)) : 0;
}

/** The free thousandths of all GPUs of which at least this much is free. */
function freeIn({ freeGpus, parts }: LossInputs, least: number): number {
  let free = freeGpus * WHOLE_GPU;
  for (const part of parts)
    if (part.kind === "fraction" && part.thousandths >= least) free += part.thousandths;
  return free;
}

/** What is left once a job of this shape has its share: see `gpusFor`, which takes the smallest part that is enough. */
function capacityAfter({ freeGpus, parts, freeSlots }: Traits, shape: NodeShape): LossInputs {
  if (shape.kind === "wholeNode") return { use: "whole", freeGpus: 0, parts: [], freeSlots: 0 };
  const part = gpuPartOf(shape);
  const capacity = { use: "shared", freeGpus, parts, freeSlots: freeSlots - shape.slots } as const;
  if (part === null) return { ...capacity, freeGpus: freeGpus - shape.gpus };
  if (part.kind === "mig") return capacity;
  const at = parts.findLastIndex((free) => covers(free, part));
  const begun = parts[at];
  const left = (begun?.kind === "fraction" ? begun.thousandths : WHOLE_GPU) - part.thousandths;
  const others = begun === undefined ? parts : parts.toSpliced(at, 1);
  return {
    ...capacity,
    freeGpus: begun === undefined ? freeGpus - 1 : freeGpus,
    parts: [...others, { kind: "fraction", thousandths: left }],
  };
}
