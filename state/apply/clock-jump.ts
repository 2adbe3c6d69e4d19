import { withJump, type NoteClockJump } from "../../model/clock-jump.ts";
import type { ApplyResult } from "../../model/command.ts";
import { dayOf } from "../../model/job/day-sums.ts";
import { APPLIED, refused } from "../refusal.ts";
import type { State } from "../state.ts";
import { moveJob } from "../transition.ts";

/** Moves the instants from which time limits and accounting count, so that a jump of the clock takes no time. */
export function noteClockJump(state: State, { at, byMs, afterBoot }: NoteClockJump): ApplyResult {
  const { mesh } = state;
  if (mesh === null) return refused("not-found", "this mesh is not initialised yet");
  state.setMesh({ ...mesh, clockJumps: withJump(mesh.clockJumps ?? [], { at, byMs }) });
  if (afterBoot && byMs > 0) return APPLIED;

  const shift = <T extends object>(record: T, ...keys: readonly string[]): T => ({
    ...record,
    ...Object.fromEntries(
      Object.entries(record).flatMap(([key, value]) =>
        keys.includes(key) && typeof value === "number" ? [[key, value + byMs] as const] : [],
      ),
    ),
  });
  for (const job of [...state.activeJobs()].toSorted((a, b) => a.id - b.id)) {
    if (!("attempt" in job.state)) continue;
    const { absences } = job.state.attempt;
    const attempt = {
      ...shift(job.state.attempt, "placedAt"),
      ...(absences && { absences: shift(absences, "pausedAt", "resumedAt", "excusedUntil") }),
    };
    moveJob(state, { ...job, state: { ...shift(job.state, "startedAt", "savedAt", "since"), attempt } });
  }
  for (const account of state.accounts.values())
    state.putAccount({ ...account, day: account.day + dayOf(at) - dayOf(at - byMs) });
  for (const machine of state.cloud.machines.values()) {
    const shifted = shift(machine, "askedAt", "idleSince", "evacuatingSince");
    state.cloud.put({ kind: "machine", machine: { ...shifted, state: shift(machine.state, "since") } });
  }
  return APPLIED;
}
