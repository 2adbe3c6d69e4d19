import { status } from "@grpc/grpc-js";
import type { DryRunRequest__Output } from "../../../proto/gen/gpumesh/v1/DryRunRequest.ts";
import type { SubmitJobsReply } from "../../../proto/gen/gpumesh/v1/SubmitJobsReply.ts";
import type { Principal } from "../../../model/users/principal.ts";
import { CallError } from "../../mesh/call-error.ts";
import { storeOf, type ApiContext } from "../api-context.ts";
import { setDataSet } from "../data/data-calls.ts";
import { submitJobs } from "./submit-calls.ts";
import { createSweep, hasSweepOfFile } from "./sweep-calls.ts";

/** Runs the request's own handler up to its proposal, so the two cannot disagree. */
export async function dryRun(
  context: ApiContext,
  request: DryRunRequest__Output,
  user: Principal,
): Promise<SubmitJobsReply> {
  const dry: ApiContext = { ...context, isDryRun: true };
  if (request.submitJobs) return submitJobs(dry, request.submitJobs, user);
  if (request.createSweep) {
    const { sweepFile } = request.createSweep;
    if (request.mayBeRepeat && hasSweepOfFile(storeOf(context).view(), sweepFile, user)) return { jobs: [] };
    return { jobs: [await createSweep(dry, request.createSweep, user)] };
  }
  if (!request.setDataSet)
    throw new CallError(status.INVALID_ARGUMENT, "give one of submit_jobs, create_sweep and set_data_set");
  await setDataSet(dry, request.setDataSet, user);
  return { jobs: [] };
}
