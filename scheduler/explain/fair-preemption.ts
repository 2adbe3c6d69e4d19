import { stopsOnlyAtMark } from "../model/job/declared-saves.ts";
import type { JobRecord } from "../model/job/job.ts";
import { RULE_NAMES, type FairRule } from "../model/job/preemption.ts";
import { declaresSaveOnNotice } from "../model/job/saves-on-notice.ts";
import { fairPreemptionOf, MIN_RUN_SECONDS_DEFAULT, poolRules } from "../model/pool/pool-rules.ts";
import { ownerOf } from "../model/queueing/need.ts";
import { span } from "../model/text/span.ts";
import { Draft } from "../placement/draft.ts";
import { isOpenTo } from "../placement/filters.ts";
import type { Planning } from "../preempt/candidates.ts";
import { ATTEMPT_MS_MIN, hasOutrun } from "../preempt/long-runners.ts";
import { PendingReleases, type Victim } from "../preempt/pending-releases.ts";
import { holdingOf, Shares } from "../preempt/shares.ts";
import { VictimSearch } from "../preempt/victim-search.ts";
import { QuotaHeadroom } from "../queue/quota-headroom.ts";
import { overlay, type PlanView } from "../state/planning/what-if.ts";
import { ranUntil } from "../state/preemption.ts";
import { preemptsFrom, protectedUntil, whyNeverPreempted, whyProtected } from "../state/protection.ts";
import type { Visibility } from "../state/visibility.ts";

const REASONS_NAMED_MAX = 3;
const VICTIMS_NAMED_MAX = 3;

interface Question {
  readonly view: PlanView;
  readonly job: JobRecord;
  /** Unix ms. */
  readonly now: number;
  readonly visibility: Visibility;
}

/**
 * Which jobs the queued job can preempt among its equals, and when; or why it can preempt none. In a pool without
 * `preemption: fair` it names those that it could preempt with that, or else its owner's long jobs that are spared, or gives null.
 */
export function describeFairPreemption(question: Question): string | null {
  const { view, job } = question;
  const { pool } = job.spec;
  if (fairPreemptionOf(view.mesh, pool) === undefined) {
    const rules = { ...poolRules(view.mesh, pool), preemption: { minRunSeconds: MIN_RUN_SECONDS_DEFAULT } };
    const supposed = { ...question, view: overlay(view, { kind: "rules", pool, rules }) };
    const found = findVictims(supposed);
    if (found === null) return describeSparedLongJobs(question);
    return `${nameAll(question, found.victims)} could ${describeFate(found.rule)}, but pool ${pool} lacks "preemption: fair": an operator can add that to its file`;
  }
  const found = findVictims(question);
  if (found === null) return describeObstacles(question);
  const shares = found.rule === "fairShare" ? describeShares(question, found.victims) : "";
  return `${nameAll(question, found.victims)} can ${describeFate(found.rule)}${shares} ${describeTime(question, found.victims)}`;
}

/** The scheduler's search, as if the protections that end by themselves were over. It prefers those that end first. */
function findVictims({ view, job, now }: Question): { rule: FairRule; victims: readonly Victim[] } | null {
  const plan: Planning = {
    view,
    now,
    draft: new Draft(view),
    quotaHeadroom: new QuotaHeadroom(view),
    shares: new Shares(view),
    price: (cost) => 1 + Math.max(0, (protectedUntil(view, cost.job, now) ?? now) - now) / 1_000,
    isOver: (protection) => protection === null || protection.until !== undefined,
  };
  const search = new VictimSearch(plan, new PendingReleases());
  for (const rule of ["consolidation", "fairShare", "longJob"] as const) {
    const victims = search.find(job, rule)?.victims ?? [];
    if (victims.some((victim) => victim.rule === rule)) return { rule, victims };
  }
  return null;
}

function describeFate(rule: FairRule): string {
  if (rule === "consolidation") return "move to other nodes for this job";
  return rule === "longJob"
    ? "be preempted for this much smaller job"
    : `be preempted for ${RULE_NAMES[rule]}`;
}

function describeTime(question: Question, victims: readonly Victim[]): string {
  const { view, job, now } = question;
  const ends = victims.map(({ job: victim, rule }) => whyProtected(view, victim, job, rule, now)?.until);
  const at = Math.max(preemptsFrom(job), ...ends.filter((until) => typeof until === "number"));
  const needsSave = victims.some(
    ({ job: { spec }, rule }) => rule !== "priority" && !declaresSaveOnNotice(spec),
  );
  const atMarks = victims.filter((victim) => victim.rule !== "priority" && stopsOnlyAtMark(victim.job.spec));
  if (atMarks.length > 1) return "only if they mark at the same moment, because they have no snapshots";
  if (at > now) return `in ${span(at - now + 999)}${needsSave ? ", at a mark" : ""}`;
  if (ends.includes("save")) return `at the next mark${describeCallOff(question, victims)}`;
  const machine = view.cloud.plans.has(job.spec.pool) ? ", or a new machine takes this job" : "";
  return `now, unless those GPUs are reserved for an earlier job${machine}`;
}

function describeCallOff({ visibility }: Question, victims: readonly Victim[]): string {
  const visible = victims.filter(({ job }) => visibility.showsWorkspace(job.spec.workspace));
  const [why] = visible.flatMap(({ job }) => job.mark?.passed ?? []);
  return why === undefined ? "" : ` (the stop at the last one was called off: ${why})`;
}

function describeShares({ view, job, visibility }: Question, victims: readonly Victim[]): string {
  const shares = new Shares(view);
  const first = victims.find(({ rule }) => rule === "fairShare")?.job;
  if (first === undefined || !visibility.showsUsageOf(first.submittedBy)) return "";
  const hasGpus = holdingOf(first).gpuThousandths > 0;
  const amount = (holder: JobRecord): number => {
    const { gpuThousandths, slots } = shares.heldBy(holder);
    return hasGpus ? gpuThousandths / 1_000 : slots;
  };
  return ` (${hasGpus ? "GPUs" : "slots"} held: ${first.submittedBy} ${amount(first)}, ${job.submittedBy} ${amount(job)})`;
}

/** The jobs that the long-job rule of every pool would preempt for this one, if they resumed; null for none. */
function describeSparedLongJobs(question: Question): string | null {
  const { view, job, now } = question;
  const isLong = (other: JobRecord): boolean =>
    ownerOf(other) === ownerOf(job) &&
    other.spec.checkpoint !== undefined &&
    other.spec.maxRunSeconds === undefined &&
    ranUntil(other, now) >= ATTEMPT_MS_MIN &&
    hasOutrun(view, other, job, now);
  for (const other of listObstacles(question).filter(isLong)) {
    const why = whyNeverPreempted(other, now);
    if (why !== null) return `${nameJobs(question, [other], 1)} has run much longer, but ${why}`;
  }
  return null;
}

/** The jobs on the nodes that the job could use. */
function listObstacles({ view, job }: Question): readonly JobRecord[] {
  const groups = [...view.freeCapacities().groups(job.spec)].filter(({ traits }) => isOpenTo(traits, job));
  const nodes = groups.flatMap((group) => [...group.nodes()]);
  const ids = new Set(nodes.flatMap(({ holders }) => holders.map((holder) => holder.job)));
  return [...ids].flatMap((id) => view.preemptionCosts.get(id)?.job ?? []);
}

/** The most frequent reasons among the jobs on the nodes that the job could use; null if there is no such job. */
function describeObstacles(question: Question): string | null {
  const { view, job, now, visibility } = question;
  const reasonOf = (other: JobRecord): string => {
    if (!visibility.showsWorkspace(other.spec.workspace)) return "is in another workspace";
    const own = whyNeverPreempted(other, now);
    if (own !== null) return own;
    if (other.submittedBy === job.submittedBy)
      return "is of the same user, and neither fits elsewhere nor has run much longer than this job needs";
    const protection = whyProtected(view, other, job, "fairShare", now);
    const isPermanent = protection !== null && protection.until === undefined;
    return isPermanent
      ? protection.why
      : "frees too little, or its user would then hold less than this job's";
  };
  const reasons = [...Map.groupBy(listObstacles(question), reasonOf)]
    .toSorted(([, a], [, b]) => b.length - a.length)
    .slice(0, REASONS_NAMED_MAX)
    .map(([why, jobs]) => `${nameJobs(question, jobs, 1)}: ${why}`);
  return reasons.length === 0 ? null : `no job can be preempted for it (${reasons.join("; ")})`;
}

function nameAll(question: Question, victims: readonly Victim[]): string {
  const jobs = victims.map(({ job }) => job);
  return nameJobs(question, jobs, VICTIMS_NAMED_MAX);
}

function nameJobs({ visibility }: Question, jobs: readonly JobRecord[], most: number): string {
  const named = jobs
    .slice(0, most)
    .map(({ id, spec, submittedBy }) =>
      visibility.showsWorkspace(spec.workspace) ? `job ${id} of ${submittedBy}` : `job ${id}`,
    );
  return named.join(", ") + (jobs.length > most ? ` and ${jobs.length - most} more` : "");
}
