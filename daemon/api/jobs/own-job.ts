import { randomUUID } from "node:crypto";
import { status } from "@grpc/grpc-js";
import type { ControlOwnJobRequest__Output } from "../../../proto/gen/gpumesh/v1/ControlOwnJobRequest.ts";
import type { Job } from "../../../proto/gen/gpumesh/v1/Job.ts";
import type { Proposal } from "../../../model/admitted.ts";
import { jobId } from "../../../model/ids.ts";
import { activeAttempt, type Attempt, type JobRecord } from "../../../model/job/job.ts";
import type { StateView } from "../../../state/state-view.ts";
import { freshStore, resultOf, type ApiContext } from "../api-context.ts";
import { CallError } from "../../mesh/call-error.ts";
import { findAny } from "./find-job.ts";
import { presentAny } from "./job-calls.ts";

/** Acts as the job's submitter, for a node of its present attempt. */
export async function serveOwnJob(
  context: ApiContext,
  request: ControlOwnJobRequest__Output,
  caller: string,
): Promise<Job> {
  const store = await freshStore(context);
  // Nothing is awaited between this check and the proposal, so the command cannot reach a later attempt.
  const { job, attempt } = findOwnAttempt(store.view(), request, caller);
  if (request.token !== attempt.launch.token)
    throw new CallError(
      status.PERMISSION_DENIED,
      `wrong token for attempt ${attempt.number} of job ${job.id}`,
    );
  const command = commandFor(request.action, job, context.now());
  if (command !== null) await resultOf(store.propose(command));
  return presentAny(store.view(), findAny(store, job.id), context);
}

/** Throws a CallError unless this is the job's present attempt, and the caller is one of its nodes. */
export function findOwnAttempt(
  view: StateView,
  request: { readonly jobId: number; readonly attempt: number },
  caller: string,
): { readonly job: JobRecord; readonly attempt: Attempt } {
  const job = view.liveJob(jobId(request.jobId));
  const attempt = job && activeAttempt(job);
  if (job && attempt?.number === request.attempt && attempt.parts.some(({ node }) => node === caller))
    return { job, attempt };
  throw new CallError(
    status.FAILED_PRECONDITION,
    `attempt ${request.attempt} of job ${request.jobId} has ended`,
  );
}

/** Null if there is nothing to do. An attempt that is already ending with a retry keeps its cause and grace period. */
function commandFor(
  action: string,
  { id, state, submittedBy, held }: JobRecord,
  at: number,
): Proposal | null {
  const ending = state.kind === "terminating" ? state.outcome.kind : null;
  const request = { at, requestId: randomUUID(), job: id, by: submittedBy };
  switch (action) {
    case "get":
      return null;
    case "requeue":
      return ending === "retry" ? null : { kind: "changeJob", ...request, change: { kind: "requeue" } };
    case "requeueHold":
      if (ending !== "retry")
        return { kind: "changeJob", ...request, change: { kind: "requeue", hold: true } };
      return held ? null : { kind: "changeJob", ...request, change: { kind: "hold" } };
    case "cancel":
      return ending === "cancel" ? null : { kind: "cancelJob", ...request };
    default:
      throw new CallError(status.INVALID_ARGUMENT, "action must be get, requeue, requeueHold or cancel");
  }
}
