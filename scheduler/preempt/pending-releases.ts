import { isCrowdedOut } from "../../model/job/disk-shortage.ts";
import { gpuPartOf } from "../../model/job/gpu-part.ts";
import type { JobId, NodeId } from "../../model/ids.ts";
import { activeAttempt, type JobRecord, type ReservedPart } from "../../model/job/job.ts";
import type { PreemptedAttempt, PreemptionRule } from "../../model/job/preemption.ts";
import { memoryHeldBy } from "../../model/node/node.ts";
import { isEnoughFor, isLargeEnough, type Allocation } from "../../state/capacity.ts";
import {
  gpusFor,
  gpusLeftBy,
  freeCapacityOf,
  type FreeCapacity,
} from "../../state/planning/free-capacity.ts";

const NO_PROMISES: readonly (readonly [JobId, ReservedPart])[] = [];

type Waiting = Pick<JobRecord, "spec" | "diskShortages">;

/** A job that may have to leave. */
export interface Victim extends Pick<PreemptedAttempt, "destination" | "returnsAt"> {
  readonly job: JobRecord;
  /** In GPU-seconds: see `costOfLeaving`, and the surcharges in victim-rules.ts. */
  readonly price: number;
  readonly rule: PreemptionRule;
}

/** The jobs that are about to leave their nodes, and how much of what they leave is promised to other jobs. */
export class PendingReleases {
  #leaving = new Set<JobId>();
  #beingLeft = new Set<NodeId>();
  #owed = new Map<NodeId, Map<JobId, ReservedPart>>();
  /** The nodes where more or less will be free than before, oldest first. A node may stand here more than once. */
  readonly changed: NodeId[] = [];

  leave(job: JobRecord): void {
    if (this.#leaving.has(job.id)) return;
    this.#leaving.add(job.id);
    for (const { node } of activeAttempt(job)?.parts ?? []) {
      this.#beingLeft.add(node);
      this.changed.push(node);
    }
  }

  /** Promises the job more of what becomes free. */
  owe(job: JobId, parts: readonly ReservedPart[]): void {
    for (const part of parts) {
      const owed = this.#owed.get(part.node) ?? new Map<JobId, ReservedPart>();
      this.#owed.set(part.node, owed.set(job, part));
      this.changed.push(part.node);
    }
  }

  /** Takes back the promise of these parts. */
  forgive(job: JobId, parts: readonly ReservedPart[]): void {
    for (const { node } of parts) {
      this.#owed.get(node)?.delete(job);
      this.changed.push(node);
    }
  }

  /** Returns a function that undoes all changes from now on. */
  checkpoint(): () => void {
    const [leaving, beingLeft, seen] = [
      new Set(this.#leaving),
      new Set(this.#beingLeft),
      this.changed.length,
    ];
    const owed = new Map(this.#owed.entries().map(([node, parts]) => [node, new Map(parts)]));
    return () => {
      [this.#leaving, this.#beingLeft, this.#owed] = [leaving, beingLeft, owed];
      for (const node of new Set(this.changed.slice(seen))) this.changed.push(node);
    };
  }

  isBeingLeft(node: NodeId): boolean {
    return this.#beingLeft.has(node);
  }

  isLeaving(job: JobId): boolean {
    return this.#leaving.has(job);
  }

  /** The holders of the node that do not leave. The reservation of a leaving job stays. */
  staying(node: FreeCapacity): readonly Allocation[] {
    return node.holders.filter((holder) => isReserved(holder) || !this.isLeaving(holder.job));
  }

  /** Whether the node has capacity for a part of this job once all leaving jobs have left, and the jobs `besides` too, with their reservations. */
  willFit(node: FreeCapacity, waiting: Waiting, besides: readonly JobId[] = []): boolean {
    const { shape } = waiting.spec;
    const needsIdleNode = shape.kind === "wholeNode" || isCrowdedOut(waiting, node.record.id);
    const isGone = (holder: Allocation): boolean =>
      (!isReserved(holder) && this.#leaving.has(holder.job)) ||
      besides.includes(holder.job) ||
      (holder.main !== undefined && besides.includes(holder.main));
    const part = gpuPartOf(shape);
    const left =
      part !== null || node.holders.some((holder) => isUncountable(holder, node))
        ? freeCapacityOf(
            node.record,
            node.holders.filter((holder) => !isGone(holder)),
          )
        : null;
    let gpus = left === null ? node.traits.freeGpus : gpusFor(left, part).length;
    let { freeSlots: slots, freeMemoryMiB: memoryMiB } = (left ?? node).traits;
    for (const [job, owed] of this.#owed.get(node.record.id) ?? NO_PROMISES) {
      if (besides.includes(job)) continue;
      gpus -= owed.gpus;
      slots -= owed.slots;
      memoryMiB -= owed.memoryMiB ?? 0;
    }
    for (const holder of node.holders) {
      if (!isGone(holder)) {
        if (holder.wholeNode || needsIdleNode) return false;
      } else if (left === null) {
        gpus += gpusLeftBy(node, holder);
        slots += holder.slots;
        memoryMiB += memoryHeldBy(node.record, holder);
      }
    }
    return shape.kind === "wholeNode"
      ? isLargeEnough(node.record, shape)
      : isEnoughFor(shape, gpus, slots, memoryMiB);
  }

  /**
   * Of victims that free capacity on all of the nodes, those that are needed for it. Spares the most expensive victims
   * first.
   */
  listNeeded(
    nodes: readonly FreeCapacity[],
    waiting: Waiting,
    victims: readonly Victim[],
    besides: readonly JobId[] = [],
  ): readonly Victim[] {
    let needed = victims;
    for (const victim of victims.toSorted((a, b) => b.price - a.price)) {
      const others = needed.filter((other) => other !== victim);
      const ids = [...others.map(({ job }) => job.id), ...besides];
      if (nodes.every((node) => this.willFit(node, waiting, ids))) needed = others;
    }
    return needed;
  }
}

/** Whether the allocation is a reservation on the draft, and no attempt. */
export function isReserved({ attempt }: Allocation): boolean {
  return attempt === 0;
}

/** Parts of GPUs cannot be added up. Nor can a hold on the whole node that lies over the shares of other jobs. */
function isUncountable(holder: Allocation, { holders }: FreeCapacity): boolean {
  return holder.part !== null || (holder.wholeNode && (isReserved(holder) || holders.length > 1));
}
