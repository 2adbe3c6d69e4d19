import type { NodeId } from "../../model/ids.ts";
import type { NoteExecSession } from "../../model/job/exec-session.ts";
import type { JobRecord } from "../../model/job/job.ts";
import { fairPreemptionOf } from "../../model/pool/pool-rules.ts";
import type { StateView } from "../../state/state-view.ts";

/** Whether a user has an ssh or exec session in this part; null until its node has renewed its lease here. */
export type SessionReports = (node: NodeId, attemptName: string) => boolean | null;

/**
 * The command that brings the job's `hasSession` in line with the newest report of `reporter`; null if it is. A session
 * counts as closed only once all nodes of the gang say so, so it outlasts a change of leader and a restart of a daemon.
 */
export function findSessionChange(
  view: StateView,
  { id, spec, state }: JobRecord,
  reporter: NodeId,
  reports: SessionReports,
): Omit<NoteExecSession, "at"> | null {
  if (state.kind !== "running") return null;
  const { number: attempt, parts } = state.attempt;
  const name = `${id}.${attempt}`;
  const isFair = fairPreemptionOf(view.mesh, spec.pool) !== undefined;
  const wasOpen = state.hasSession === true;
  const hasChanged = wasOpen
    ? !isFair || parts.every(({ node }) => reports(node, name) === false)
    : isFair && reports(reporter, name) === true;
  return hasChanged ? { kind: "noteExecSession", job: id, attempt, isOpen: !wasOpen } : null;
}
