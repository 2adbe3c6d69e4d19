import type { ListedNode, ListedPod } from "./read-lists.ts";

/** A whole number from 0 to `below` - 1. */
export type Draw = (below: number) => number;

/** The same numbers for the same seed (mulberry32). */
export function drawsOf(seed: number): Draw {
  let state = Math.imul(seed, 0x9e3779b1) >>> 0;
  return (below) => {
    state = (state + 0x6d2b79f5) >>> 0;
    let mixed = Math.imul(state ^ (state >>> 15), state | 1);
    mixed ^= mixed + Math.imul(mixed ^ (mixed >>> 7), mixed | 61);
    return Math.floor((((mixed ^ (mixed >>> 14)) >>> 0) / 2 ** 32) * below);
  };
}

/**
 * The pods in the order in which they arrive, and as many as ask for `tune` times the GPUs of the nodes. 0 leaves the
 * list as long as it is.
 *
 * This is the method of github.com/hkust-adsl/kubernetes-scheduler-simulator: pods are sorted by name and shuffled
 * (`SortClusterPods` in pkg/simulator/simulator.go), then random ones are removed, or drawn from the list once more
 * (`TunePodsByNodeTotalResource`). As there, the last draw is decided by one of its GPUs alone.
 */
export function arrivalsOf(
  listed: readonly ListedPod[],
  nodes: readonly ListedNode[],
  { tune, draw }: { readonly tune: number; readonly draw: Draw },
): readonly ListedPod[] {
  const sorted = listed.toSorted((a, b) => (a.name < b.name ? -1 : 1));
  const pods = [...sorted];
  for (let left = pods.length; left > 1; left--) swap(pods, left - 1, draw(left));
  const wanted = tune * capacityOf(nodes);
  let asked = pods.reduce((sum, pod) => sum + gpuMilliOf(pod), 0);
  if (tune === 0 || asked === 0 || asked === wanted) return pods;
  while (asked > wanted) asked -= pods.splice(draw(pods.length), 1).reduce((_, pod) => gpuMilliOf(pod), 0);
  if (pods.length < sorted.length) return pods;
  for (;;) {
    const pod = sorted[draw(sorted.length)];
    if (pod === undefined || asked + pod.gpuMilli > wanted) return pods;
    asked += gpuMilliOf(pod);
    pods.push(pod);
  }
}

/** All GPUs of the nodes, in thousandths. */
export function capacityOf(nodes: readonly ListedNode[]): number {
  return nodes.reduce((sum, { gpus }) => sum + gpus * 1_000, 0);
}

/** All that the pod asks for, in thousandths of GPUs. */
export function gpuMilliOf({ gpus, gpuMilli }: ListedPod): number {
  return gpus * gpuMilli;
}

function swap(list: ListedPod[], a: number, b: number): void {
  const [first, second] = [list[a], list[b]];
  if (first === undefined || second === undefined) throw new Error("a draw is outside of the list");
  list[a] = second;
  list[b] = first;
}
