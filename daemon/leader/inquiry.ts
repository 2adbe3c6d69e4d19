import { nodeId } from "../../model/ids.ts";
import type { NodeId } from "../../model/ids.ts";
import type { Testimony__Output } from "../../proto/gen/gpumesh/v1/Testimony.ts";
import type { Peers } from "../mesh/peers.ts";
import type { Witness } from "../mesh/witness/witness.ts";
import { byAnyClock } from "./timing.ts";

const ANSWER_TIMEOUT_MS = 1_000;

export interface InquiryOptions {
  readonly self: string;
  readonly peers: Peers;
  /** This daemon's own record of the pings that it answered. */
  readonly witness: Witness;
  /** Includes the time that the machine sleeps, because an answer may have waited that long. */
  readonly bootClockMs: () => number;
}

/**
 * For each witness that answered, and for each node: how many ms the witness had not answered that node when it was
 * asked.
 */
export type Answers = ReadonlyMap<NodeId, ReadonlyMap<NodeId, number>>;

/**
 * Asks all witnesses at the same time how long they have answered no ping of these nodes. Each answer is counted back
 * from the time of the question, however late it arrives. Answers about different times could all be true of a node
 * that never lost its lease.
 */
export async function inquire(
  { self, peers, witness, bootClockMs }: InquiryOptions,
  witnesses: readonly NodeId[],
  nodes: readonly NodeId[],
): Promise<Answers> {
  const askedMs = bootClockMs();
  const ask = async (name: NodeId): Promise<readonly [NodeId, ReadonlyMap<NodeId, number>]> => {
    const silentMs =
      name === nodeId(self)
        ? nodes.map((node) => witness.silentMs(node))
        : await testimonyOf(peers, name, nodes);
    const sinceMs = bootClockMs() - askedMs;
    return [name, new Map(silentMs.map((ms, nth) => [nodes[nth] ?? name, byAnyClock(ms) - sinceMs]))];
  };
  const answers = await Promise.allSettled(witnesses.map(ask));
  return new Map(answers.flatMap((answer) => (answer.status === "fulfilled" ? [answer.value] : [])));
}

function testimonyOf(peers: Peers, witness: NodeId, nodes: readonly NodeId[]): Promise<readonly number[]> {
  return new Promise((resolve, reject) => {
    const line = peers.connection(witness);
    if (line === null) return reject(new Error(`the address of ${witness} is not known`));
    const options = { deadline: Date.now() + ANSWER_TIMEOUT_MS };
    const done = (error: Error | null, testimony?: Testimony__Output): void => {
      const silentMs = testimony?.silentMs ?? [];
      if (error !== null) reject(error);
      else if (silentMs.length !== nodes.length)
        reject(new Error(`${witness} gave ${silentMs.length} answers about ${nodes.length} nodes`));
      else resolve(silentMs);
    };
    line.peer.testify({ nodes: [...nodes] }, options, done);
    return undefined;
  });
}
