import type { NodeId } from "../ids.ts";
import { illnessOf, type MissingGpu, type NodeRecord } from "./node.ts";

/** A node's state in one word, why it is so, and since when (Unix ms). */
export interface NodeCondition {
  readonly state: "joining" | "preparing" | "idle" | "busy" | "draining" | "unhealthy" | "lost";
  /** One line; empty if there is nothing to say. */
  readonly reason: string;
  readonly since: number;
}

/** The most important state wins: a node that is both drained and lost is shown as lost. */
export function conditionOf(record: NodeRecord, holdsJobs: boolean): NodeCondition {
  const { state, drain, facts, awaitsSetup, lacksVolumes } = record;
  const { since } = state;
  if (state.kind === "joining")
    return { state: "joining", reason: "its daemon has not registered yet", since };
  if (state.kind === "lost") return { state: "lost", reason: state.reason, since };
  // This goes before a drain, because somebody must look after a silent or sick node first.
  const illness = state.silence ?? illnessOf(record);
  if (illness !== null) return { state: "unhealthy", reason: illness.reason, since: illness.since };
  if (awaitsSetup === true)
    return { state: "preparing", reason: "its pool's set-up task runs there first", since };
  if (lacksVolumes !== undefined) return { state: "unhealthy", reason: lacksVolumes, since };
  if (drain !== null) {
    const why = drain.reason === "" ? "" : `: ${drain.reason}`;
    return { state: "draining", reason: `drained by ${drain.by}${why}`, since: drain.since };
  }
  const gpus = facts?.inventory.gpus ?? [];
  const sick = gpus.filter((gpu) => !gpu.healthy);
  const faults = sick.map((gpu) => `GPU ${gpu.index}: ${gpu.reasons.join(", ") || "not healthy"}`);
  const missing = record.missingGpus ?? [];
  if (missing.length > 0) faults.push(describeMissing(record.id, missing));
  const reason = [...faults, ...(facts?.faults ?? []).map((fault) => fault.reason)].join("; ");
  // A node with at least one healthy GPU still takes jobs.
  if (sick.length > 0 && sick.length === gpus.length) return { state: "unhealthy", reason, since };
  return { state: holdsJobs ? "busy" : "idle", reason, since };
}

function describeMissing(node: NodeId, missing: readonly MissingGpu[]): string {
  const which = missing.map(({ name, pciBusId }) => `${name} at ${pciBusId}`).join(", ");
  const next = `look for it with lspci, or accept it: gpumesh node clear ${node} --reason TEXT`;
  return `${missing.length} of the GPUs that it had ${missing.length === 1 ? "is" : "are"} gone, ${which}: ${next}`;
}
