import { setImmediate as nextTurn } from "node:timers/promises";
import { status } from "@grpc/grpc-js";
import { jobFileJsonSchema } from "../../../scheduler/jobfile/schema/job-file-schema.ts";
import { missingDataSets } from "../../../scheduler/explain/data-sets.ts";
import { missingFileServers } from "../../../scheduler/explain/file-servers.ts";
import { deadlineFaults, feasibility } from "../../../scheduler/explain/feasibility.ts";
import { formatFaults } from "../../../scheduler/explain/format-faults.ts";
import { environmentFaults } from "../../../scheduler/explain/environment-faults.ts";
import { parseArray } from "../../../scheduler/jobfile/array-syntax.ts";
import {
  faultOfUnsupported,
  needsNumber,
  notSupportedYet,
} from "../../../scheduler/jobfile/batch-ai/not-supported.ts";
import { DEFAULT_WORKSPACE } from "../../../scheduler/jobfile/normalise.ts";
import { parseJobFileInSteps } from "../../../scheduler/jobfile/parse-job-file.ts";
import type { NormalisedJob } from "../../../scheduler/jobfile/normalised-job.ts";
import {
  findReferences,
  resolvePipeline,
  withoutReferences,
  type Reference,
} from "../../../scheduler/jobfile/pipeline.ts";
import { toJobSpec } from "../../../scheduler/jobfile/to-job-spec.ts";
import { faultsOfCopies } from "../../../scheduler/explain/results.ts";
import { lookUpDefaults, priorityFaults, timeLimitFaults } from "../../../scheduler/model/pool/pool-rules.ts";
import { confine, confinementOf, whyNotAs } from "../../../scheduler/model/users/confinement.ts";
import type { Fault } from "../../../scheduler/model/fault.ts";
import type { JobId } from "../../../scheduler/model/ids.ts";
import type { PutOfResource } from "../../../scheduler/model/resource.ts";
import { jobSpec } from "../../../scheduler/model/job/job-spec.ts";
import type { ArrayShape, JobSpec } from "../../../scheduler/model/job/job.ts";
import { listInputs, type Link } from "../../../scheduler/model/job/link.ts";
import type { JobSchema } from "../../../proto/gen/gpumesh/v1/JobSchema.ts";
import type { SubmitJobReply } from "../../../proto/gen/gpumesh/v1/SubmitJobReply.ts";
import type { SubmitJobRequest__Output } from "../../../proto/gen/gpumesh/v1/SubmitJobRequest.ts";
import type { SubmitJobsReply } from "../../../proto/gen/gpumesh/v1/SubmitJobsReply.ts";
import type { SubmitJobsRequest__Output } from "../../../proto/gen/gpumesh/v1/SubmitJobsRequest.ts";
import { isConfined, type Principal } from "../../../scheduler/model/users/principal.ts";
import { bucketFaults } from "../../../scheduler/state/files/exports.ts";
import type { Store } from "../../state-store/store.ts";
import type { ApiContext } from "../api-context.ts";
import { checkRequestId, freshStore, needSupport, resultOf, storeOf } from "../api-context.ts";
import { CallError } from "../../mesh/call-error.ts";
import { authorizeUploads } from "../data/authorize-upload.ts";
import { authorizeChange } from "../middleware/ownership.ts";
import { authorizeJobNeeds } from "../middleware/workspace-scope.ts";
import { inputFaults } from "./input-faults.ts";
import { missingSecrets, withSecrets } from "./job-secrets.ts";
import { pinExportedCheckpoint, resolveResumeFrom } from "./resume-from.ts";
import { submitterFacts } from "./submitter-facts.ts";
import { inTurns } from "./in-turns.ts";
import { requestedArray, requestedItems } from "./map-items.ts";

const BATCH_JOBS_MAX = 1_000;
/**
 * The most bytes of job files (UTF-8) in one call. With the rest of the message they stay below the mesh's
 * `messageBytesMax`.
 */
const BATCH_BYTES_MAX = 3 * 1024 * 1024;
/** So much text is parsed in a few milliseconds. Then the daemon's other work has a turn. */
const PARSED_BYTES_PER_TURN = 8 * 1024;
/** A node that was admitted less than this ago may still register, and may have what a job needs. */
const REGISTRATION_MS_MAX = 60_000;

export async function submitJob(
  context: ApiContext,
  request: SubmitJobRequest__Output,
  user: Principal,
): Promise<SubmitJobReply> {
  checkRequestId(request.requestId);
  const verdict = await validateJob(context, request, user);
  if (verdict.kind !== "job") return { jobId: 0, faults: [...verdict.faults] };
  return { jobId: await queue(context, verdict, user), faults: [] };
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
  const verdicts = await checkFeasibility(context, await parseAll(context, request.jobs, user), user);
  if (verdicts.every((one) => one.kind === "job")) {
    for (const { spec } of verdicts) checkRights(context, spec, user);
    const sourcesFirst = [...resolveNames(verdicts).keys()];
    const queued = new Map(sourcesFirst.map((job) => [job, queue(context, job, user)]));
    const ids = await Promise.all(verdicts.flatMap((job) => queued.get(job) ?? []));
    return { jobs: ids.map((id) => ({ jobId: id, faults: [] })) };
  }
  const view = storeOf(context).view();
  return {
    jobs: verdicts.map((one) =>
      one.kind === "faults"
        ? { jobId: 0, faults: [...one.faults] }
        : { jobId: view.madeByRequest(one.requestId) ?? 0, faults: [] },
    ),
  };
}

type Place = Partial<Pick<NormalisedJob, "workspace" | "experiment" | "pool">>;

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
  const [verdict] = await checkFeasibility(context, [await parse(context, request, user, place)], user);
  if (verdict?.kind !== "job") return verdict?.faults ?? [];
  await queue(context, verdict, user, resource);
  return [];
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
}
type Verdict = ParsedJob | { readonly kind: "faults"; readonly faults: readonly Fault[] };

function checkBatch(jobs: readonly SubmitJobRequest__Output[]): void {
  const refused = (why: string): CallError => new CallError(status.INVALID_ARGUMENT, why);
  if (jobs.length === 0) throw refused("the request has no jobs; give at least 1");
  if (jobs.length > BATCH_JOBS_MAX)
    throw refused(`too many jobs (${jobs.length}) for one call; give at most ${BATCH_JOBS_MAX}`);
  const bytes = jobs.reduce((sum, { jobFile }) => sum + Buffer.byteLength(jobFile), 0);
  if (bytes > BATCH_BYTES_MAX)
    throw refused(`the job files total ${bytes} bytes; give at most ${BATCH_BYTES_MAX} in one call`);
  for (const { requestId } of jobs) checkRequestId(requestId);
  if (new Set(jobs.map(({ requestId }) => requestId)).size < jobs.length)
    throw refused("two jobs in the call have the same request_id; each must be unique");
}

/** The job as it would be queued, or all its faults. This queues nothing. */
export async function validateJob(
  context: ApiContext,
  request: SubmitJobRequest__Output,
  user: Principal,
): Promise<Verdict> {
  const [verdict] = await checkFeasibility(context, [await parse(context, request, user)], user);
  if (verdict === undefined) throw new Error("admission returned no result for a job");
  return verdict;
}

async function parseAll(
  context: ApiContext,
  requests: readonly SubmitJobRequest__Output[],
  user: Principal,
): Promise<readonly Verdict[]> {
  const all: Verdict[] = [];
  let bytes = 0;
  for (const request of requests) {
    all.push(await parse(context, request, user));
    bytes += request.jobFile.length;
    if (bytes <= PARSED_BYTES_PER_TURN) continue;
    bytes = 0;
    await nextTurn();
  }
  return all;
}

async function parse(
  context: ApiContext,
  request: SubmitJobRequest__Output,
  user: Principal,
  place: Place = {},
): Promise<Verdict> {
  const { requestId, jobFile } = request;
  const asked = requestedArray(request);
  const { mesh } = storeOf(context).view();
  const parsed = await inTurns(
    parseJobFileInSteps(jobFile, (pool) => lookUpDefaults(mesh)(place.pool ?? pool)),
  );
  if (parsed.kind === "faults") return parsed;
  // Jobs of a user with a role for one workspace belong there, unless they name another one.
  const workspace = parsed.job.workspace === DEFAULT_WORKSPACE ? user.workspace : undefined;
  const job = { ...withoutReferences(parsed.job), ...(workspace !== undefined && { workspace }), ...place };
  const unsupported = notSupportedYet(job);
  if (unsupported.length === 0) {
    const text = asked === "" ? (parsed.job.array ?? null) : asked;
    const array = text === null ? null : parseArray(text);
    if (array?.kind === "fault")
      return {
        kind: "faults",
        faults: [{ path: "array", found: JSON.stringify(text), allowed: array.allowed }],
      };
    const { secretValues } = parsed;
    const ofUser = new Map(Object.entries(request.secrets));
    const spec = withSecrets(context, toJobSpec(job), secretValues, ofUser, requestId);
    if ("length" in spec) return { kind: "faults", faults: spec };
    const code = codeOf(context, request);
    if (spec.setup !== undefined) needSupport(context, "uploads", "run a job's setup");
    if (spec.volumes !== undefined) needSupport(context, "volumes", "mount volumes");
    if (
      [spec, ...(spec.alternatives ?? [])].some(({ shape }) => shape.kind === "share" && shape.slots % 1 > 0)
    )
      needSupport(context, "slotShares", "allocate fractional slots");
    if (spec.spot !== undefined)
      needSupport(context, "autoscaling", "choose between spot and dedicated machines");
    const map = requestedItems(context, request, spec);
    await authorizeUploads(context, user, [code.code, map.items?.content]);
    const resumes = await resolveResumeFrom(context, spec, user, array !== null);
    const pinned = await pinExportedCheckpoint(context, { requestId, spec }, user);
    const whole = {
      ...spec,
      ...resumes,
      ...pinned,
      ...map,
      ...code,
      ...submitterFacts(context, request, spec, user),
    };
    return {
      kind: "job",
      requestId,
      spec: whole,
      array: array && { ...array.array, ...(map.items && { maxFailures: map.items.maxFailures }) },
      references: findReferences(parsed.job),
    };
  }
  return { kind: "faults", faults: unsupported.map(faultOfUnsupported) };
}

/** The job's uploaded code. */
export function codeOf(
  context: ApiContext,
  { code }: Partial<Pick<SubmitJobRequest__Output, "code">>,
): Pick<JobSpec, "code"> {
  if (!code) return {};
  const parsed = jobSpec.shape.code.safeParse(code);
  if (!parsed.success || parsed.data === undefined)
    throw new CallError(
      status.INVALID_ARGUMENT,
      "invalid code field: upload the files with PutContent, and pass its result unchanged",
    );
  needSupport(context, "uploads", "upload a folder with a job");
  return { code: parsed.data };
}

/** Replaces each job that could never run by its faults. */
export async function checkFeasibility(
  context: ApiContext,
  parsed: readonly Verdict[],
  user: Principal,
): Promise<readonly Verdict[]> {
  const jobs = linkJobs(context, parsed);
  const first = await admitJobs(context, storeOf(context), jobs, user);
  // A refusal is a read, so it must use the newest state. An accepted job is checked again when it is applied.
  const refuses = first.some((verdict, nth) => verdict !== jobs[nth]);
  return refuses ? admitJobs(context, await freshStore(context), jobs, user) : first;
}

function resolveNames(jobs: readonly ParsedJob[]) {
  return resolvePipeline(jobs, ({ spec: { name }, references = [] }) => ({ name, references }));
}

/** Links each job to those that it names, or replaces it by the faults of these names. */
function linkJobs(context: ApiContext, verdicts: readonly Verdict[]): readonly Verdict[] {
  const pipeline = resolveNames(verdicts.filter((one) => one.kind === "job"));
  // An unknown name may be that of a job with faults.
  const knowsAllNames = pipeline.size === verdicts.length;
  return verdicts.map((job) => {
    if (job.kind === "faults") return job;
    const { links = [], unknown = [], faults = [] } = pipeline.get(job) ?? {};
    const all = [...faults, ...(knowsAllNames ? unknown.map(needsNumber).map(faultOfUnsupported) : [])];
    if (all.length > 0) return { kind: "faults", faults: all };
    if (links.length === 0) return job;
    needSupport(context, "pipelines", "resolve dependencies between jobs submitted together");
    return { ...job, links };
  });
}

/** Checks the jobs against the state of this store. A job that was accepted before is not checked again. */
async function admitJobs(
  context: ApiContext,
  store: Store,
  jobs: readonly Verdict[],
  user: Principal,
): Promise<readonly Verdict[]> {
  const view = store.view();
  if (view.mesh === null)
    throw new CallError(status.UNAVAILABLE, "the mesh is still being created; try again shortly");
  const now = context.now();
  const joinedAfter = now - REGISTRATION_MS_MAX;
  // `feasibility` already counts the machines that the mesh makes, by their pool's size.
  const growing = [...view.nodes.values()].some(
    ({ id, state }) => state.kind === "joining" && state.since > joinedAfter && !view.cloud.machines.has(id),
  );
  // Each check goes through all nodes, and most jobs of one call ask for the same. So equal demands are checked once.
  const known = new Map<string, readonly Fault[]>();
  const faultsOf = async (spec: JobSpec): Promise<readonly Fault[]> => {
    if (growing) return [];
    const { workspace, pool, nodeCount, shape, gpu, spot, nodeLabels, nodeNames, sameLabel, after } = spec;
    const others = spec.alternatives?.map((one) => ({ ...one, toolkit: null }));
    const asked = [
      workspace,
      pool,
      nodeCount,
      shape,
      gpu,
      spot,
      nodeLabels,
      nodeNames,
      sameLabel,
      after,
      others,
    ];
    const demand = JSON.stringify(asked);
    const before = known.get(demand);
    if (before !== undefined) return before;
    if (known.size > 0) await nextTurn();
    const faults = feasibility(view, spec, user.name);
    known.set(demand, faults);
    return faults;
  };
  const verdicts: Verdict[] = [];
  for (const job of jobs) {
    const isNew = job.kind === "job" && view.madeByRequest(job.requestId) === null;
    // The faults would describe the pools, quotas and data sets of another workspace.
    if (isNew) authorizeJobNeeds(view, user, job.spec);
    const faults = isNew
      ? [
          ...formatFaults(view, job.spec),
          ...(await inputFaults(store, listInputs(job.spec, job.links ?? []), user)),
          ...deadlineFaults(job.spec, now),
          ...timeLimitFaults(view.mesh, job.spec),
          ...(isConfined(user) ? priorityFaults(view.mesh, job.spec) : []),
          ...bucketFaults(view, job.spec),
          ...missingSecrets(view, job.spec),
          ...missingDataSets(view, job.spec),
          ...missingFileServers(view, job.spec),
          ...environmentFaults(view, job.spec),
          ...faultsOfCopies(view, job.spec),
          ...(await faultsOf(job.spec)),
        ]
      : [];
    verdicts.push(faults.length === 0 ? job : { kind: "faults", faults });
  }
  return verdicts;
}

/** Throws a CallError if the user may not run the job as the user that it names, or where it belongs. */
export function checkRights(context: ApiContext, spec: JobSpec, user: Principal): void {
  const view = storeOf(context).view();
  const why = whyNotAs(view.mesh, user, spec);
  if (why !== null) throw new CallError(status.PERMISSION_DENIED, why);
  authorizeJobNeeds(view, user, spec);
  // The new job takes over the run, and its checkpoints supersede those of the old one.
  if (spec.resumes !== undefined) authorizeChange(view, user, [spec.resumes.job]);
}

export async function queue(
  context: ApiContext,
  job: ParsedJob,
  user: Principal,
  resource?: PutOfResource,
): Promise<JobId> {
  const { requestId, spec, array, links } = job;
  checkRights(context, spec, user);
  const asked = {
    requestId,
    spec: confine(spec, confinementOf(user)),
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
