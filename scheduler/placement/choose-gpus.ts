import { gpuPartOf } from "../../model/job/gpu-part.ts";
import type { Gpu, LinkStrengths } from "../../model/node/inventory.ts";
import type { NodeShape } from "../../model/job/job.ts";
import { gpusFor, type FreeCapacity } from "../../state/planning/free-capacity.ts";

/**
 * One pass of the search looks at this many sets at most, unfinished ones included. For 10 GPUs that is all of them;
 * with more GPUs the search may miss the best set.
 */
const SETS_MAX = 2_000;

/**
 * Which `count` GPUs of the node a job of this shape gets, or has a part of. Returns fewer where the node has fewer.
 */
export function chooseFor(node: FreeCapacity, shape: NodeShape, count: number): readonly string[] {
  const part = gpuPartOf(shape);
  return part === null
    ? chooseGpus(node.freeGpus, node.record.facts?.inventory.links, count)
    : gpusFor(node, part).slice(0, count);
}

/**
 * Which `count` of a node's free GPUs a job gets, as uuids in the order given. Returns all of them where there are no
 * more than that.
 *
 * One set is better than another by the first of these rules that tells them apart:
 * - The slowest link of the set is faster. The ranks of a collective operation wait for that link.
 * - The sum of its links is larger.
 * - Its links to the GPUs that stay free are weaker, so that linked GPUs stay free together.
 * - Its indexes are lower. So equal nodes give a gang the same GPUs, and network adapters on rails reach their
 *   counterparts.
 */
export function chooseGpus(
  free: readonly Gpu[],
  links: LinkStrengths | undefined,
  count: number,
): readonly string[] {
  const isOpen = links !== undefined && count > 0 && count < free.length;
  const chosen = isOpen ? bestLinked(free, links, count) : free.slice(0, count);
  return chosen.map(({ uuid }) => uuid);
}

/** A set of free GPUs, as positions in the list. */
interface Candidate {
  readonly places: readonly number[];
  /** Sum of the links within the set. */
  readonly inside: number;
  /**
   * Sum of the links from the set to all free GPUs. Where `inside` is equal, a smaller sum leaves more links to the
   * other GPUs.
   */
  readonly toAll: number;
}

function bestLinked(free: readonly Gpu[], links: LinkStrengths, count: number): readonly Gpu[] {
  const amongFree = free.map(({ index }) => free.map((other) => links[index]?.[other.index] ?? 0));
  let { best, refused } = bestFrom(Infinity, amongFree, count);
  while (best === null) ({ best, refused } = bestFrom(refused, amongFree, count));
  const { places } = best;
  return free.filter((_, place) => places.includes(place));
}

/** The best set without a link slower than `slowest`, and the fastest link that was refused. */
function bestFrom(
  slowest: number,
  links: LinkStrengths,
  count: number,
): { readonly best: Candidate | null; readonly refused: number } {
  let best = null as Candidate | null;
  let refused = -Infinity;
  let sets = 0;
  const places: number[] = [];
  const extend = (from: number, inside: number, toAll: number): void => {
    if (places.length === count) {
      if (best === null || (inside - best.inside || best.toAll - toAll) > 0)
        best = { places: [...places], inside, toAll };
      return;
    }
    const last = links.length - count + places.length;
    for (let place = from; place <= last && sets < SETS_MAX; place++) {
      const row = links[place] ?? [];
      let [sum, worst] = [inside, Infinity];
      for (const other of places) {
        const link = row[other] ?? 0;
        sum += link;
        worst = Math.min(worst, link);
      }
      if (worst < slowest) {
        refused = Math.max(refused, worst);
        continue;
      }
      sets++;
      const reach = row.reduce((all, link) => all + link, toAll);
      places.push(place);
      extend(place + 1, sum, reach);
      places.pop();
    }
  };
  extend(0, 0, 0);
  return { best, refused };
}
