import { status } from "@grpc/grpc-js";
import type { ReportCheckpointReply } from "../../../proto/gen/gpumesh/v1/ReportCheckpointReply.ts";
import type { ReportCheckpointRequest__Output } from "../../../proto/gen/gpumesh/v1/ReportCheckpointRequest.ts";
import { replicaCandidates } from "../../../scheduler/explain/checkpoint-replicas.ts";
import { jobId } from "../../../scheduler/model/ids.ts";
import { activeAttempt } from "../../../scheduler/model/job/job.ts";
import { freshStore, resultOf, type ApiContext } from "../api-context.ts";
import { CallError } from "../call-error.ts";
import { noteCheckpoint } from "./job-calls.ts";

const PROBLEM_LENGTH_MAX = 1_000;

/** The leader takes a report of a node of the job's present attempt. */
export async function takeCheckpointReport(
  context: ApiContext,
  request: ReportCheckpointRequest__Output,
  caller: string,
): Promise<ReportCheckpointReply> {
  const store = await freshStore(context);
  const job = store.view().job(jobId(request.jobId));
  const attempt = job && activeAttempt(job);
  if (
    job === undefined ||
    attempt?.number !== request.attempt ||
    !attempt.parts.some(({ node }) => node === caller)
  )
    throw new CallError(
      status.FAILED_PRECONDITION,
      `attempt ${request.attempt} of job ${request.jobId} is over`,
    );
  if (request.stepJson !== "") await noteCheckpoint(context, request);
  if (request.problem !== "") {
    const change = {
      kind: request.isDamaged ? "damaged" : "problem",
      attempt: attempt.number,
      problem: request.problem.slice(0, PROBLEM_LENGTH_MAX),
    } as const;
    await resultOf(store.propose({ kind: "noteCheckpoint", at: context.now(), job: job.id, change }));
  }
  const view = store.view();
  const stepsJson = JSON.stringify(view.job(job.id)?.steps ?? []);
  return { stepsJson, candidates: [...replicaCandidates(view, job, [caller])] };
}
