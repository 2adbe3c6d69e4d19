import { setImmediate as nextTurn } from "node:timers/promises";
import { status } from "@grpc/grpc-js";
import type { CreateSweepRequest__Output } from "../../../proto/gen/gpumesh/v1/CreateSweepRequest.ts";
import type { ParsedSweep } from "../../../jobfile/sweep/sweep-file.ts";
import { describeFault } from "../../../model/fault.ts";
import type { JobSummary, JobData } from "../../../model/job/job.ts";
import { storedContents } from "../../../model/job/retention.ts";
import { hasTrialsLeft, sweepUploads, type Sweep } from "../../../model/job/sweep.ts";
import { listSecretsByComponent, HUB_TOKEN, type SealedSecret } from "../../../model/secrets/secret.ts";
import type { Principal } from "../../../model/users/principal.ts";
import { describeExpiredUpload } from "../../../state/artifacts/retention.ts";
import { storeOf, type ApiContext } from "../api-context.ts";
import { CallError } from "../../mesh/call-error.ts";
import { checkSecrets, withSecrets } from "./job-secrets.ts";
import { codeOf } from "./submit-calls.ts";
import { submitterFacts } from "./submitter-facts.ts";
import { attachData } from "./uploaded-data.ts";
import { describeSource } from "../../../model/data/data-set.ts";
import { SourcePinner, type SourceRequest } from "./data-sources.ts";

/** The code, commit and environment of every trial; undefined if there are none. Throws a CallError as a job's submit does. */
export function sweepAttachments(
  request: CreateSweepRequest__Output,
  sweep: ParsedSweep,
  user: Principal,
): Sweep["attached"] {
  const first = sweep.trial(0);
  if (first.kind === "faults") return undefined;
  const attached = { ...codeOf(request), ...submitterFacts(request, first.spec, user) };
  return Object.keys(attached).length > 0 ? attached : undefined;
}

/** The data folders that the caller has uploaded for all trials; undefined if there are none. */
export async function sweepData(
  context: ApiContext,
  request: CreateSweepRequest__Output,
  sweep: ParsedSweep,
  user: Principal,
): Promise<Sweep["data"]> {
  const first = sweep.trial(0);
  if (first.kind === "faults" || !request.uploadedData) return undefined;
  const { data = [] } = await attachData(context, request, first.spec, user);
  const uploaded = data.filter(({ upload }) => upload);
  return uploaded.length > 0 ? uploaded : undefined;
}

/** Each is asked at the submit. */
export const SOURCES_MAX = 100;

/** The version of each source that trials read, and the caller's token for the hub. Throws a CallError as a job's submit does. */
export async function sweepSources(
  context: ApiContext,
  request: SourceRequest,
  sweep: ParsedSweep,
  user: Principal,
): Promise<{
  readonly data: readonly JobData[];
  readonly secrets: readonly SealedSecret[];
  readonly warning?: string | undefined;
}> {
  const listSources = (index: number): readonly JobData[] => {
    const trial = sweep.trial(index);
    return trial.kind === "faults" ? [] : (trial.spec.data?.filter(({ from }) => from !== undefined) ?? []);
  };
  const first = sweep.trial(0);
  const sources = new Map(listSources(0).map((one) => [describeSource(one), one]));
  if (first.kind === "faults" || sources.size === 0) return { data: [], secrets: [] };
  const isVaried = [...sweep.trialsToCheck()]
    .flatMap(listSources)
    .some((one) => !sources.has(describeSource(one)));
  for (let index = 1; isVaried && index < sweep.trials; index++) {
    for (const one of listSources(index)) sources.set(describeSource(one), one);
    if (sources.size > SOURCES_MAX)
      throw new CallError(
        status.INVALID_ARGUMENT,
        `the trials read more than ${SOURCES_MAX} sources with from: split the sweep`,
      );
    await nextTurn();
  }
  const pinner = new SourcePinner(context, user);
  const { data = [], hubToken } = await pinner.pin({ ...first.spec, data: [...sources.values()] }, request);
  return {
    data,
    secrets: hubToken ? [{ name: HUB_TOKEN, ...hubToken }] : [],
    warning: pinner.describeOmissions({ data }),
  };
}

/** The caller's values for the secrets of the trials and the file's credentials, sealed; undefined if there are none. */
export function sweepSecrets(
  context: ApiContext,
  { requestId, secrets }: CreateSweepRequest__Output,
  sweep: ParsedSweep,
  credentials: ReadonlyMap<string, string>,
): Sweep["secrets"] {
  const first = sweep.trial(0);
  const own = new Map(Object.entries(secrets));
  if (first.kind === "faults") return undefined;
  const spec = withSecrets(context, first.spec, credentials, own, requestId);
  if ("length" in spec) throw new CallError(status.INVALID_ARGUMENT, spec.map(describeFault).join("; "));
  checkSecrets(spec);
  const sealed = listSecretsByComponent(spec).filter((secret) => "sealed" in secret);
  return sealed.length > 0 ? sealed : undefined;
}

/** Throws a CallError if the mesh no longer keeps the uploads that further trials of the sweep would need. */
export function checkUploadsKept(context: ApiContext, sweep: Sweep): void {
  if (hasTrialsLeft(sweep) || storedContents(sweepUploads(sweep)).length === 0) return;
  const view = storeOf(context).view();
  const uploads = sweepUploads(sweep);
  const isKeptFor = (job: JobSummary): boolean =>
    describeExpiredUpload(view, { ...job, spec: { ...job.spec, ...uploads } }, context.now()) === null;
  if (view.trialsOf(sweep.id).values().some(isKeptFor)) return;
  throw new CallError(
    status.FAILED_PRECONDITION,
    `the uploaded files of sweep ${sweep.id} have expired: submit the sweep again with gpumesh sweep create --again`,
  );
}
