/** A machine's container engine is known only by the jobs that it refuses or prepares. Other nodes have no record. */
import type { NodeId } from "../../model/ids.ts";
import type { Machine } from "../../model/pool/machine.ts";
import type { State } from "../state.ts";

/** An engine has this long to start or restart. */
export const ENGINE_START_MS = 180_000;
/** Twice a job's longest backoff: without a refusal in this time, no job is trying any more. */
export const OUTAGE_EXPIRY_MS = 600_000;

export function findEngineOutage({ engineOutage }: Machine, now: number): Machine["engineOutage"] {
  return engineOutage !== undefined && now - engineOutage.at < OUTAGE_EXPIRY_MS ? engineOutage : undefined;
}

/** The last refusal of a machine whose engine has had time to start, and still does not answer; else null. */
export function findDeadEngine(machine: Machine, now: number): string | null {
  const outage = findEngineOutage(machine, now);
  return outage !== undefined && outage.at - outage.since >= ENGINE_START_MS ? outage.reason : null;
}

export function noteEngineOutage(state: State, name: NodeId, at: number, reason: string): void {
  const machine = state.cloud.machines.get(name);
  if (machine === undefined) return;
  const since = findEngineOutage(machine, at)?.since ?? at;
  state.cloud.put({ kind: "machine", machine: { ...machine, engineOutage: { since, at, reason } } });
}

export function endEngineOutage(state: State, name: NodeId): void {
  const known = state.cloud.machines.get(name);
  if (known?.engineOutage === undefined) return;
  const { engineOutage: _, ...machine } = known;
  state.cloud.put({ kind: "machine", machine });
}
