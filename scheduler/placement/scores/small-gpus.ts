import type { Traits } from "../../../state/planning/free-capacity.ts";
import type { Score } from "../score.ts";

/** Prefers the GPUs with the least memory, so that larger ones stay free for jobs that ask for them. */
export const smallGpus: Score = (a, b) => memoryOf(a) - memoryOf(b);

/** Breaks ties between kinds of nodes in a fixed order. */
export const byKind: Score = (a, b) => {
  const [key, otherKey] = [a.kind?.key ?? "", b.kind?.key ?? ""];
  return key < otherKey ? -1 : Number(key > otherKey);
};

function memoryOf({ kind }: Traits): number {
  return kind?.gpus.sizes[0] ?? 0;
}
