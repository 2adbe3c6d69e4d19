import type { JobId, NodeId } from "../../model/ids.ts";
import { stopsOnlyAtMark } from "../../model/job/declared-saves.ts";
import { activeAttempt, type JobRecord } from "../../model/job/job.ts";
import type { FairRule } from "../../model/job/preemption.ts";
import { declaresSaveOnNotice } from "../../model/job/saves-on-notice.ts";
import { gpusRequestedBy } from "../../model/queueing/quota.ts";
import { Draft } from "../placement/draft.ts";
import { isInFairPool, type Planning } from "../preempt/planning.ts";
import { JobReservations } from "../preempt/job-reservations.ts";
import { PendingReleases, type Victim } from "../preempt/pending-releases.ts";
import { Shares } from "../preempt/shares.ts";
import { isStoppedForEqual, RULES_AMONG_EQUALS } from "../preempt/victim-rules.ts";
import { VictimSearch } from "../preempt/victim-search.ts";
import { Queue } from "../queue/order.ts";
import { QuotaHeadroom } from "../queue/quota-headroom.ts";
import { lagsAt } from "../../state/queue-order.ts";
import { allBranches } from "../../state/indexes/order-index.ts";
import { backoffUntil } from "../../state/interruption.ts";
import { overlay, type PlanView } from "../../state/planning/what-if.ts";
import { preemptsFrom, protectedUntil } from "../../state/protection.ts";
import { accessIn } from "../../state/reservation.ts";
import type { StateView } from "../../state/state-view.ts";

/** A preemption among equals that only waits for time to pass, or for marks. */
export interface ComingPreemption {
  readonly rule: FairRule;
  readonly victims: readonly Victim[];
  /** The earliest time (Unix ms). It may be over. */
  readonly at: number;
}

type ByJob = ReadonlyMap<JobId, ComingPreemption>;

/** More would hold up the leader. A search that finds a turn is the dearer kind. */
const SEARCHES_MAX = 100;
export const TURNS_MAX = 10;
/** Outweighs the ranks of victims: the scheduler does not wait for a better victim while it may stop another. */
const PRICE_PER_PROTECTED_MS = 1e9;

/** Lists and watches ask for each queued job. One pass over the queue serves a version of the state for a second. */
const newestPasses = new WeakMap<StateView, { version: number; second: number; found: ByJob }>();

/**
 * The preemption by which the queued job will start, after the jobs before it have had theirs; null for none.
 * The job may also be one that is not submitted yet.
 */
export function findComingPreemption(view: StateView, job: JobRecord, now: number): ComingPreemption | null {
  if (!isInFairPool({ view }, job)) return null;
  if (job.id > view.newestJob) {
    const supposed = overlay(view, { kind: "queued", jobs: [job] });
    return planQueue(supposed, now).get(job.id) ?? null;
  }
  const second = Math.floor(now / 1_000);
  let pass = newestPasses.get(view);
  if (pass?.version !== view.version || pass.second !== second) {
    pass = { version: view.version, second, found: planQueue(view, now) };
    newestPasses.set(view, pass);
  }
  return pass.found.get(job.id) ?? null;
}

/** The same, if no other job waited. */
export function findPreemptionAlone(view: PlanView, job: JobRecord, now: number): ComingPreemption | null {
  if (!isInFairPool({ view }, job)) return null;
  const search = new VictimSearch(planWithoutWaits(view, now), new PendingReleases());
  for (const rule of RULES_AMONG_EQUALS) {
    const found = timePreemption(view, job, search.find(job, rule)?.victims ?? [], now);
    if (found !== null) return found;
  }
  return null;
}

/** The victims that are stopped only at a mark, or soon after one. */
export function listMarking({ victims }: ComingPreemption): readonly JobRecord[] {
  const jobs = victims.filter(isStoppedForEqual).map(({ job }) => job);
  return jobs.filter(({ spec }) => !declaresSaveOnNotice(spec));
}

/** Whether several victims would have to mark at the same moment, which may never come. */
export function needsCoincidence(preemption: ComingPreemption): boolean {
  return listMarking(preemption).filter(({ spec }) => stopsOnlyAtMark(spec)).length > 1;
}

/** Serves the queues of the fair pools in their order, so that no two jobs count on the same GPUs. */
function planQueue(view: PlanView, now: number): ByJob {
  const plan = planWithoutWaits(view, now);
  const reservations = new JobReservations(plan, [], () => false);
  const accessOf = accessIn(view);
  const rightsOf = (job: JobRecord): string => accessOf(job) + reservations.classify(job);
  const queue = new Queue(allBranches(view.indexedQueue()), lagsAt(view, now), rightsOf);
  const byJob = new Map<JobId, ComingPreemption>();
  const byNode = new Map<NodeId, ComingPreemption>();
  let searches = 0;
  for (let job = queue.next(); job !== null && searches < SEARCHES_MAX; job = queue.next()) {
    if (backoffUntil(job, now) !== null) continue;
    reservations.release(job);
    if (!isInFairPool({ view }, job) || !plan.quotaHeadroom.permits(job, gpusRequestedBy(job.spec))) {
      queue.pass();
      continue;
    }
    searches++;
    const decision = reservations.decide(asIfWaited(job, now));
    if (decision.kind === "none" && reservations.isTypical(job)) queue.refuse();
    if (decision.kind !== "new" || decision.reservation.kind === "future") continue;
    const own = timePreemption(view, job, decision.victims, now);
    // The victims of an earlier job may free enough for this one too.
    const earlier = decision.reservation.parts.flatMap(({ node }) => byNode.get(node) ?? []);
    const found = own ?? earlier.toSorted((a, b) => a.at - b.at).at(-1);
    if (found === undefined) continue;
    byJob.set(job.id, found);
    if (byJob.size === TURNS_MAX) break;
    const freed = decision.victims.flatMap((victim) => activeAttempt(victim.job)?.parts ?? []);
    for (const { node } of freed) byNode.set(node, found);
  }
  return byJob;
}

/** As if the protections that end by themselves were over. Victims whose protection ends first are the cheapest. */
export function planWithoutWaits(view: PlanView, now: number): Planning {
  return {
    view,
    now,
    draft: new Draft(view, now),
    quotaHeadroom: new QuotaHeadroom(view),
    shares: new Shares(view),
    price: (cost) =>
      1 + Math.max(0, (protectedUntil(view, cost.job, now) ?? now) - now) * PRICE_PER_PROTECTED_MS,
    isOver: (protection) => protection === null || protection.until !== undefined,
  };
}

/** The job as if it had been queued for long enough to preempt its equals. */
function asIfWaited(job: JobRecord, now: number): JobRecord {
  const remainingMs = Math.max(0, preemptsFrom(job) - now);
  return { ...job, queuedFrom: job.queuedFrom - remainingMs };
}

/** Null if no victim is the job's equal. */
function timePreemption(
  view: PlanView,
  job: JobRecord,
  victims: readonly Victim[],
  now: number,
): ComingPreemption | null {
  const rule = victims.find(isStoppedForEqual)?.rule;
  if (rule === undefined || rule === "priority") return null;
  const ends = victims
    .filter(isStoppedForEqual)
    .map((victim) => protectedUntil(view, victim.job, now) ?? now);
  return { rule, victims, at: Math.max(preemptsFrom(job), ...ends) };
}
