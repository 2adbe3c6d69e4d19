import { setImmediate as nextTurn } from "node:timers/promises";
import { whySubmitIsTooLarge } from "../../../model/job/submit-size.ts";
import { status } from "@grpc/grpc-js";
import { jobFileJsonSchema } from "../../../jobfile/schema/job-file-schema.ts";
import { faultBesideComponents } from "../../../jobfile/components/component-rules.ts";
import { parseArray } from "../../../jobfile/array-syntax.ts";
import { faultOfUnsupported, needsNumber, notSupportedYet } from "../../../jobfile/batch-ai/not-supported.ts";
import {
  findReferences,
  resolvePipeline,
  withoutReferences,
  type Reference,
} from "../../../jobfile/pipeline.ts";
import { resolve } from "../../../jobfile/resolve.ts";
import type { Fault } from "../../../model/fault.ts";
import type { JobId } from "../../../model/ids.ts";
import type { PutOfResource } from "../../../model/resource.ts";
import { withSubmitterFacts } from "../../../model/job/component-specs.ts";
import { jobSpec } from "../../../model/job/job-spec.ts";
import type { ArrayShape, JobSpec } from "../../../model/job/job.ts";
import { type Link } from "../../../model/job/link.ts";
import type { JobSchema } from "../../../proto/gen/gpumesh/v1/JobSchema.ts";
import type { SubmitJobReply } from "../../../proto/gen/gpumesh/v1/SubmitJobReply.ts";
import type { SubmitJobRequest__Output } from "../../../proto/gen/gpumesh/v1/SubmitJobRequest.ts";
import type { SubmitJobsReply } from "../../../proto/gen/gpumesh/v1/SubmitJobsReply.ts";
import type { SubmitJobsRequest__Output } from "../../../proto/gen/gpumesh/v1/SubmitJobsRequest.ts";
import { type Principal } from "../../../model/users/principal.ts";
import type { ApiContext } from "../api-context.ts";
import { checkRequestId, freshStore, resultOf, storeOf } from "../api-context.ts";
import { CallError } from "../../mesh/call-error.ts";
import { authorizeUploads } from "../data/authorize-upload.ts";
import { readJob, type Place } from "../../../scheduler/admission/read-job.ts";
import type { Admitted } from "../../../model/admitted.ts";
import { Admitter, loadInputs, loadResumed } from "./admit.ts";
import { checkChainSaves } from "./chain-saves.ts";
import { checkSeriesName } from "./series-name.ts";
import { sealVariables, withSecrets } from "./job-secrets.ts";
import { pinExportedCheckpoint, resolveResumeFrom } from "./resume-from.ts";
import { submitterFacts } from "./submitter-facts.ts";
import { inTurns } from "./in-turns.ts";
import { checkFailureLimit, requestedArray, requestedItems } from "./map-items.ts";
import { attachData, withoutMissingUploads } from "./uploaded-data.ts";
import { describeSkippedExport } from "../../../scheduler/explain/export-status.ts";
import { whySourceIsBroken } from "../../../state/apply/jobs.ts";
import { pinBestTrials } from "../../../state/sweep-outcome.ts";
import { ExportCheck } from "./export-check.ts";
import { defined } from "../../../model/defined.ts";
import { warnNewJobOfStop } from "../../../scheduler/explain/planned-stops.ts";
import { adviseDeclaringSaves } from "../../../scheduler/explain/undeclared-saves.ts";
import { warnOfSeparateFolders } from "../../../scheduler/admission/sharing.ts";
import { warnOfPartialCopy } from "../../../state/source-jobs.ts";
import { joinWarnings } from "./warnings.ts";
import { SourcePinner } from "./data-sources.ts";
import { parseJobSource } from "../../../model/data/job-source.ts";
import { formatOf } from "../../../state/format.ts";

/** So much text is parsed in a few milliseconds. Then the daemon's other work has a turn. */
const PARSED_BYTES_PER_TURN = 8 * 1024;

export async function submitJob(
  context: ApiContext,
  request: SubmitJobRequest__Output,
  user: Principal,
): Promise<SubmitJobReply> {
  checkRequestId(request.requestId);
  const [reply = {}] = await submitAll(context, [await parse(context, request, user)], user);
  return reply;
}

/**
 * Queues all jobs, or none if one has a fault. Each job is a log entry of its own, but all are proposed in one turn, so
 * they are replicated together. After a change of leader only some may be queued. Then the call fails, and a repeated
 * call finds the queued jobs by their request ids.
 */
export async function submitJobs(
  context: ApiContext,
  request: SubmitJobsRequest__Output,
  user: Principal,
): Promise<SubmitJobsReply> {
  checkBatch(request.jobs);
  return { jobs: await submitAll(context, await parseAll(context, request.jobs, user), user) };
}

/** A job of Batch AI's API, which has a name there. */
export interface NamedJob {
  readonly requestId: string;
  readonly jobFile: string;
  readonly resource: PutOfResource;
  /** The fields that follow from its name and cluster. */
  readonly place: Place;
}

/** Queues the job, unless it has faults or its name is taken. */
export async function submitNamed(
  context: ApiContext,
  { resource, place, ...asked }: NamedJob,
  user: Principal,
): Promise<readonly Fault[]> {
  const request = { ...asked, array: "", secrets: {}, code: null };
  const [reply] = await submitAll(context, [await parse(context, request, user, place)], user, resource);
  return reply?.faults ?? [];
}

interface ParsedJob {
  readonly kind: "job";
  readonly requestId: string;
  readonly spec: JobSpec;
  /** Null for a single job. */
  readonly array: ArrayShape | null;
  /** The names in `after` and `inputsFrom`, which `spec` leaves out. */
  readonly references?: readonly Reference[];
  /** The jobs of the same call that have those names. */
  readonly links?: readonly Link<ParsedJob>[];
  readonly warning?: string;
}
type AdmittedJob = ParsedJob & { readonly spec: Admitted<JobSpec> };
type Faults = { readonly kind: "faults"; readonly faults: readonly Fault[] };
type Verdict = ParsedJob | Faults;

function checkBatch(jobs: readonly SubmitJobRequest__Output[]): void {
  const refused = (why: string): CallError => new CallError(status.INVALID_ARGUMENT, why);
  if (jobs.length === 0) throw refused("the request has no jobs; give at least 1");
  const tooLarge = whySubmitIsTooLarge(jobs);
  if (tooLarge !== null) throw refused(tooLarge);
  for (const { requestId } of jobs) checkRequestId(requestId);
  if (new Set(jobs.map(({ requestId }) => requestId)).size < jobs.length)
    throw refused("two jobs in the call have the same request_id; each must be unique");
}

/** The job as it would be queued, or all its faults. This queues nothing, so readers may ask too. */
export async function validateJob(
  context: ApiContext,
  request: SubmitJobRequest__Output,
  user: Principal,
): Promise<Verdict> {
  const sources = new SourcePinner({ ...context, isDryRun: true }, user);
  const [job] = linkJobs([await parse(context, request, user, {}, sources)]);
  if (job === undefined) throw new Error("linking returned no result for a job");
  if (job.kind === "faults") return job;
  const submitter: Principal = user.role === "reader" ? { ...user, role: "contributor" } : user;
  const spec = withoutMissingUploads(job.spec);
  return admit(context, new Admitter(context, submitter), { ...job, spec });
}

/** Queues all jobs or none. A job that was accepted before is not checked again. */
async function submitAll(
  context: ApiContext,
  parsed: readonly Verdict[],
  user: Principal,
  resource?: PutOfResource,
) {
  const findKnown = (job: Verdict) =>
    job.kind === "job" ? storeOf(context).view().madeByRequest(job.requestId) : null;
  const admitter = new Admitter(context, user);
  const jobs = linkJobs(parsed);
  const submitted = jobs.filter((job) => job.kind === "job");
  const admitted = new Map<Verdict, AdmittedJob>();
  const faults = new Map<Verdict, Fault[]>();
  for (const job of jobs) {
    if (findKnown(job) !== null) continue;
    const verdict = job.kind === "job" ? await admit(context, admitter, job, submitted) : job;
    if (verdict.kind === "job") admitted.set(job, verdict);
    else faults.set(job, [...verdict.faults]);
  }
  const ids = new Map<Verdict, JobId>();
  const warnings = new Map<Verdict, string | undefined>();
  if (faults.size === 0) {
    const exportCheck = new ExportCheck(context);
    for (const [job, { requestId, spec, warning }] of admitted) {
      const ofExport = spec.export && (await exportCheck.check(requestId, spec));
      const view = storeOf(context).view();
      const ofStop = warnNewJobOfStop(view, spec, user.name, context.now());
      const ofFolders = warnOfSeparateFolders(spec);
      const ofSaves = adviseDeclaringSaves(view, spec);
      warnings.set(
        job,
        joinWarnings(warning, warnOfPartialCopy(view, spec), ofFolders, ofExport, ofSaves, ofStop),
      );
    }
    const sourcesFirst = resolveNames(submitted).keys();
    await Promise.all(
      sourcesFirst.map(async (job) => {
        const final = admitted.get(job);
        if (final === undefined) return;
        if (context.isDryRun) await checkSources(context, final);
        else ids.set(job, await queue(context, final, user, resource));
      }),
    );
  }
  return jobs.map((job) => ({
    jobId: ids.get(job) ?? findKnown(job) ?? 0,
    faults: faults.get(job) ?? [],
    ...defined({ warning: warnings.get(job) }),
  }));
}

/** Throws what the state machine would answer about the jobs that this one waits for or starts from. */
async function checkSources(context: ApiContext, { spec, array }: ParsedJob): Promise<void> {
  const view = (await freshStore(context)).view();
  const pinned = pinBestTrials(view, spec);
  const refusal =
    typeof pinned === "string" ? pinned : whySourceIsBroken(view, pinned, context.now(), array ?? undefined);
  if (refusal !== null) throw new CallError(status.FAILED_PRECONDITION, refusal);
}

async function admit(
  context: ApiContext,
  admitter: Admitter,
  job: ParsedJob,
  submitted: readonly ParsedJob[] = [],
): Promise<AdmittedJob | Faults> {
  const inputs = await loadInputs(storeOf(context), job.spec, job.links);
  const resumed = await loadResumed(storeOf(context), job.spec);
  const outcome = await admitter.ask((admission) => admission.submit(job.spec, inputs, job.links, resumed));
  if (outcome.kind === "faults") return outcome;
  const admitted = { ...job, spec: outcome.value };
  const faults = [
    ...checkSeriesName(storeOf(context).view(), admitted.spec, admitter.caller.name),
    ...(await checkChainSaves(storeOf(context), admitted, admitter.caller.name, submitted)),
  ];
  return faults.length > 0 ? { kind: "faults", faults } : admitted;
}

async function parseAll(
  context: ApiContext,
  requests: readonly SubmitJobRequest__Output[],
  user: Principal,
): Promise<readonly Verdict[]> {
  const all: Verdict[] = [];
  const sources = new SourcePinner(context, user);
  let bytes = 0;
  for (const request of requests) {
    all.push(await parse(context, request, user, {}, sources));
    bytes += request.jobFile.length;
    if (bytes <= PARSED_BYTES_PER_TURN) continue;
    bytes = 0;
    await nextTurn();
  }
  const names = Map.groupBy(all, (one) => (one.kind === "job" ? one.spec.name : ""));
  return all.map((one) => (one.kind === "job" ? refuseSourcesInCall(one, names) : one));
}

/** The jobs of one call have no files yet, so their names would give those of older namesakes. */
function refuseSourcesInCall(job: ParsedJob, byName: ReadonlyMap<string, readonly Verdict[]>): Verdict {
  const faults = (job.spec.data ?? []).flatMap(({ from }, nth) => {
    const name = parseJobSource(from)?.job;
    if (name === undefined || !byName.get(name)?.some((other) => other !== job)) return [];
    const allowed = `the number of an earlier job; for the results of this ${name}: inputsFrom: [${name}]`;
    return { path: `data[${nth}].from`, found: `${name}, a job of the same submit`, allowed };
  });
  return faults.length === 0 ? job : { kind: "faults", faults };
}

async function parse(
  context: ApiContext,
  request: SubmitJobRequest__Output,
  user: Principal,
  place: Place = {},
  sources = new SourcePinner(context, user),
): Promise<Verdict> {
  const { requestId, jobFile } = request;
  const asked = requestedArray(request);
  const parsed = await inTurns(readJob(storeOf(context).view(), user, jobFile, place));
  if (parsed.kind === "faults") return parsed;
  const job = withoutReferences(parsed.job);
  const unsupported = notSupportedYet(job);
  if (unsupported.length > 0) return { kind: "faults", faults: unsupported.map(faultOfUnsupported) };
  const text = asked === "" ? (parsed.job.array ?? null) : asked;
  const array = text === null ? null : parseArray(text);
  if (array?.kind === "fault")
    return {
      kind: "faults",
      faults: [{ path: "array", found: JSON.stringify(text), allowed: array.allowed }],
    };
  if (array !== null && job.components !== undefined)
    return { kind: "faults", faults: [faultBesideComponents("array")] };
  const ofUser = new Map(Object.entries(request.secrets));
  const declared = withSecrets(context, resolve(job), parsed.secretValues, ofUser, requestId);
  if ("length" in declared) return { kind: "faults", faults: declared };
  const spec = sealVariables(context, declared, requestId);
  const code = codeOf(request);
  const ofLimit = checkFailureLimit(spec, array !== null);
  if (ofLimit.length > 0) return { kind: "faults", faults: ofLimit };
  const map = requestedItems(request, spec, formatOf(storeOf(context).view()));
  if (map.items && spec.resumes)
    return { kind: "faults", faults: [{ path: "resumeFrom", found: "a map", allowed: "a job or an array" }] };
  await authorizeUploads(context, user, [code.code, map.items?.content]);
  const { warning: ofSource, ...resumes } = await resolveResumeFrom(context, spec, array !== null, user);
  const complete = withSubmitterFacts(
    {
      ...(await sources.pin(await attachData(context, request, spec, user), request)),
      ...resumes,
      ...map,
      ...code,
    },
    submitterFacts(request, spec, user),
  );
  const pinned = await pinExportedCheckpoint(
    context,
    { requestId, spec: withoutMissingUploads(complete) },
    user,
  );
  if ("faults" in pinned) return pinned;
  const { warning: resumeWarning, ...resumeBucket } = pinned;
  const skippedExport =
    job.export === undefined ? describeSkippedExport(storeOf(context).view(), spec) : undefined;
  return {
    kind: "job",
    requestId,
    spec: { ...complete, ...resumeBucket },
    array: array && { ...array.array, ...(map.items && { maxFailures: map.items.maxFailures }) },
    references: findReferences(parsed.job),
    ...defined({
      warning: joinWarnings(
        parsed.warning,
        sources.describeOmissions(complete),
        skippedExport,
        ofSource,
        resumeWarning,
      ),
    }),
  };
}

/** The job's uploaded code. */
export function codeOf({ code }: Partial<Pick<SubmitJobRequest__Output, "code">>): Pick<JobSpec, "code"> {
  if (!code) return {};
  const parsed = jobSpec.shape.code.safeParse(code);
  if (!parsed.success || parsed.data === undefined)
    throw new CallError(
      status.INVALID_ARGUMENT,
      "invalid code field: upload the files with PutContent, and pass its result unchanged",
    );
  return { code: parsed.data };
}

function resolveNames(jobs: readonly ParsedJob[]) {
  return resolvePipeline(jobs, ({ spec: { name }, references = [] }) => ({ name, references }));
}

/** Links each job to those that it names, or replaces it by the faults of these names. */
function linkJobs(verdicts: readonly Verdict[]): readonly Verdict[] {
  const pipeline = resolveNames(verdicts.filter((one) => one.kind === "job"));
  // An unknown name may be that of a job with faults.
  const knowsAllNames = pipeline.size === verdicts.length;
  return verdicts.map((job) => {
    if (job.kind === "faults") return job;
    const { links = [], unknown = [], faults = [] } = pipeline.get(job) ?? {};
    const all = [...faults, ...(knowsAllNames ? unknown.map(needsNumber).map(faultOfUnsupported) : [])];
    if (all.length > 0) return { kind: "faults", faults: all };
    return links.length === 0 ? job : { ...job, links };
  });
}

export async function queue(
  context: ApiContext,
  job: AdmittedJob,
  user: Principal,
  resource?: PutOfResource,
): Promise<JobId> {
  const { requestId, spec, array, links } = job;
  const asked = {
    requestId,
    spec,
    ...(array === null ? {} : { array }),
    submittedBy: user.name,
    ...(resource && { resource }),
    ...(links && { links: links.map((link) => ({ ...link, source: link.source.requestId })) }),
  };
  const command = { kind: "submitJob", at: context.now(), ...asked } as const;
  const result = await resultOf(storeOf(context).propose(command));
  if (result.kind !== "job") throw new CallError(status.INTERNAL, `unexpected result ${result.kind}`);
  return result.job;
}

export function getJobSchema(): Promise<JobSchema> {
  return Promise.resolve({ schemaJson: JSON.stringify(jobFileJsonSchema()) });
}
