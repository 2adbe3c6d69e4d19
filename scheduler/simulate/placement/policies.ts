import type { Draw } from "./arrivals.ts";
import {
  emptyNode,
  freeGpuMilli,
  freeAfter,
  shapeOf,
  takes,
  type Scorer,
  type FreeResources,
} from "./machines.ts";
import type { ListedNode, ListedPod } from "./read-lists.ts";

/** The least share of the pods that the typical ones make up. */
const TYPICAL_SHARE = 0.95;

interface Typical {
  readonly pod: ListedPod;
  readonly share: number;
}

/**
 * Fragmentation gradient descent (Weng et al., USENIX ATC 2023), as pkg/simulator/plugin/fgd_score.go and
 * pkg/utils/frag.go of github.com/hkust-adsl/kubernetes-scheduler-simulator have it. It knows the whole list before
 * the first pod arrives.
 */
export function fgd(listed: readonly ListedPod[]): Scorer {
  const typical = typicalOf(listed);
  const known = new Map<FreeResources, number>();
  const fragments = (resources: FreeResources): number => {
    const sum = known.get(resources) ?? fragmentsOf(resources, typical);
    known.set(resources, sum);
    return sum;
  };
  return (before, pod) => {
    let best: { readonly score: number; readonly after: FreeResources } | null = null;
    for (const after of freeAfter(before, pod)) {
      const gain = (fragments(before) - fragmentsOf(after, typical)) / 1_000;
      const score = Math.floor(100 / (1 + Math.exp(-gain)));
      if (best === null || score > best.score) best = { score, after };
    }
    return best;
  };
}

/** `GetTypicalPods`: the most frequent shapes. */
function typicalOf(listed: readonly ListedPod[]): readonly Typical[] {
  const counts = [...Map.groupBy(listed, shapeOf).values()].toSorted((a, b) => b.length - a.length);
  const typical: (readonly ListedPod[])[] = [];
  let covered = 0;
  for (const pods of counts) {
    if (covered >= TYPICAL_SHARE * listed.length) break;
    typical.push(pods);
    covered += pods.length;
  }
  return typical.flatMap(([pod, ...others]) =>
    pod === undefined ? [] : [{ pod, share: (others.length + 1) / covered }],
  );
}

/** `NodeGpuShareFragAmountScore`: the free thousandths of GPUs that a typical pod cannot use. */
function fragmentsOf(resources: FreeResources, typical: readonly Typical[]): number {
  const free = freeGpuMilli(resources);
  if (free === 0) return 0;
  return typical.reduce((sum, { pod, share }) => sum + share * (free - usableBy(resources, pod)), 0);
}

function usableBy({ model, cpuMilli, gpus }: FreeResources, pod: ListedPod): number {
  if (pod.gpus === 0 || cpuMilli < pod.cpuMilli || !takes(pod.models, model)) return 0;
  const fitting = gpus.filter((free) => free >= pod.gpuMilli);
  return fitting.length < pod.gpus ? 0 : fitting.reduce((sum, free) => sum + free, 0);
}

/** `getBestFitScore` of best_fit_score.go, and the GPU with the smallest rest. */
export const bestFit: Scorer = (before, pod) => {
  const offers = freeAfter(before, pod).map((after) => ({ after, rest: restOf(before, after) }));
  const [first] = offers.toSorted((a, b) => a.rest - b.rest);
  if (first === undefined) return null;
  const { after } = first;
  const left = (0.5 * after.cpuMilli) / 128_000 + (0.5 * freeGpuMilli(after)) / 8_000;
  return { score: Math.trunc(100 * (1 - left)), after };
};

/** What is left of the GPU of which the pod takes a part. */
function restOf(before: FreeResources, after: FreeResources): number {
  const at = after.gpus.findIndex((free, place) => free !== before.gpus[place]);
  return after.gpus[at] ?? 0;
}

/** Places each pod on any node that has capacity for it, and on any of its GPUs. */
export function placeAnywhere(nodes: readonly ListedNode[], draw: Draw): (pod: ListedPod) => boolean {
  const all = nodes.map((node) => ({ resources: emptyNode(node), memoryMiB: node.memoryMiB }));
  return (pod) => {
    for (let left = all.length; left > 0; left--) {
      const at = draw(left);
      const [node, last] = [all[at], all[left - 1]];
      if (node === undefined || last === undefined) throw new Error("a draw is outside of the nodes");
      all[at] = last;
      all[left - 1] = node;
      const choices = node.memoryMiB < pod.memoryMiB ? [] : freeAfter(node.resources, pod);
      const resources = choices[draw(Math.max(1, choices.length))];
      if (resources === undefined) continue;
      node.resources = resources;
      node.memoryMiB -= pod.memoryMiB;
      return true;
    }
    return false;
  };
}
