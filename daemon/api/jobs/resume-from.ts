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
    throw new CallError(
      status.NOT_FOUND,
      `resumeFrom: job ${resumes.job} does not exist, or is an array or a sweep`,
    );
  mustBeOwn(store.view(), user, [[`job ${found.id}`, found.spec.workspace]]);
  if (isArray)
    throw new CallError(
      status.INVALID_ARGUMENT,
      "resumeFrom: an array cannot resume from another job; submit a single job",
    );
  const { spec } = await store.wholeJob(found);
  return { resumes: { ...resumes, first: spec.resumes?.first ?? found.id } };
}
