import { status } from "@grpc/grpc-js";
import type { SubmitJobRequest__Output } from "../../../proto/gen/gpumesh/v1/SubmitJobRequest.ts";
import { withUploadedData } from "../../../model/data/project-data.ts";
import { jobSpec } from "../../../model/job/job-spec.ts";
import type { JobSpec } from "../../../model/job/job.ts";
import type { Principal } from "../../../model/users/principal.ts";
import { CallError } from "../../mesh/call-error.ts";
import { type ApiContext } from "../api-context.ts";
import { authorizeUploads } from "../data/authorize-upload.ts";

/** The job with the request's data folders. Throws a CallError for one that is malformed, or that the user may not name. */
export async function attachData(
  context: ApiContext,
  { uploadedData }: Pick<SubmitJobRequest__Output, "uploadedData">,
  spec: JobSpec,
  user: Principal,
): Promise<JobSpec> {
  if (!uploadedData) return spec;
  const uploads = uploadedData.folders.map(({ path, content, isFile }) => {
    const parsed = jobSpec.shape.code.safeParse(content).data;
    if (parsed !== undefined)
      return { name: path, path, content: parsed, ...(isFile === true && { isFile }) };
    throw new CallError(
      status.INVALID_ARGUMENT,
      "invalid uploaded_data field: upload each folder with PutTree or PutContent, and pass its result unchanged",
    );
  });
  const attached = withUploadedData(spec, uploads);
  await authorizeUploads(context, user, attached.data?.map(({ content }) => content) ?? []);
  return attached;
}

/** Nobody uploads folders just to ask about a job. */
export function withoutMissingUploads(spec: JobSpec): JobSpec {
  const data = spec.data?.filter(({ upload, content }) => !upload || content !== undefined);
  return { ...spec, ...(data && { data }) };
}
