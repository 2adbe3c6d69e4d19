import type { Logger } from "../../runtime/logger.ts";
import { every } from "../../runtime/periodic.ts";
import type { Command } from "../../model/command.ts";
import { reliesOnWitnesses } from "../../state/apply/witnesses.ts";
import type { StateView } from "../../state/state-view.ts";
import type { Store } from "../state-store/store.ts";
import { wantedWitnesses } from "../voters/wanted-witnesses.ts";
import type { Leases } from "./leases.ts";

const CHECK_INTERVAL_MS = 500;

export interface WitnessesOptions {
  readonly store: Store;
  readonly leases: Leases;
  readonly now: () => number;
  readonly log: Logger;
}

/**
 * Keeps the mesh's witnesses up to date while this daemon leads. A new set is added beside the present one. The present
 * set is retired when no node relies on it. Returns the stop function.
 */
export function startWitnesses({ store, leases, now, log }: WitnessesOptions): () => void {
  const check = async (): Promise<void> => {
    if (!store.leadership().leads) return;
    const command = nextCommand(store.view(), store.members().voters, leases, now());
    const result = command === null ? null : await store.propose(command);
    if (result?.kind === "refused" && result.code !== "stale") log(`witnesses: ${result.reason}`);
  };
  return every(CHECK_INTERVAL_MS, check, {
    onError: (error) => log(`cannot change the witnesses: ${String(error)}`, "warn"),
  });
}

function nextCommand(
  view: StateView,
  voters: readonly number[],
  leases: Leases,
  now: number,
): Command | null {
  if (view.mesh === null) return null;
  const { current, next } = view.mesh.witnesses;
  if (next === null) {
    const members = wantedWitnesses(view, voters, now);
    if (members.length === 0 || members.join(" ") === current.members.join(" ")) return null;
    return { kind: "changeWitnesses", at: now, generation: current.generation + 1, members };
  }
  const { generation } = next;
  const reliedOnBy = leases.reliedOnBy(generation);
  const relying = new Set(reliedOnBy);
  const waiting = view.nodes
    .values()
    .some((node) => reliesOnWitnesses(view, node) && !relying.has(node.session));
  return waiting ? null : { kind: "retireWitnesses", at: now, generation, reliedOnBy };
}
