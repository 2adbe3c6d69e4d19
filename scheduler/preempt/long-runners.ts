import type { Preempt, PlaceGang } from "../../model/command.ts";
import type { PoolId } from "../../model/ids.ts";
import { choiceOf, specBy } from "../../model/job/alternatives.ts";
import { findReservation } from "../../model/job/job-reservation.ts";
import type { JobRecord } from "../../model/job/job.ts";
import { fairPreemptionOf } from "../../model/pool/pool-rules.ts";
import { ownerOf, gpusNeeded, workOf } from "../../model/queueing/need.ts";
import { demandOn } from "../../state/capacity.ts";
import { representatives } from "../../state/indexes/order-index.ts";
import { ranUntil } from "../../state/preemption.ts";
import { protectedUntil, whyNeverPreempted, whyUnsaved } from "../../state/protection.ts";
import { guessedNeed, letsSmallerGo } from "../../state/queue-order.ts";
import { overlay, type PlanView } from "../../state/planning/what-if.ts";
import { preemptionBackoffUntil } from "../../model/job/vain-preemptions.ts";

/** A job is preempted once it has had this many times what a waiting one needs, and what it had at its last preemption. */
export const FACTOR = 4;
/** No attempt is preempted sooner. */
export const ATTEMPT_MS_MIN = 3_600_000;
/** Of each owner and size only the largest job is tried, because each try places the queue once more. */
const TRIES_MAX = 4;

/**
 * Ends one job that has long outrun a waiting job of its owner, if the scheduler would then place that one. Without time
 * limits only a run shows which jobs are long, and they would keep all short ones waiting. A fair pool searches by `hasOutrun` instead.
 *
 * @param placeQueue what the scheduler would do with the queue of a view
 */
export function preemptLongRunner(
  view: PlanView,
  now: number,
  placeQueue: (view: PlanView) => readonly (PlaceGang | Preempt)[],
): readonly Preempt[] {
  const workUntilNow = (job: JobRecord): number => ranUntil(job, now) * gpusNeeded(job.spec);
  const losesLittle = (job: JobRecord): boolean =>
    (whyNeverPreempted(job, now) ?? whyUnsaved(job, now)) === null;
  const largest = [...yielders(view)]
    .filter(({ job, from }) => from <= now && losesLittle(job))
    .map(({ job }) => job)
    .toSorted((a, b) => workUntilNow(b) - workUntilNow(a) || a.id - b.id);
  const kinds = Map.groupBy(largest, (job) => `${ownerOf(job)} ${gpusNeeded(job.spec)}`);
  for (const victim of [...kinds.values()].slice(0, TRIES_MAX).flatMap(([first]) => first ?? [])) {
    const [first] = placeQueue(overlay(view, { kind: "ended", job: victim, at: now })).filter(
      (command) => command.kind === "placeGang",
    );
    const job = first === undefined ? undefined : view.liveJob(first.job);
    if (first === undefined || job === undefined || ownerOf(job) !== ownerOf(victim)) continue;
    if (preemptionBackoffUntil(job, now) !== null || job.spec.sidecars !== undefined) continue;
    if (FACTOR * workOf(guessedNeed(view, job)) > workUntilNow(victim)) continue;
    const spec = specBy(job.spec, first.alternative);
    const reserved = first.parts
      .flatMap(({ node }) => view.nodes.get(node) ?? [])
      .map((node) => ({ node: node.id, ...demandOn(spec.shape, node) }));
    const victims = [{ job: victim.id, attempt: victim.attempts }];
    return [
      { kind: "makeRoom", at: now, job: job.id, victims, ...choiceOf(spec), room: reserved, freeAt: null },
    ];
  }
  return [];
}

/** Whether the running job has used much more than the waiting one needs of as many GPUs. */
export function hasOutrun(view: PlanView, job: JobRecord, waiting: JobRecord, now: number): boolean {
  const need = guessedNeed(view, waiting);
  return ranUntil(job, now) >= outrunMs(job, need.gpus, workOf(need));
}

/** How long the job must have run in all for a waiting job of this size and work (GPU-ms). */
function outrunMs({ spec }: JobRecord, gpus: number, work: number): number {
  return FACTOR * (work / Math.max(gpusNeeded(spec), gpus));
}

/** The running jobs in whose place a waiting job of their owner would fit, and from when on (Unix ms) they have run long enough. */
export function* yielders(view: PlanView): Generator<{ readonly job: JobRecord; readonly from: number }> {
  const waiting = leastWork(view, (pool) => fairPreemptionOf(view.mesh, pool) === undefined);
  if (waiting.size === 0) return;
  for (const job of view.yieldingJobs()) {
    if (!waiting.has(ownerOf(job))) continue;
    if (job.state.kind !== "running" || !letsSmallerGo(view, job)) continue;
    const size = gpusNeeded(job.spec);
    const fitting = [...(waiting.get(ownerOf(job)) ?? [])].filter(([gpus]) => gpus <= size);
    if (fitting.length === 0) continue;
    const work = Math.min(...fitting.map(([, least]) => least));
    // Without a minimum run time that grows, each preemption must come much later in the job than its last one.
    const inAllMs = FACTOR * Math.max(work / size, job.gaveWay?.ranMs ?? 0);
    const { startedAt } = job.state;
    yield { job, from: startedAt + Math.max(ATTEMPT_MS_MIN, Math.ceil(inAllMs - ranUntil(job, startedAt))) };
  }
}

/** The times (Unix ms) at which a running job of the fair pool passes its minimum run time, or outruns a waiting one. */
export function* exposureTimes(view: PlanView, pool: PoolId): Generator<number | null> {
  const waiting = leastWork(view, (other) => other === pool);
  for (const job of view.saving.inPool(pool)) {
    if (job.state.kind !== "running") continue;
    const { startedAt } = job.state;
    yield protectedUntil(view, job, startedAt);
    for (const [gpus, work] of waiting.get(ownerOf(job)) ?? [])
      yield startedAt + Math.ceil(outrunMs(job, gpus, work) - ranUntil(job, startedAt));
  }
}

/** For each owner and size, the least work of a waiting job. Owners are left out while a job is leaving for one of theirs. */
function leastWork(
  view: PlanView,
  isWanted: (pool: PoolId) => boolean,
): ReadonlyMap<string, ReadonlyMap<number, number>> {
  const owners = new Map<string, Map<number, number>>();
  const served = new Set<string>();
  for (const job of representatives(view.indexedQueue())) {
    if (job.state.kind !== "queued" || !isWanted(job.spec.pool)) continue;
    const [owner, size] = [ownerOf(job), gpusNeeded(job.spec)];
    if (findReservation(job)?.kind === "immediate") served.add(owner);
    const sizes = owners.get(owner) ?? new Map<number, number>();
    owners.set(owner, sizes.set(size, Math.min(sizes.get(size) ?? Infinity, workOf(guessedNeed(view, job)))));
  }
  for (const owner of served) owners.delete(owner);
  return owners;
}
