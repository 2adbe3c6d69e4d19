import type { ListedNode, ListedPod } from "./read-lists.ts";

/** Equal for pods that ask for the same, memory aside. */
export function shapeOf({ cpuMilli, gpus, gpuMilli, models }: ListedPod): string {
  return `${cpuMilli} ${gpus} ${gpuMilli} ${models}`;
}

/** What nodes of one type have free. Nodes with the same free parts share one object. */
export interface FreeResources {
  readonly model: string;
  readonly cpuMilli: number;
  /** The free thousandths of each GPU. */
  readonly gpus: readonly number[];
}

const WHOLE_GPU = 1_000;

/** The free resources after the pod was placed, one for each choice of GPUs; empty where it does not fit. Memory is not counted. */
export function freeAfter(resources: FreeResources, pod: ListedPod): readonly FreeResources[] {
  const cpuMilli = resources.cpuMilli - pod.cpuMilli;
  if (cpuMilli < 0) return [];
  if (pod.gpus === 0) return [{ ...resources, cpuMilli }];
  if (!takes(pod.models, resources.model)) return [];
  if (pod.gpuMilli < WHOLE_GPU) {
    return resources.gpus.flatMap((free, at) =>
      free < pod.gpuMilli
        ? []
        : [{ ...resources, cpuMilli, gpus: resources.gpus.with(at, free - pod.gpuMilli) }],
    );
  }
  let missing = pod.gpus;
  const gpus = resources.gpus.map((free) => (free === WHOLE_GPU && missing-- > 0 ? 0 : free));
  return missing > 0 ? [] : [{ ...resources, cpuMilli, gpus }];
}

/** Whether a pod that asks for these types takes this one. */
export function takes(models: string, model: string): boolean {
  return models === "" || models.split("|").includes(model);
}

export function freeGpuMilli({ gpus }: FreeResources): number {
  return gpus.reduce((sum, free) => sum + free, 0);
}

/** An empty node of the list. */
export function emptyNode({ model, cpuMilli, gpus }: ListedNode): FreeResources {
  return { model, cpuMilli, gpus: Array<number>(gpus).fill(WHOLE_GPU) };
}

/** Where one pod could go on a node: the resources that it leaves there, and how good that is. Higher is better. */
export interface ScoredPlacement {
  readonly score: number;
  readonly after: FreeResources;
}

/** The best offer of a node with these free resources; null where the pod does not fit. */
export type Scorer = (before: FreeResources, pod: ListedPod) => ScoredPlacement | null;

/**
 * Places pods by a scorer that sees one node alone. Of equally good nodes the one with the lowest name gets the pod, as in
 * `selectHost` of the public simulator. Judgements are kept, because most nodes are like others.
 */
export class Machines {
  readonly #nodes: readonly Machine[];
  readonly #byResources = new Map<string, Known>();
  /** A number for each shape of the pods seen. */
  readonly #shapes = new Map<string, number>();
  readonly #scorer: Scorer;

  constructor(nodes: readonly ListedNode[], scorer: Scorer) {
    this.#scorer = scorer;
    this.#nodes = nodes
      .toSorted((a, b) => (a.name < b.name ? -1 : 1))
      .map((node) => ({ resources: this.#known(emptyNode(node)), memoryMiB: node.memoryMiB }));
  }

  /** Places the pod; false where no node has capacity for it. */
  place(pod: ListedPod): boolean {
    const key = shapeOf(pod);
    const shape = this.#shapes.get(key) ?? this.#shapes.size;
    this.#shapes.set(key, shape);
    let best: { readonly offer: KnownOffer; readonly node: Machine } | null = null;
    for (const node of this.#nodes) {
      if (node.memoryMiB < pod.memoryMiB) continue;
      const offer = this.#offer(node.resources, pod, shape);
      if (offer !== null && (best === null || offer.score > best.offer.score)) best = { offer, node };
    }
    if (best === null) return false;
    best.node.resources = best.offer.after;
    best.node.memoryMiB -= pod.memoryMiB;
    return true;
  }

  #offer(before: Known, pod: ListedPod, shape: number): KnownOffer | null {
    const known = before.offers[shape];
    if (known !== undefined) return known;
    const found = this.#scorer(before.resources, pod);
    const offer = found === null ? null : { score: found.score, after: this.#known(found.after) };
    before.offers[shape] = offer;
    return offer;
  }

  #known(resources: FreeResources): Known {
    const key = `${resources.model} ${resources.cpuMilli} ${resources.gpus.join(" ")}`;
    const known = this.#byResources.get(key) ?? { resources, offers: [] };
    this.#byResources.set(key, known);
    return known;
  }
}

interface Machine {
  resources: Known;
  memoryMiB: number;
}

interface Known {
  readonly resources: FreeResources;
  /** By the number of the shape; null where it does not fit. */
  readonly offers: (KnownOffer | null | undefined)[];
}

interface KnownOffer {
  readonly score: number;
  readonly after: Known;
}
