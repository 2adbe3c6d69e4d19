import { setTimeout as sleep } from "node:timers/promises";
import { errorMessage } from "../../../runtime/errors.ts";
import type { Grant } from "../../../transfer/stream.ts";

/** A first try waits no longer for the other nodes once a holder has answered. One that has just died is silent for long. */
const STRAGGLER_MS = 1_000;

export interface Sources {
  readonly sources: readonly Grant[];
  /** Of the holders that are not among them. */
  readonly faults: readonly string[];
}

/** Asks the holders and the upstream node for grants. */
export async function findSources(
  holders: readonly string[],
  upstream: string | undefined,
  ask: (node: string) => Promise<Grant>,
  isPatient: boolean,
): Promise<Sources> {
  const sources: Grant[] = [];
  const faults = new Map(holders.map((node) => [node, `node ${node}: no answer`]));
  const hasHolder = Promise.withResolvers<void>();
  const asked = [...holders, ...(upstream === undefined ? [] : [upstream])].map(async (node) => {
    try {
      sources.push(await ask(node));
      if (faults.delete(node) && !isPatient) hasHolder.resolve();
    } catch (error) {
      if (node !== upstream) faults.set(node, errorMessage(error));
    }
  });
  await Promise.race([
    Promise.all(asked),
    hasHolder.promise.then(() => sleep(STRAGGLER_MS, undefined, { ref: false })),
  ]);
  return {
    sources: sources.toSorted((a, b) => holders.indexOf(a.node) - holders.indexOf(b.node)),
    faults: [...faults.values()],
  };
}
