import { PER_EPOCH, type NoteBackup, type SetBackupSchedule } from "../../model/backup.ts";
import type { ApplyResult } from "../../model/command.ts";
import { RESTORE_HOLD } from "../../model/job/job-change.ts";
import { settle, terminating } from "../finish.ts";
import { once } from "../once.ts";
import { APPLIED, refused, stale } from "../refusal.ts";
import type { Mesh } from "../state-view.ts";
import type { State } from "../state.ts";
import { holdEverything } from "./job-changes.ts";
import { isSidecar } from "../../model/job/components.ts";

export function setBackupSchedule(state: State, { requestId, schedule }: SetBackupSchedule): ApplyResult {
  return once(state, requestId, () => {
    if (state.mesh === null) return refused("not-found", "this mesh is not initialised yet");
    const { backups: _, ...mesh } = state.mesh;
    state.setMesh({ ...mesh, ...(schedule && { backups: schedule }) });
    return APPLIED;
  });
}

export function noteBackup(state: State, { at, node, salt, failure }: NoteBackup): ApplyResult {
  const { mesh } = state;
  if (mesh?.backups?.key.salt !== salt) return stale("the schedule of backups has changed");
  const { failure: _, ...schedule } = mesh.backups;
  const result =
    failure === null ? { written: { at, node } } : { failure: { at, message: `${node}: ${failure}` } };
  state.setMesh({ ...mesh, backups: { ...schedule, ...result } });
  return APPLIED;
}

/** The part of a recovery that only a state from a backup needs. Nothing starts, is bought or is deleted on old facts. */
export function resumeFromBackup(state: State, mesh: Mesh, epoch: number, at: number): void {
  const { current, next } = mesh.witnesses;
  state.setMesh({
    ...mesh,
    recoveryEpoch: epoch,
    restoreEpoch: epoch,
    jobFloor: Math.max(state.newestJob, epoch * PER_EPOCH.jobs),
    newestMachine: Math.max(mesh.newestMachine ?? 0, epoch),
    // Nodes ignore a set that is older than theirs.
    witnesses: { current: { members: (next ?? current).members, generation: epoch }, next: null },
  });
  for (const plan of state.cloud.plans.values())
    state.cloud.put({ kind: "plan", plan: { ...plan, paused: true } });
  holdEverything(state, RESTORE_HOLD);
  for (const node of Array.from(state.nodes.values())) state.putNode({ ...node, owesReport: true });
  // Their ranks may still run, so these jobs are queued only once each node has proven that they do not.
  const outcome = {
    kind: "retry",
    cause: { kind: "move" },
    reason: "the mesh was restored from a backup",
  } as const;
  for (const job of [...state.activeJobs()].toSorted((a, b) => a.id - b.id))
    if (!isSidecar(job) && (job.state.kind === "starting" || job.state.kind === "running"))
      settle(state, job, terminating(job.state, job.state.attempt, outcome), at);
}
