import { isUnreachable, type NodeRecord } from "../../model/node/node.ts";
import type { StateView } from "../../state/state-view.ts";

/**
 * The node that should keep a copy of a single voter's log, as a learner, so that `mesh recover` works there. Null with
 * more voters, or if no node may have the state.
 *
 * These criteria decide, in order: ready, dedicated, already a learner, lower number.
 */
export function wantedStandby(
  view: StateView,
  voters: readonly number[],
  learners: readonly number[],
): number | null {
  if (voters.length !== 1) return null;
  const isReady = (node: NodeRecord): boolean => node.state.kind === "ready" && !isUnreachable(node);
  const isLearner = ({ number }: NodeRecord): boolean => learners.includes(number);
  const cost = (node: NodeRecord): number =>
    (isReady(node) ? 0 : 4) + (node.facts?.spot === true ? 2 : 0) + (isLearner(node) ? 0 : 1);
  const [best] = [...view.nodes.values()]
    .filter(({ number, vote }) => !voters.includes(number) && vote !== "barred")
    .filter((node) => node.leaving === undefined && (isReady(node) || isLearner(node)))
    .toSorted((a, b) => cost(a) - cost(b) || a.number - b.number);
  return best?.number ?? null;
}
