import { status } from "@grpc/grpc-js";
import type { ChangeJobReply } from "../../../proto/gen/gpumesh/v1/ChangeJobReply.ts";
import type { ChangeJobRequest__Output } from "../../../proto/gen/gpumesh/v1/ChangeJobRequest.ts";
import { jobId } from "../../../scheduler/model/ids.ts";
import type { JobChange } from "../../../scheduler/model/job/job-change.ts";
import { checkRequestId, needFormat, resultOf, storeOf, type ApiContext } from "../api-context.ts";
import { CallError } from "../call-error.ts";

export async function changeJob(
  context: ApiContext,
  request: ChangeJobRequest__Output,
  by: string,
): Promise<ChangeJobReply> {
  const { requestId } = request;
  checkRequestId(requestId);
  const change = parseChange(request);
  needFormat(context, `${change.kind} jobs`, 3);
  const job = jobId(request.jobId);
  await resultOf(
    storeOf(context).propose({ kind: "changeJob", at: context.now(), requestId, job, change, by }),
  );
  return {};
}

function parseChange({ action }: ChangeJobRequest__Output): JobChange {
  if (action === "hold" || action === "release") return { kind: action };
  throw new CallError(status.INVALID_ARGUMENT, "action must be hold or release");
}
