import { status } from "@grpc/grpc-js";
import type { JobSpec } from "../../../scheduler/model/job/job.ts";
import { CallError } from "../../mesh/call-error.ts";
import { freshStore, type ApiContext } from "../api-context.ts";
import { mustBeOwn } from "../middleware/workspace-scope.ts";

/** Gives a job with `resumeFrom` the paths of the run that it continues. Throws a CallError if it cannot continue that. */
export async function resolveResumeFrom(
  context: ApiContext,
  { resumes }: JobSpec,
  user: string,
  isArray: boolean,
): Promise<Pick<JobSpec, "resumes">> {
  if (resumes === undefined) return {};
  const store = await freshStore(context);
  const found = store.view().job(resumes.job);
  if (found === undefined)
    throw new CallError(status.NOT_FOUND, `resumeFrom: there is no single job ${resumes.job}`);
  mustBeOwn(store.view(), user, [[`job ${found.id}`, found.spec.workspace]]);
  if (isArray)
    throw new CallError(
      status.INVALID_ARGUMENT,
      "resumeFrom: only one job at a time can continue a run, so leave out the array",
    );
  const { spec } = await store.wholeJob(found);
  return { resumes: { ...resumes, first: spec.resumes?.first ?? found.id } };
}
