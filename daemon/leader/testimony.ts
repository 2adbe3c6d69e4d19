import type { NodeId } from "../../model/ids.ts";
import { standing, type WitnessSets } from "../../model/node/witnesses.ts";
import { LEASE_MS } from "./timing.ts";

/**
 * The witnesses' judgement of a node. If there are two sets, it is that of the set in which the fewest found the node
 * silent.
 */
export interface Verdict {
  /**
   * At least half of each set of witnesses had answered no ping of the node for a lease before the question. More than
   * half must answer to hold a node, so the witnesses did not hold it. If the leader had not heard it either, its ranks
   * had no lease.
   */
  readonly silent: boolean;
  /** How many witnesses found the node silent, and how many would be enough. */
  readonly agree: number;
  readonly needed: number;
  /** Witnesses of the set that did not answer the leader. */
  readonly absent: readonly NodeId[];
  /**
   * The node is the only member of the set, so no other witness can testify. This happens to the first node of a new
   * mesh.
   */
  readonly alone: boolean;
}

/**
 * Decides whether a node is lost, from the answers of its witnesses.
 *
 * @param silentMs for how long each witness had answered no ping of the node, at least, by the node's own clock. All
 * values are counted back from the one time at which all witnesses were asked. Witnesses that did not answer are
 * missing.
 */
export function evaluateTestimony(
  node: NodeId,
  sets: WitnessSets,
  silentMs: ReadonlyMap<NodeId, number>,
): Verdict {
  const verdicts = standing(sets).map(({ members }) => {
    // A witness does not ping itself, so its own silence proves nothing.
    const others = members.filter((member) => member !== node);
    const agree = others.filter((member) => (silentMs.get(member) ?? 0) >= LEASE_MS).length;
    const needed = Math.ceil(members.length / 2);
    const absent = others.filter((member) => !silentMs.has(member));
    return { silent: agree >= needed, agree, needed, absent, alone: others.length < needed };
  });
  return verdicts.reduce((worst, verdict) =>
    verdict.agree - verdict.needed < worst.agree - worst.needed ? verdict : worst,
  );
}
