import { gpuPartOf } from "../model/job/gpu-part.ts";
import type { JobId, NodeId } from "../model/ids.ts";
import { activeAttempt, type JobRecord, type ReservedPart, type NodeShape } from "../model/job/job.ts";
import { memoryHeldBy } from "../model/node/node.ts";
import { isEnoughFor, isLargeEnough, type Allocation } from "../state/capacity.ts";
import { gpusFor, gpusLeftBy, freeCapacityOf, type FreeCapacity } from "../state/planning/free-capacity.ts";

interface Amount {
  readonly gpus: number;
  readonly slots: number;
  readonly memoryMiB: number;
}

const NOTHING: Amount = { gpus: 0, slots: 0, memoryMiB: 0 };

/** A job that may have to leave, and what that costs: see `lostWork`. */
export interface Victim {
  readonly job: JobRecord;
  readonly price: number;
}

/** The jobs that are about to leave their nodes, and how much of what they leave is promised to other jobs. */
export class PendingReleases {
  readonly #leaving = new Set<JobId>();
  readonly #owed = new Map<NodeId, Amount>();
  /** The nodes where more or less will be free than before, oldest first. A node may stand here more than once. */
  readonly changed: NodeId[] = [];

  constructor(leaving: Iterable<JobRecord>) {
    for (const job of leaving) this.leave(job);
  }

  leave(job: JobRecord): void {
    this.#leaving.add(job.id);
    for (const { node } of activeAttempt(job)?.parts ?? []) this.changed.push(node);
  }

  /** Promises more of what becomes free. */
  owe(parts: readonly ReservedPart[]): void {
    for (const { node, gpus, slots, memoryMiB = 0 } of parts) {
      const before = this.#owed.get(node) ?? NOTHING;
      this.#owed.set(node, {
        gpus: before.gpus + gpus,
        slots: before.slots + slots,
        memoryMiB: before.memoryMiB + memoryMiB,
      });
      this.changed.push(node);
    }
  }

  isLeaving(job: JobId): boolean {
    return this.#leaving.has(job);
  }

  /** The holders of the node that do not leave. */
  staying(node: FreeCapacity): readonly Allocation[] {
    return node.holders.filter(({ job }) => !this.isLeaving(job));
  }

  /** Whether the node has capacity for this shape once all leaving jobs have left, and the jobs `besides` too. */
  makePlace(node: FreeCapacity, shape: NodeShape, besides: readonly JobId[] = []): boolean {
    const owed = this.#owed.get(node.record.id) ?? NOTHING;
    const isGone = ({ job }: Allocation): boolean => this.#leaving.has(job) || besides.includes(job);
    const part = gpuPartOf(shape);
    // Parts of GPUs cannot be added up.
    const isParted = part !== null || node.holders.some((holder) => holder.part !== null);
    const left = isParted
      ? freeCapacityOf(
          node.record,
          node.holders.filter((holder) => !isGone(holder)),
        )
      : null;
    let gpus = (left === null ? node.traits.freeGpus : gpusFor(left, part).length) - owed.gpus;
    let slots = node.traits.freeSlots - owed.slots;
    let memoryMiB = node.traits.freeMemoryMiB - owed.memoryMiB;
    for (const holder of node.holders) {
      if (isGone(holder)) {
        if (left === null) gpus += gpusLeftBy(node, holder);
        slots += holder.slots;
        memoryMiB += memoryHeldBy(node.record, holder);
      } else if (holder.wholeNode || shape.kind === "wholeNode") return false;
    }
    return shape.kind === "wholeNode"
      ? isLargeEnough(node.record, shape)
      : isEnoughFor(shape, gpus, slots, memoryMiB);
  }

  /**
   * Of victims that free capacity on all of the nodes, those that are needed for it. Spares the most expensive victims
   * first.
   */
  needed(nodes: readonly FreeCapacity[], shape: NodeShape, victims: readonly Victim[]): readonly Victim[] {
    let needed = victims;
    for (const victim of victims.toSorted((a, b) => b.price - a.price)) {
      const others = needed.filter((other) => other !== victim);
      const ids = others.map(({ job }) => job.id);
      if (nodes.every((node) => this.makePlace(node, shape, ids))) needed = others;
    }
    return needed;
  }
}
