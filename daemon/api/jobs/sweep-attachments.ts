import { status } from "@grpc/grpc-js";
import type { CreateSweepRequest__Output } from "../../../proto/gen/gpumesh/v1/CreateSweepRequest.ts";
import type { ParsedSweep } from "../../../scheduler/jobfile/sweep/sweep-file.ts";
import { retainedUntil, storedContents } from "../../../scheduler/model/job/retention.ts";
import { hasTrialsLeft, type Sweep } from "../../../scheduler/model/job/sweep.ts";
import { needFormat, storeOf, type ApiContext } from "../api-context.ts";
import { CallError } from "../../mesh/call-error.ts";
import { codeOf } from "./submit-calls.ts";
import { submitterFacts } from "./submitter-facts.ts";

/** The code, commit and environment of every trial; undefined if there are none. Throws a CallError as a job's submit does. */
export function sweepAttachments(
  context: ApiContext,
  request: CreateSweepRequest__Output,
  sweep: ParsedSweep,
  user: string,
): Sweep["attached"] {
  const first = sweep.trial(0);
  if (first.kind === "faults") return undefined;
  if (request.code) needFormat(context, "give trials a copy of a folder", 3);
  const attached = { ...codeOf(context, request), ...submitterFacts(context, request, first.spec, user) };
  return Object.keys(attached).length > 0 ? attached : undefined;
}

/** Throws a CallError if the mesh no longer keeps the uploads that further trials of the sweep would need. */
export function checkUploadsKept(context: ApiContext, sweep: Sweep): void {
  if (hasTrialsLeft(sweep) || storedContents(sweep.attached ?? {}).length === 0) return;
  const trials = storeOf(context).view().trialsOf(sweep.id).values();
  if (trials.some((job) => retainedUntil(job) > context.now())) return;
  throw new CallError(
    status.FAILED_PRECONDITION,
    `the mesh no longer keeps the uploads of sweep ${sweep.id}: submit it again, with gpumesh sweep create --again`,
  );
}
