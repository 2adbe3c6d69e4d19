import type { ApplyResult } from "../../model/command.ts";
import type { NoteExecSession } from "../../model/job/exec-session.ts";
import { APPLIED, stale } from "../refusal.ts";
import type { State } from "../state.ts";
import { moveJob } from "../transition.ts";

export function noteExecSession(state: State, { job: id, attempt, isOpen }: NoteExecSession): ApplyResult {
  const job = state.liveJob(id);
  if (job?.state.kind !== "running" || job.state.attempt.number !== attempt)
    return stale(`attempt ${attempt} of job ${id} does not run`);
  const { hasSession: _, ...closed } = job.state;
  moveJob(state, { ...job, state: isOpen ? { ...closed, hasSession: true } : closed });
  return APPLIED;
}
