import type { GpuKind, GpuTraits } from "../../model/job/gpu-kind.ts";
import { describeGpuPart, gpuPartOf, thousandthsEach } from "../../model/job/gpu-part.ts";
import type { PoolId } from "../../model/ids.ts";
import {
  isTerminal,
  type JobSpec,
  type JobSummary,
  type NodeShape,
  type SpecSummary,
} from "../../model/job/job.ts";
import { hasKind } from "../nodes/node-kind.ts";

/** Further shapes are ignored, because placement checks each shape against many nodes. */
const SHAPES_PER_POOL_MAX = 500;

/** A resource request per node, without memory. */
export class RequestedShape {
  readonly shape: NodeShape;
  /** How many nodes the jobs of this shape have asked for. Only the index changes it. */
  count = 0;
  readonly #gpu: GpuKind | undefined;
  readonly #known = new WeakMap<GpuTraits, boolean>();

  constructor({ shape, gpu }: Pick<JobSpec, "shape" | "gpu">) {
    const { memoryMiB: _, ...rest } = shape;
    this.shape = rest;
    this.#gpu = gpu;
  }

  /** Whether jobs of this shape run on such GPUs. */
  takes(gpus: GpuTraits): boolean {
    if (this.#gpu === undefined) return true;
    const known = this.#known.get(gpus) ?? hasKind(gpus, { shape: this.shape, gpu: this.#gpu });
    this.#known.set(gpus, known);
    return known;
  }
}

/** The resource requests of one pool's jobs. */
export interface RequestedShapes {
  /** Each keeps its place in the list. */
  readonly shapes: readonly RequestedShape[];
  /** The sum of their counts. */
  readonly count: number;
  /** CPU slots for each thousandth of a GPU, over all jobs; 0 if they asked for none. */
  readonly slotsPerThousandth: number;
}

/**
 * Counts what jobs ask for, pool by pool. A job counts from its first placement on, or once it has ended without one.
 * So its own submission does not change where it goes, and an earlier plan stays valid. Jobs without GPUs and those
 * with MIG devices do not count.
 */
export class ShapeIndex {
  readonly #pools = new Map<PoolId, PoolShapes>();

  in(pool: PoolId): RequestedShapes {
    return this.#pools.get(pool) ?? new PoolShapes();
  }

  move(before: JobSummary | undefined, job: JobSummary | undefined): void {
    const [old, now] = [
      before === undefined ? null : countedOf(before),
      job === undefined ? null : countedOf(job),
    ];
    if (old === now) return;
    if (now !== null) this.#add(now, 1);
    if (old !== null) this.#add(old, -1);
  }

  #add(spec: SpecSummary, sign: 1 | -1): void {
    const pool = this.#pools.get(spec.pool) ?? new PoolShapes();
    this.#pools.set(spec.pool, pool);
    pool.add(spec, sign * spec.nodeCount);
  }
}

class PoolShapes implements RequestedShapes {
  readonly shapes: RequestedShape[] = [];
  count = 0;
  #slots = 0;
  #thousandths = 0;
  readonly #byKey = new Map<string, RequestedShape>();

  get slotsPerThousandth(): number {
    return this.#thousandths === 0 ? 0 : this.#slots / this.#thousandths;
  }

  add(spec: SpecSummary, nodes: number): void {
    const key = keyOf(spec);
    const asked = this.#byKey.get(key) ?? new RequestedShape(spec);
    if (!this.#byKey.has(key)) {
      if (this.shapes.length >= SHAPES_PER_POOL_MAX) return;
      this.#byKey.set(key, asked);
      this.shapes.push(asked);
    }
    asked.count += nodes;
    this.count += nodes;
    const { shape } = asked;
    if (shape.kind === "wholeNode") return;
    this.#slots += nodes * shape.slots;
    this.#thousandths += nodes * shape.gpus * thousandthsEach(shape);
  }
}

/** Null for a job that does not count. */
function countedOf({ spec, attempts, state }: JobSummary): SpecSummary | null {
  const { shape } = spec;
  const isDecided = attempts > 0 || isTerminal(state);
  const hasGpus = shape.kind === "wholeNode" || shape.gpus > 0;
  return isDecided && hasGpus && gpuPartOf(shape)?.kind !== "mig" ? spec : null;
}

/** Equal for jobs that ask for the same, memory aside. */
function keyOf({ shape, gpu }: SpecSummary): string {
  const part = gpuPartOf(shape);
  const size = part === null ? "" : describeGpuPart(part);
  const each = shape.kind === "share" ? `${shape.gpus} ${shape.slots} ${size}` : `whole ${shape.gpusAtLeast}`;
  return gpu === undefined ? each : `${each} ${JSON.stringify(gpu)}`;
}
