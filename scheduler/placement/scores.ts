import type { JobSpec } from "../../model/job/job.ts";
import type { NodeGroup } from "../../state/indexes/node-index.ts";
import type { Draft } from "./draft.ts";
import type { Score } from "./score.ts";
import { memory } from "./scores/memory.ts";
import { pack } from "./scores/pack.ts";
import { reserved } from "./scores/reserved.ts";
import { sharedGpu } from "./scores/shared-gpu.ts";
import { byKind, smallGpus } from "./scores/small-gpus.ts";
import { spread } from "./scores/spread.ts";

/** The first score that prefers one of the two nodes decides. */
const PACKING: readonly Score[] = [sharedGpu, pack, smallGpus, byKind, memory];
const SPREADING: readonly Score[] = [spread, smallGpus, byKind];

/** Compares groups of nodes that all fit one request: negative where `a` is better. */
export type GroupOrder = (a: Pick<NodeGroup, "traits">, b: Pick<NodeGroup, "traits">) => number;

/** A job on a part of one node goes where other jobs lose least. The scores decide for all others, and among equals. */
export function orderFor(draft: Draft, spec: JobSpec, { breaksTies = true } = {}): GroupOrder {
  const isPart = spec.nodeCount === 1 && spec.shape.kind === "share" && spec.spread !== true;
  const loss = isPart ? draft.lossBy(spec) : () => 0;
  const all = spec.spread === true ? SPREADING : PACKING;
  const scores = breaksTies ? all : all.filter((score) => score !== byKind);
  return ({ traits: a }, { traits: b }) => {
    const first =
      reserved(a, b, spec) || Number(a.keepsFailing) - Number(b.keepsFailing) || loss(a) - loss(b);
    if (first !== 0) return first;
    for (const score of scores) {
      const order = score(a, b, spec);
      if (order !== 0) return order;
    }
    return 0;
  };
}
