import { setImmediate as nextTurn } from "node:timers/promises";
import { status } from "@grpc/grpc-js";
import { foldCommand, foldText } from "../../../model/text/search.ts";
import { explainEnding } from "../../../scheduler/explain/ending.ts";
import { pastOfPool } from "../../../scheduler/explain/evictions.ts";
import { describeUnsavedWork, listActive } from "../../../scheduler/explain/unsaved-work.ts";
import { defined, given } from "../../../model/defined.ts";
import { jobId, type JobId } from "../../../model/ids.ts";
import { summarizeCommand } from "../../../model/job/describe-command.ts";
import { describeIdleWarning, findIdleWarning } from "../../../model/job/idle-limit.ts";
import { matchNames } from "../../../model/job/selection/job-word.ts";
import { withIdleTime, type Goodput } from "../../../model/metrics/goodput.ts";
import { parseCheckpointRecord } from "../../../model/schemas.ts";
import { lastMemberId, memberId, type JobArray } from "../../../model/job/job-array.ts";
import { isLive, type JobSummary } from "../../../model/job/job.ts";
import type { CancelJobReply } from "../../../proto/gen/gpumesh/v1/CancelJobReply.ts";
import type { CancelJobRequest__Output } from "../../../proto/gen/gpumesh/v1/CancelJobRequest.ts";
import type { CancelPlan } from "../../../proto/gen/gpumesh/v1/CancelPlan.ts";
import type { GetJobRequest__Output } from "../../../proto/gen/gpumesh/v1/GetJobRequest.ts";
import type { Job } from "../../../proto/gen/gpumesh/v1/Job.ts";
import type { ListJobsReply } from "../../../proto/gen/gpumesh/v1/ListJobsReply.ts";
import type { ListJobsRequest__Output } from "../../../proto/gen/gpumesh/v1/ListJobsRequest.ts";
import type { NoteCheckpointReply } from "../../../proto/gen/gpumesh/v1/NoteCheckpointReply.ts";
import type { NoteCheckpointRequest__Output } from "../../../proto/gen/gpumesh/v1/NoteCheckpointRequest.ts";
import { seenBy, type Principal } from "../../../model/users/principal.ts";
import type { Store } from "../../state-store/store.ts";
import type { ApiContext, Cancellable } from "../api-context.ts";
import { checkRequestId, freshStore, resultOf, storeOf } from "../api-context.ts";
import { describeDoomed } from "../../../scheduler/explain/doomed-jobs.ts";
import { joinWarnings } from "./warnings.ts";
import { CallError } from "../../mesh/call-error.ts";
import { remarkOnLoss } from "../middleware/ownership.ts";
import { idleJobs } from "./idle-jobs.ts";
import { withActivity } from "./job-activity.ts";
import { presentArray, presentFolded } from "./present-array.ts";
import { presentJob } from "./present-job.ts";
import { presentWarnings } from "./present-warnings.ts";
import type { CheckpointRecord } from "../../../model/job/checkpoint.ts";
import { formatOf } from "../../../state/format.ts";
import { isOver } from "../../../state/sweep-outcome.ts";
import { findSweep, stopSweep } from "./sweep-calls.ts";
import { withLiveReading } from "./present-trials.ts";
import { isSidecar, nameComponent } from "../../../model/job/components.ts";
import { presentComponents } from "./present-components.ts";
import { awaitsDownload } from "../../../model/data/hub.ts";
import { withDownloadStatus } from "./present-prefetch.ts";
import { TURN_MS_MAX, findAny, findArray, stateOf, isListedAlone } from "./find-job.ts";
import { asSeenBy, nameSeenBy } from "../../../model/secrets/values-of-others.ts";
import { loadShownCommand } from "./shown-command.ts";
import { STARS } from "../../../model/command-line/assignments.ts";

type StateView = ReturnType<Store["view"]>;

const JOBS_LISTED_MAX = 1_000;
const NAME_PATTERNS_MAX = 100;
/**
 * The limit for the listed jobs as JSON, which is longer than their gRPC message. It is well below the mesh's
 * `messageBytesMax`.
 */
const LIST_BYTES_MAX = 3 * 1024 * 1024;

export async function cancelJob(
  context: ApiContext,
  request: CancelJobRequest__Output,
  user: Principal,
): Promise<CancelJobReply> {
  const { requestId } = request;
  checkRequestId(requestId);
  const job = jobId(request.jobId);
  const store = storeOf(context);
  const command = { kind: "cancelJob", at: context.now(), requestId, job, by: user.name } as const;
  if (store.view().sweeps.has(job) && request.onlyQueued !== true) return cancelSweep(context, request, user);
  const ending = explainEnding(store.view().job(job));
  // The refusal of `apply` would advise --now.
  if (ending?.onlyReplicates && request.now !== true)
    throw new CallError(
      status.FAILED_PRECONDITION,
      `job ${job} cannot be cancelled: it ${ending.text}; to wait for its end: gpumesh job wait ${job}`,
    );
  const { remark } = remarkOnLoss(store.view(), user, job, command.at);
  const reply = defined({
    remark: joinWarnings(
      remark,
      describeDoomed(store.view(), job, request.isReplaced === true, seenBy(user)),
    ),
  });
  const { now, onlyQueued } = request;
  await resultOf(store.propose({ ...command, ...(now && { now }), ...(onlyQueued && { onlyQueued }) }));
  const late = ending ?? explainEnding(store.view().job(job));
  return { ...reply, ...defined({ tooLate: late?.text }) };
}

export async function planCancel(
  context: ApiContext,
  request: GetJobRequest__Output,
  user: Principal,
): Promise<CancelPlan> {
  const view = (await freshStore(context)).view();
  return defined({ remark: describeDoomed(view, jobId(request.jobId), false, seenBy(user)) });
}

async function cancelSweep(
  context: ApiContext,
  { jobId: sweepId, requestId, now }: CancelJobRequest__Output,
  user: Principal,
): Promise<CancelJobReply> {
  const store = await freshStore(context);
  const sweep = findSweep(store.view(), sweepId);
  // A stop would turn its success into a failure.
  if (isOver(store.view(), sweep)) return { tooLate: "has already ended" };
  const { remark } = await stopSweep(context, { sweepId, requestId }, user);
  const trials = now === true ? [...store.view().trialsOf(sweep.id).values()].filter(isLive) : [];
  const command = { kind: "cancelJob", at: context.now(), by: user.name, now: true } as const;
  // A trial that has ended meanwhile refuses.
  await Promise.all(
    trials.map(({ id }) => store.propose({ ...command, job: id, requestId: `${requestId}-${id}` })),
  );
  return defined({ remark });
}

export async function noteCheckpoint(
  context: ApiContext,
  request: NoteCheckpointRequest__Output,
): Promise<NoteCheckpointReply> {
  const command = { kind: "noteCheckpoint", at: context.now(), job: jobId(request.jobId) } as const;
  const step = request.stepJson === "" ? null : parseCheckpointRecord(request.stepJson);
  if (step?.kind === "malformed")
    throw new CallError(status.INVALID_ARGUMENT, `cannot parse the checkpoint record: ${step.reason}`);
  const store = storeOf(context);
  await resultOf(
    store.propose(step === null ? command : { ...command, step: fitToFormat(store, step.value) }),
  );
  return {};
}

function fitToFormat(store: Store, step: CheckpointRecord): CheckpointRecord {
  const { directoryParts: _, ...whole } = step;
  return formatOf(store.view()) >= 11 ? step : whole;
}

export async function getJob(
  context: ApiContext,
  request: GetJobRequest__Output,
  user?: Principal,
): Promise<Job> {
  const store = await freshStore(context);
  const found = findAny(store, request.jobId);
  const unsaved = defined({
    unsavedWork: describeUnsavedWork(listActive(store.view(), found.id), context.now()),
  });
  if ("together" in found) return { ...presentAny(store.view(), found, context, { user }), ...unsaved };
  const job = (await store.wholeJob(found)) ?? found;
  const { evictions, ranMs } = pastOfPool(store.view(), job, context.now());
  const { userIsolation, ownJobsOnly } = store.view().mesh ?? {};
  const isolated = job.state.kind === "running" && (userIsolation === true || ownJobsOnly === true);
  return {
    ...presentAny(store.view(), job, context, { user }),
    ...unsaved,
    poolEvictions: evictions,
    poolRanMs: ranMs,
    ...(isolated && { isolated }),
  };
}

/**
 * One page of jobs: up to the requested number, if they fit into one reply. The reason why a job waits omits the nodes.
 */
export async function listJobs(
  context: ApiContext,
  request: ListJobsRequest__Output,
  user: Principal,
  call?: Cancellable,
): Promise<ListJobsReply> {
  const store = await freshStore(context);
  const view = store.view();
  const isSeen = seenBy(user);
  const limit = Math.min(request.limit > 0 ? request.limit : JOBS_LISTED_MAX, JOBS_LISTED_MAX);
  const matches = jobMatcher(view, request, user);
  const text = foldText(request.filter?.command ?? "");
  const hasText = (command: string): boolean => foldCommand(command).includes(text);
  const showsText = async (one: JobSummary | JobArray): Promise<boolean> =>
    hasText(await loadShownCommand(store, user, one, hasText));
  const isListed = (one: JobSummary | JobArray): boolean => isSeen(one.spec.workspace) && matches(one);
  const { placesBelow, at } = rangeOf(view, request);
  const isFirst = request.cursor === 0;
  const jobs: Job[] = [];
  const folds = isFirst && request.fold === true && request.arrayId !== 0;
  const array = folds && findArray(view, request.arrayId);
  const folded =
    array && (await showsText(array)) ? presentFolded(view, array, isListed, context.now(), user) : [];
  let [bytes, more, last] = [Buffer.byteLength(JSON.stringify(folded)), 0, 0];
  let turnEnds = performance.now() + TURN_MS_MAX;
  for (const place of placesBelow(isFirst ? Infinity : request.cursor)) {
    if (performance.now() > turnEnds) {
      await nextTurn();
      turnEnds = performance.now() + TURN_MS_MAX;
    }
    if (call?.cancelled === true) throw new CallError(status.CANCELLED, "the caller has left");
    const one = at(place);
    if (one === undefined || !isListed(one) || (text !== "" && !(await showsText(one)))) continue;
    if (more === 0 && jobs.length < limit) {
      const whole = "together" in one ? one : ((await store.wholeJob(one)) ?? one);
      const job = presentAny(view, whole, context, { user, withoutSpec: request.withoutSpec === true });
      const listed: Job = { ...job, wait: job.wait ? { ...job.wait, nodes: [] } : null };
      bytes += Buffer.byteLength(JSON.stringify(listed));
      if (bytes <= LIST_BYTES_MAX || jobs.length === 0) {
        jobs.push(listed);
        last = place;
        continue;
      }
    }
    more++;
    if (!isFirst) break;
  }
  return { jobs: [...folded, ...jobs], more, cursor: more === 0 ? 0 : last };
}

function jobMatcher(
  view: StateView,
  { states, filter }: ListJobsRequest__Output,
  user: Principal,
): (one: JobSummary | JobArray) => boolean {
  const [isState, passes] = [anyOf(states), filterMatcher(filter)];
  return (one) =>
    passes(one.submittedBy, nameSeenBy(user, one), () => summarizeCommand(one.spec.toolkit)) &&
    isState(stateOf(view, one)) &&
    lastsUntil(view, one, filter?.sinceMs ?? 0);
}

/** All of the filter but its time. */
export function filterMatcher(
  filter: ListJobsRequest__Output["filter"],
): (user: string, name: string, command: () => string) => boolean {
  if ((filter?.namePatterns?.length ?? 0) > NAME_PATTERNS_MAX)
    throw new CallError(status.INVALID_ARGUMENT, `too many name patterns: give at most ${NAME_PATTERNS_MAX}`);
  const matches = matchNames(filter?.namePatterns);
  const [isUser, isName, text] = [
    anyOf(filter?.users),
    anyOf(filter?.names),
    foldText(filter?.command ?? ""),
  ];
  return (user, name, command) =>
    isUser(user) && isName(name) && matches(name) && (!text || foldCommand(command()).includes(text));
}

/** An empty list allows every value. */
function anyOf(values: readonly string[] = []): (value: string) => boolean {
  const allowed = new Set(values);
  return (value) => allowed.size === 0 || allowed.has(value);
}

export function lastsUntil(view: StateView, one: JobSummary | JobArray, time: number): boolean {
  if (one.submittedAt >= time) return true;
  if (!("together" in one)) return !("endedAt" in one.state) || one.state.endedAt >= time;
  if (one.together.length > 0 && (one.cancelled?.at ?? Infinity) >= time) return true;
  if (one.skipped?.some(({ at }) => at >= time)) return true;
  return recordedTasks(view, one)
    .map((id) => view.jobs.get(id))
    .some((task) => task !== undefined && lastsUntil(view, task, time));
}

/** Without `user`, no value is masked. */
export function presentAny(
  view: StateView,
  found: JobSummary | JobArray,
  context: Pick<ApiContext, "now" | "activityOf" | "downloadOf">,
  {
    user,
    withoutSpec = false,
  }: { readonly user?: Principal | undefined; readonly withoutSpec?: boolean } = {},
): Job {
  const job =
    "together" in found
      ? presentArray(view, asSeenBy(user, found), context.now(), withoutSpec)
      : presentComponents(view, found, (record) =>
          presentRecord(view, asSeenBy(user, record), context, withoutSpec),
        );
  const shown = withRenamedExport(job, found.spec.name);
  return awaitsDownload(found.spec)
    ? { ...shown, reason: withDownloadStatus(job.reason ?? "", found.spec, context) }
    : shown;
}

/** An export's folder has the job's stored name, which this user may not see. */
function withRenamedExport(job: Job, storedName: string): Job {
  if (!job.export || job.name === storedName) return job;
  const text = JSON.stringify(job.export).replaceAll(storedName, STARS);
  return { ...job, export: JSON.parse(text) as typeof job.export };
}

function presentRecord(
  view: StateView,
  found: JobSummary,
  { now, activityOf }: Pick<ApiContext, "now" | "activityOf">,
  withoutSpec: boolean,
): Job {
  const own = presentJob(view, withLiveReading(found, activityOf), now(), withoutSpec);
  const job = isSidecar(found) ? { ...own, component: { label: nameComponent(found) } } : own;
  const { id, state } = found;
  const live =
    "attempt" in state ? withActivity(job, state, (node) => activityOf(node, id, state.attempt.number)) : job;
  return withIdleness(live, found, idleJobs([found].filter(isLive), activityOf)[0]?.since, now());
}

/** @param stillSince since when the job has done nothing at all */
function withIdleness(job: Job, record: JobSummary, stillSince: number | undefined, now: number): Job {
  const { idle, attempts, state, spec, history } = record;
  const since = Math.min(stillSince ?? Infinity, idle?.attempt === attempts ? idle.since : Infinity);
  const until = "attempt" in state ? now : (history.at(-1)?.endedAt ?? 0);
  const idleWarning = given(findIdleWarning(record), (warning) => describeIdleWarning(warning, spec.pool));
  return {
    ...job,
    ...(job.goodput && { goodput: withIdleTime(job.goodput as Goodput, until - since) }),
    ...(idleWarning !== undefined &&
      !job.pause && { idleWarning, reason: idleWarning, ...presentWarnings(job.warning, idleWarning) }),
  };
}

/**
 * How a list is ordered: by job number, or by index for trials, because a trial's newest job may change between pages.
 */
interface ListRange {
  /** The highest first. */
  readonly placesBelow: (limit: number) => Iterable<number>;
  readonly at: (place: number) => JobSummary | JobArray | undefined;
}

function rangeOf(view: StateView, { arrayId, sweepId, fold }: ListJobsRequest__Output): ListRange {
  if (arrayId !== 0) {
    const array = findArray(view, arrayId);
    return {
      placesBelow:
        fold === true
          ? (limit) => recordedTasks(view, array, limit)
          : countDown(lastMemberId(array), memberId(array.id, 0)),
      at: (id) => view.job(jobId(id)),
    };
  }
  if (sweepId !== 0) {
    const { id, next } = findSweep(view, sweepId);
    return { placesBelow: countDown(next - 1, 0), at: (index) => view.trialsOf(id).get(index) };
  }
  const at: ListRange["at"] = (id) => {
    const job = view.jobs.get(jobId(id)) ?? view.array(jobId(id));
    return job !== undefined && isListedAlone(job) ? job : undefined;
  };
  return { placesBelow: (limit) => view.jobNumbers(limit), at };
}

/** The numbers of the tasks that have a record of their own, the highest first. */
function* recordedTasks(view: StateView, array: JobArray, below = Infinity): Generator<JobId> {
  for (const id of view.jobNumbers(Math.min(below, lastMemberId(array) + 1))) {
    if (id <= array.id) return;
    yield id;
  }
}

function countDown(highest: number, lowest: number): ListRange["placesBelow"] {
  return function* (limit) {
    for (let place = Math.min(highest, limit - 1); place >= lowest; place--) yield place;
  };
}
