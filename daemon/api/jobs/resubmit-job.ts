import { status } from "@grpc/grpc-js";
import type { ResubmitJobRequest__Output } from "../../../proto/gen/gpumesh/v1/ResubmitJobRequest.ts";
import type { SubmitJobReply } from "../../../proto/gen/gpumesh/v1/SubmitJobReply.ts";
import { specBy } from "../../../scheduler/model/job/alternatives.ts";
import { secretsIn, withValues } from "../../../scheduler/model/secret.ts";
import { seal, unseal } from "../../security/sealing.ts";
import { authorityKeyOf, checkRequestId, freshStore, type ApiContext } from "../api-context.ts";
import { CallError } from "../call-error.ts";
import { findAny } from "./job-calls.ts";
import { judge, queue } from "./submit-calls.ts";

/** Queues a new job like an earlier one. It is judged like any other. */
export async function resubmitJob(
  context: ApiContext,
  { requestId, jobId }: ResubmitJobRequest__Output,
  user: string,
): Promise<SubmitJobReply> {
  checkRequestId(requestId);
  const store = await freshStore(context);
  const refused = (why: string, code = status.FAILED_PRECONDITION): CallError =>
    new CallError(code, `job ${jobId} ${why}; submit its file: gpumesh job submit`);
  const found = findAny(store, jobId);
  if ("together" in found || found.spec.member !== undefined || found.spec.trial !== undefined)
    throw refused("belongs to an array or a sweep");
  if (found.removed !== undefined) throw refused("was removed");
  const earlier = await store.wholeJob(found);
  const { after: _, ...same } = specBy(earlier.spec);
  if (found.submittedBy !== user && secretsIn(same).some((secret) => !("kept" in secret)))
    throw refused(`has secrets of ${found.submittedBy}`, status.PERMISSION_DENIED);
  // A value opens only for the request that it was sealed for.
  const key = authorityKeyOf(store);
  const spec = withValues(same, (secret) => {
    if ("kept" in secret) return secret;
    const { name } = secret;
    const value = unseal(key, { owner: earlier.requestId, name }, secret.sealed);
    if (value === null) throw refused(`has a secret ${name} that cannot be read`);
    return { sealed: seal(key, { owner: requestId, name }, value) };
  });
  const [judged] = await judge(context, [{ kind: "job", requestId, spec, array: null }], user);
  if (judged?.kind !== "job") return { jobId: 0, faults: [...(judged?.faults ?? [])] };
  return { jobId: await queue(context, judged, user), faults: [] };
}
