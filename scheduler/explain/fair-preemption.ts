import type { JobRecord } from "../../model/job/job.ts";
import { RULE_NAMES, type FairRule } from "../../model/job/preemption.ts";
import { hasShortLimit, SHORT_MS_MAX } from "../../model/job/short-job.ts";
import { fairPreemptionOf, MIN_RUN_SECONDS_DEFAULT, poolRules } from "../../model/pool/pool-rules.ts";
import { formatInstant } from "../../model/text/instant.ts";
import { span } from "../../model/text/span.ts";
import type { Victim } from "../preempt/pending-releases.ts";
import { holdingOf, Shares } from "../preempt/shares.ts";
import { overlay } from "../../state/planning/what-if.ts";
import { whyUnsaved } from "../../state/protection.ts";
import type { StateView } from "../../state/state-view.ts";
import { Visibility } from "../../state/visibility.ts";
import {
  findComingPreemption,
  findPreemptionAlone,
  listMarking,
  needsCoincidence,
  planWithoutWaits,
  type ComingPreemption,
} from "./coming-preemptions.ts";
import { explainSparedJobs, findObstacles, whyNotOutranked } from "./spared-jobs.ts";
import { preemptionBackoffUntil } from "../../model/job/vain-preemptions.ts";
import { mainId } from "../../model/job/components.ts";

const REASONS_NAMED_MAX = 3;
const VICTIMS_NAMED_MAX = 3;

interface Question {
  readonly view: StateView;
  readonly job: JobRecord;
  /** Unix ms. */
  readonly now: number;
  readonly visibility: Visibility;
}

/**
 * Which jobs the queued job can preempt among its equals, and when; or why it can preempt none. In a pool without
 * `preemption: fair` it names those that it could preempt with that, or else a job that is spared, or gives null.
 */
export function describeFairPreemption(question: Question): string | null {
  const { view, job, now } = question;
  const { pool } = job.spec;
  // The job's reason says so.
  if (preemptionBackoffUntil(job, now) !== null) return null;
  // The searches for what might be preempted know only one gang.
  if (job.spec.sidecars !== undefined && findComingPreemption(view, job, now) === null) return null;
  if (job.spec.sidecars === undefined && fairPreemptionOf(view.mesh, pool) === undefined) {
    const rules = { ...poolRules(view.mesh, pool), preemption: { minRunSeconds: MIN_RUN_SECONDS_DEFAULT } };
    const found = findPreemptionAlone(overlay(view, { kind: "rules", pool, rules }), job, now);
    if (found === null) return describeSparedJob(question);
    return `${nameAll(question, found.victims)} could ${describeFate(found.rule)}, but pool ${pool} lacks "preemption: fair": an operator can switch it with: gpumesh pool set ${pool} --set preemption=fair`;
  }
  const coming = findComingPreemption(view, job, now);
  const found = coming ?? findPreemptionAlone(view, job, now);
  if (found === null) return describeObstacles(question);
  const victims = nameAll(question, found.victims);
  if (coming === null)
    return `${victims} could ${describeFate(found.rule)}, but earlier jobs in the queue go first`;
  const shares = found.rule === "fairShare" ? describeShares(question, found.victims) : "";
  return `${victims} can ${describeFate(found.rule)}${shares} ${describeTime(question, found)}`;
}

/**
 * The short form for the queued job's reason; empty if no preemption is coming. It names an instant, because `run`
 * prints the reason again whenever it changes.
 */
export function announceTurn(view: StateView, job: JobRecord, now: number): string {
  const coming = findComingPreemption(view, job, now);
  if (coming === null || needsCoincidence(coming)) return "";
  const question = { view, job, now, visibility: new Visibility(view, job.spec.workspace) };
  const victims = nameAll(question, coming.victims);
  return `its turn comes ${describeInstant(coming, job, now)}, when ${victims} can ${describeFate(coming.rule)}`;
}

function describeInstant(coming: ComingPreemption, job: JobRecord, now: number): string {
  if (coming.victims.some(({ job }) => job.state.kind === "starting")) return "after a minimum run time";
  if (coming.at <= now) return awaitsMark(coming, job, now) ? "at the next mark" : "now";
  return `at ${formatInstant(coming.at)}${listMarking(coming).length > 0 ? " or the next mark" : ""}`;
}

function awaitsMark(coming: ComingPreemption, job: JobRecord, now: number): boolean {
  return listMarking(coming).some((victim) => whyUnsaved(victim, now, job.queuedFrom) !== null);
}

function describeFate(rule: FairRule): string {
  if (rule === "consolidation") return "move to other nodes for this job";
  if (rule === "shortJob") return "be preempted for this short job";
  return rule === "longJob"
    ? "be preempted for this much smaller job"
    : `be preempted for ${RULE_NAMES[rule]}`;
}

function describeTime(question: Question, coming: ComingPreemption): string {
  const { view, job, now } = question;
  const { at, victims } = coming;
  const needsSave = listMarking(coming).length > 0;
  if (needsCoincidence(coming)) return "only if they mark at the same moment, because they have no snapshots";
  if (at > now) return `in ${span(at - now + 999)}${needsSave ? ", at a mark" : ""}`;
  if (awaitsMark(coming, job, now)) return `at the next mark${describeCallOff(question, victims)}`;
  const machine = view.cloud.plans.has(job.spec.pool) ? ", or a new machine takes this job" : "";
  return `now${machine}`;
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

/** A job that is spared although it has a lower priority; null for none. */
function describeSparedJob(question: Question): string | null {
  const { view, job } = question;
  for (const other of findObstacles(view, job).keys()) {
    const why = whyNotOutranked(other, job);
    if (why !== null && question.visibility.showsWorkspace(other.spec.workspace))
      return `${nameJobs(question, [other], 1)} ${why}`;
  }
  return null;
}

/** The most frequent reasons among the jobs in the job's way; null if there is no such job. */
function describeObstacles(question: Question): string | null {
  const { view, job, now, visibility } = question;
  const spared = explainSparedJobs({ job, plan: planWithoutWaits(view, now) });
  const reasonOf = (other: JobRecord): string | undefined =>
    visibility.showsWorkspace(other.spec.workspace) ? spared.get(other) : "is in another workspace";
  const reasons = [...Map.groupBy(spared.keys(), reasonOf)]
    .toSorted(([, a], [, b]) => b.length - a.length)
    .slice(0, REASONS_NAMED_MAX)
    .map(([why, jobs]) => `${nameJobs(question, jobs, 1)}: ${why}`);
  return reasons.length === 0
    ? null
    : `no job can be preempted for it (${reasons.join("; ")})${adviseShortLimit(question)}`;
}

/** Empty unless the job would find victims as a short job. */
function adviseShortLimit({ view, job, now }: Question): string {
  if (hasShortLimit(job)) return "";
  const short = { ...job, spec: { ...job.spec, maxRunSeconds: SHORT_MS_MAX / 1_000 } };
  if (findPreemptionAlone(view, short, now) === null) return "";
  const option = `--time ${span(SHORT_MS_MAX)}`;
  const command = job.id > view.newestJob ? option : `gpumesh job update ${job.id} ${option}`;
  return `; if it ends within an hour, it can preempt with: ${command}`;
}

function nameAll(question: Question, victims: readonly Victim[]): string {
  const jobs = victims.map(({ job }) => job);
  return nameJobs(question, jobs, VICTIMS_NAMED_MAX);
}

function nameJobs({ visibility }: Question, jobs: readonly JobRecord[], most: number): string {
  const wholes = new Map(jobs.map((job) => [mainId(job), job]));
  const named = [...wholes]
    .slice(0, most)
    .map(([id, { spec, submittedBy }]) =>
      visibility.showsWorkspace(spec.workspace) ? `job ${id} of ${submittedBy}` : `job ${id}`,
    );
  return named.join(", ") + (wholes.size > most ? ` and ${wholes.size - most} more` : "");
}
