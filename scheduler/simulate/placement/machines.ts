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

/** The rooms after the pod was placed, one for each choice of GPUs; empty where it does not fit. Memory is not counted. */
export function freeAfter(room: FreeResources, pod: ListedPod): readonly FreeResources[] {
  const cpuMilli = room.cpuMilli - pod.cpuMilli;
  if (cpuMilli < 0) return [];
  if (pod.gpus === 0) return [{ ...room, cpuMilli }];
  if (!takes(pod.models, room.model)) return [];
  if (pod.gpuMilli < WHOLE_GPU) {
    return room.gpus.flatMap((free, at) =>
      free < pod.gpuMilli ? [] : [{ ...room, cpuMilli, gpus: room.gpus.with(at, free - pod.gpuMilli) }],
    );
  }
  let missing = pod.gpus;
  const gpus = room.gpus.map((free) => (free === WHOLE_GPU && missing-- > 0 ? 0 : free));
  return missing > 0 ? [] : [{ ...room, cpuMilli, gpus }];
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

/** Where one pod could go on a node: the room that it leaves there, and how good that is. Higher is better. */
export interface ScoredPlacement {
  readonly score: number;
  readonly after: FreeResources;
}

/** The best offer of a node with this room; null where the pod does not fit. */
export type Scorer = (before: FreeResources, pod: ListedPod) => ScoredPlacement | null;

/**
 * Places pods by a judge that sees one node alone. Of equally good nodes the one with the lowest name gets the pod, as in
 * `selectHost` of the public simulator. Judgements are kept, because most nodes are like others.
 */
export class Machines {
  readonly #nodes: readonly Machine[];
  readonly #rooms = new Map<string, Known>();
  /** A number for each shape of the pods seen. */
  readonly #shapes = new Map<string, number>();
  readonly #judge: Scorer;

  constructor(nodes: readonly ListedNode[], judge: Scorer) {
    this.#judge = judge;
    this.#nodes = nodes
      .toSorted((a, b) => (a.name < b.name ? -1 : 1))
      .map((node) => ({ room: this.#known(emptyNode(node)), memoryMiB: node.memoryMiB }));
  }

  /** Places the pod; false where no node has room for it. */
  place(pod: ListedPod): boolean {
    const key = shapeOf(pod);
    const shape = this.#shapes.get(key) ?? this.#shapes.size;
    this.#shapes.set(key, shape);
    let best: { readonly offer: KnownOffer; readonly node: Machine } | null = null;
    for (const node of this.#nodes) {
      if (node.memoryMiB < pod.memoryMiB) continue;
      const offer = this.#offer(node.room, pod, shape);
      if (offer !== null && (best === null || offer.score > best.offer.score)) best = { offer, node };
    }
    if (best === null) return false;
    best.node.room = best.offer.after;
    best.node.memoryMiB -= pod.memoryMiB;
    return true;
  }

  #offer(before: Known, pod: ListedPod, shape: number): KnownOffer | null {
    const known = before.offers[shape];
    if (known !== undefined) return known;
    const found = this.#judge(before.room, pod);
    const offer = found === null ? null : { score: found.score, after: this.#known(found.after) };
    before.offers[shape] = offer;
    return offer;
  }

  #known(room: FreeResources): Known {
    const key = `${room.model} ${room.cpuMilli} ${room.gpus.join(" ")}`;
    const known = this.#rooms.get(key) ?? { room, offers: [] };
    this.#rooms.set(key, known);
    return known;
  }
}

interface Machine {
  room: Known;
  memoryMiB: number;
}

interface Known {
  readonly room: FreeResources;
  /** By the number of the shape; null where it does not fit. */
  readonly offers: (KnownOffer | null | undefined)[];
}

interface KnownOffer {
  readonly score: number;
  readonly after: Known;
}
