import { status } from "@grpc/grpc-js";
import type { ExportJobReply } from "../../../proto/gen/gpumesh/v1/ExportJobReply.ts";
import type { ExportJobRequest__Output } from "../../../proto/gen/gpumesh/v1/ExportJobRequest.ts";
import { parseJobFile } from "../../../jobfile/parse-job-file.ts";
import { resolve } from "../../../jobfile/resolve.ts";
import { defined } from "../../../model/defined.ts";
import type { Fault } from "../../../model/fault.ts";
import { jobId } from "../../../model/ids.ts";
import { toExportFile, type ExportTarget } from "../../../model/job/export.ts";
import type { JobRecord } from "../../../model/job/job.ts";
import { lookUpDefaults } from "../../../model/pool/pool-rules.ts";
import { listTypedAssignments } from "../../../model/secrets/masked-values.ts";
import { mayLookInto, type Principal } from "../../../model/users/principal.ts";
import { CallError } from "../../mesh/call-error.ts";
import { ownerOfJob } from "../../security/sealing.ts";
import type { Store } from "../../state-store/store.ts";
import { checkRequestId, freshStore, resultOf, storeOf, type ApiContext } from "../api-context.ts";
import { Admitter } from "./admit.ts";
import { sampleTrials, unwrap } from "./change-job.ts";
import { ExportCheck } from "./export-check.ts";
import { findAny } from "./find-job.ts";
import { mayHoldSecrets } from "./job-reader.ts";
import { withSecrets } from "./job-secrets.ts";

export async function exportJob(
  context: ApiContext,
  request: ExportJobRequest__Output,
  by: Principal,
): Promise<ExportJobReply> {
  const { requestId } = request;
  checkRequestId(requestId);
  const store = await freshStore(context);
  if (store.view().answerTo(requestId)?.kind === "applied") return {};
  const admitted =
    Object.keys(request.export).length > 0 ? await admitTarget(context, request, by) : undefined;
  const added = admitted && { added: { target: admitted.target, by: by.name } };
  await resultOf(
    store.propose({ kind: "setExport", at: context.now(), requestId, job: jobId(request.jobId), ...added }),
  );
  return defined({ warning: admitted?.warning });
}

async function admitTarget(context: ApiContext, request: ExportJobRequest__Output, by: Principal) {
  const { requestId, spec, submittedBy } = await loadSample(storeOf(context), request.jobId);
  const hidden =
    (submittedBy !== by.name && (await mayHoldSecrets(storeOf(context), request.jobId, spec)) && "secrets") ||
    (!mayLookInto(by, submittedBy) &&
      ((spec.code && "uploaded files") || (listTypedAssignments(spec).length > 0 && "masked values")));
  if (hidden)
    throw new CallError(
      status.PERMISSION_DENIED,
      `an export of job ${request.jobId} may hold ${hidden} of ${submittedBy}; ask ${submittedBy}, or fetch its files without them: gpumesh job files get ${request.jobId}`,
    );
  const asked = readTarget(context, request, ownerOfJob(requestId));
  const outcome =
    "length" in asked
      ? ({ kind: "faults", faults: asked } as const)
      : await new Admitter(context, by).ask((admission) => admission.export(spec, asked));
  const target = unwrap(outcome, `job ${request.jobId} cannot be exported`);
  return { target, warning: await new ExportCheck(context).check(requestId, { ...spec, export: target }) };
}

function readTarget(
  context: ApiContext,
  request: ExportJobRequest__Output,
  owner: string,
): ExportTarget | readonly Fault[] {
  const parsed = parseJobFile(toExportFile(request.export));
  if (parsed.kind === "faults") return parsed.faults;
  const ofUser = new Map(Object.entries(request.secrets));
  const spec = withSecrets(context, resolve(parsed.job), parsed.secretValues, ofUser, owner);
  if ("length" in spec) return spec;
  if (spec.export === undefined) throw new Error("a job file with an export gave a job without one");
  return spec.export;
}

/** The job, the array, or a trial of the sweep. Other trials may have other pools, so each order checks the use of an identity again. */
async function loadSample(
  store: Store,
  id: number,
): Promise<Pick<JobRecord, "requestId" | "spec" | "submittedBy">> {
  const found = store.view().sweeps.get(jobId(id)) ?? findAny(store, id);
  const refusal = (why: string) => new CallError(status.FAILED_PRECONDITION, `job ${id} ${why}`);
  if (found.removed !== undefined) throw refusal("was removed, with its files");
  if ("together" in found) return found;
  const spec =
    "file" in found
      ? (await sampleTrials(found, lookUpDefaults(store.view().mesh)))[0]
      : (await store.wholeJob(found))?.spec;
  if (spec === undefined)
    throw refusal(`has lost its details; fetch its files yourself: gpumesh job files get ${id}`);
  return { requestId: found.requestId, spec, submittedBy: found.submittedBy };
}
