import { status } from "@grpc/grpc-js";
import { describeUnsavedWork, listActive } from "../../../scheduler/explain/unsaved-work.ts";
import { jobId, type JobId } from "../../../model/ids.ts";
import { whyNotOwn, type Principal } from "../../../model/users/principal.ts";
import { findSubmitter } from "../../../state/change-target.ts";
import type { StateView } from "../../../state/state-view.ts";
import { CallError } from "../../mesh/call-error.ts";

/** Throws a CallError if the mesh confines the user to their own jobs, and one of these is another user's. */
export function authorizeChange(view: StateView, user: Principal, jobs: readonly number[]): void {
  for (const id of jobs) authorizeOwned(view, user, `job ${id}`, findSubmitter(view, jobId(id)));
}

export function authorizeOwned(
  { mesh }: StateView,
  user: Principal,
  thing: string,
  owner: string | undefined,
): void {
  const why = whyNotOwn(mesh, user, thing, owner);
  if (why !== null) throw new CallError(status.PERMISSION_DENIED, why);
}

/** For the reply to a call that ends this job, array or sweep; empty for the user's own. */
export function remarkOnLoss(
  view: StateView,
  user: Principal,
  id: JobId,
  now: number,
): { readonly remark?: string } {
  const owner = findSubmitter(view, id) ?? user.name;
  if (owner === user.name) return {};
  const unsaved = describeUnsavedWork(listActive(view, id), now);
  return { remark: `job ${id} belongs to ${owner}${unsaved === undefined ? "" : `, and has ${unsaved}`}` };
}
