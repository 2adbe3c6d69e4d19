import { preferredWay, specBy } from "../../model/job/alternatives.ts";
import { WHOLE_GPU } from "../../model/job/gpu-part.ts";
import { poolId, type JobId, type PoolId } from "../../model/ids.ts";
import { priorityPoints, PRIORITY_POINTS_MAX, type JobRecord, type JobSpec } from "../../model/job/job.ts";
import { pointsToPass, queuePositionOf } from "../../model/queueing/queue-position.ts";
import { memoryHeldBy, type NodeRecord } from "../../model/node/node.ts";
import { isCrowdedOut } from "../../model/job/disk-shortage.ts";
import { isOpenTo } from "../placement/filters.ts";
import { disk } from "../placement/filters/disk.ts";
import { shape as shapeFilter } from "../placement/filters/shape.ts";
import { isEnoughFor, isLargeEnough, memoryRequestedBy, type Allocation } from "../../state/capacity.ts";
import { isHeldBack } from "../../state/array-limit.ts";
import { backoffUntil } from "../../state/interruption.ts";
import { lagsAt } from "../../state/queue-order.ts";
import { lostWork, type PreemptionCost } from "../../state/planning/preemption-cost.ts";
import type { PlanView } from "../../state/planning/what-if.ts";
import type { FreeCapacity } from "../../state/planning/free-capacity.ts";
import { respecified, type Forecast } from "./decision.ts";
import { listComponents } from "../../model/job/components.ts";
import { listLiveRecords } from "../../state/components.ts";
import { isDeferred } from "../../model/job/job-change.ts";

/** One change that by itself would start the job now. */
export type Change =
  /** The job asks for less, but for no less than necessary. */
  | { readonly kind: "nodeCount" | "gpusPerNode" | "slotsPerNode" | "memoryGiB"; readonly to: number }
  | { readonly kind: "maxRunSeconds"; readonly to: number }
  | { readonly kind: "pool"; readonly to: PoolId }
  /** The job no longer asks for this at all. */
  | { readonly kind: "gpu" | "nodeLabels" | "sameLabel" }
  /**
   * The lowest priority that is enough. The jobs in `preempts` are preempted for it and requeued. There are none
   * where the job only has to go before others in the queue, or where enough jobs are leaving anyway.
   */
  | { readonly kind: "priority"; readonly to: number; readonly preempts: readonly JobId[] }
  /** The job whose end would lose the least work. */
  | { readonly kind: "end"; readonly job: JobId }
  | { readonly kind: "resume"; readonly node: NodeRecord["id"] };

/**
 * The search tries at most this many jobs or nodes, the best first. In a large mesh it may miss the one that would
 * help.
 */
export const TRIES_MAX = 20;

/**
 * The smallest change of each kind that starts the queued job now. The scheduler itself confirms each of them.
 *
 * There is no such change for a job that rests after interruptions, or that waits for other jobs or for members of
 * its array: it can only wait.
 */
export function changesThatStart(forecast: Forecast, job: JobRecord): readonly Change[] {
  const { state } = job;
  if (
    isDeferred(job) ||
    isHeldBack(forecast.view, job) ||
    backoffUntil(job, forecast.now) !== null ||
    (state.kind === "queued" && state.waitsFor !== undefined)
  )
    return [];
  const plain = respecified(job, specBy(job.spec, preferredWay(job.spec)));
  // A change of size or pool would have to name its component.
  const isSingle = job.spec.sidecars === undefined;
  return [
    ...(isSingle ? [...smallerRequests(forecast, plain), ...anyKind(forecast, plain)] : []),
    ...shorterLimit(forecast, plain),
    ...(isSingle ? otherPools(forecast, plain) : []),
    ...higherPriority(forecast, plain),
    ...endOfOther(forecast, job),
    ...resumedNode(forecast, job),
  ];
}

function starts(forecast: Forecast, job: JobRecord, spec: Partial<JobSpec>): boolean {
  return forecast.ofJob(respecified(job, { ...job.spec, ...spec })).kind === "starts";
}

function smallerRequests(forecast: Forecast, job: JobRecord): readonly Change[] {
  const { nodeCount, shape } = job.spec;
  const found: Change[] = [];
  const search = (
    kind: "nodeCount" | "gpusPerNode" | "slotsPerNode" | "memoryGiB",
    [least, now]: readonly [number, number],
    specOf: (amount: number) => Partial<JobSpec>,
  ): void => {
    const to = highest(least, now - 1, (amount) => starts(forecast, job, specOf(amount)));
    if (to !== null) found.push({ kind, to });
  };
  search("nodeCount", [1, nodeCount], (amount) => ({ nodeCount: amount }));
  // A job that asks for GPUs or slots needs at least one.
  if (shape.kind === "wholeNode") {
    const specOf = (gpusAtLeast: number): Partial<JobSpec> => ({ shape: { ...shape, gpusAtLeast } });
    search("gpusPerNode", [1, shape.gpusAtLeast], specOf);
  } else {
    if (shape.part?.kind === "fraction") {
      const { kind, thousandths } = shape.part;
      const to = highest(1, thousandths - 1, (amount) =>
        starts(forecast, job, { shape: { ...shape, part: { kind, thousandths: amount } } }),
      );
      if (to !== null) found.push({ kind: "gpusPerNode", to: to / WHOLE_GPU });
    } else search("gpusPerNode", [1, shape.gpus], (gpus) => ({ shape: { ...shape, gpus } }));
    search("slotsPerNode", [1, Math.ceil(shape.slots)], (slots) => ({ shape: { ...shape, slots } }));
  }
  const memoryGiB = Math.ceil(memoryRequestedBy(shape) / 1_024);
  search("memoryGiB", [1, memoryGiB], (amount) => ({ shape: { ...shape, memoryMiB: amount * 1_024 } }));
  return found;
}

function anyKind(forecast: Forecast, job: JobRecord): readonly Change[] {
  return (["gpu", "nodeLabels", "sameLabel"] as const)
    .filter((kind) => {
      const { [kind]: asked, ...spec } = job.spec;
      return asked !== undefined && forecast.ofJob(respecified(job, spec)).kind === "starts";
    })
    .map((kind) => ({ kind }));
}

/** A job may use a place that is kept for another job if it ends before that place is needed. */
function shorterLimit(forecast: Forecast, job: JobRecord): readonly Change[] {
  const { pool, maxRunSeconds = Infinity } = job.spec;
  const limits = new Set<number>();
  for (const line of forecast.view.jobClasses()) {
    const [first] = line.jobs();
    // A job for which a place is kept has a line of its own.
    if (first?.spec.pool !== pool || first.state.kind !== "queued") continue;
    const { roomFreeAt } = first.state;
    if (roomFreeAt !== undefined) limits.add(Math.floor((roomFreeAt - forecast.now) / 1_000));
  }
  const to = [...limits]
    .filter((seconds) => seconds > 0 && seconds < maxRunSeconds)
    .toSorted((a, b) => b - a)
    .find((seconds) => starts(forecast, job, { maxRunSeconds: seconds }));
  return to === undefined ? [] : [{ kind: "maxRunSeconds", to }];
}

function otherPools(forecast: Forecast, job: JobRecord): readonly Change[] {
  const pools = new Set<string>();
  for (const { traits } of forecast.view.freeCapacities().groups(job))
    if (traits.pool !== null) pools.add(traits.pool);
  pools.delete(job.spec.pool);
  return [...pools]
    .toSorted()
    .map(poolId)
    .filter((pool) => starts(forecast, job, { pool }))
    .map((to) => ({ kind: "pool", to }));
}

function higherPriority(forecast: Forecast, job: JobRecord): readonly Change[] {
  const { view } = forecast;
  const lagOf = lagsAt(view, forecast.now);
  const now = priorityPoints(job.spec.priority);
  // Only these priorities can change the result: at each of them the job passes a running job or a waiting one.
  const steps = new Set<number>();
  for (const cost of view.preemptionCosts.values()) steps.add(pointsToReplace(job, cost));
  for (const line of view.jobClasses()) {
    const [first] = line.jobs();
    if (first === undefined) continue;
    steps.add(pointsToPass(job, queuePositionOf(first, lagOf(first)), lagOf(job)));
    // Where a waiting job was refused, one of higher priority may still preempt others.
    steps.add(priorityPoints(first.spec.priority) + 1);
  }
  const higher = [...steps].filter((to) => to > now && to <= PRIORITY_POINTS_MAX).toSorted((a, b) => a - b);
  // Trying up to three is faster than computing which of them may be enough.
  const enough = higher.length <= 3 ? -Infinity : pointsToClear(view, job);
  const changes: Change[] = [];
  const holds = (at: number): boolean => {
    const to = higher[at] ?? now;
    const decision = forecast.ofJob(respecified(job, { ...job.spec, priority: to }));
    if (decision.kind === "waits") return false;
    changes.push({ kind: "priority", to, preempts: decision.kind === "getsRoom" ? decision.victims : [] });
    return true;
  };
  lowest(
    higher.length,
    higher.findIndex((to) => to >= enough),
    holds,
  );
  // Each priority that was enough is lower than the one before it.
  return changes.slice(-1);
}

/** The lowest priority, in points, at which the job may preempt the running job. */
function pointsToReplace(
  job: JobRecord,
  other: PreemptionCost,
  points = priorityPoints(other.job.spec.priority),
): number {
  return Math.max(points + 1, pointsToPass(job, other));
}

/** The lowest priority, in points, at which the job could clear enough nodes if nothing were promised to others. */
function pointsToClear(view: PlanView, job: JobRecord): number {
  const nodes: number[] = [];
  for (const group of view.freeCapacities().groups(job)) {
    if (!isOpenTo(group.traits, job)) continue;
    for (const node of group.nodes()) nodes.push(pointsToClearNodes(view, job, node));
  }
  return nodes.toSorted((a, b) => a - b)[job.spec.nodeCount - 1] ?? Infinity;
}

function pointsToClearNodes(
  view: PlanView,
  job: JobRecord,
  { record, holders, traits }: FreeCapacity,
): number {
  const { shape } = job.spec;
  let [gpus, slots, memoryMiB] = [traits.freeGpus, traits.freeSlots, traits.freeMemoryMiB];
  let left = holders.length;
  const fits = (): boolean =>
    shape.kind === "wholeNode"
      ? left === 0 && isLargeEnough(record, shape)
      : isEnoughFor(shape, gpus, slots, memoryMiB) && (left === 0 || !isCrowdedOut(job, record.id));
  if (fits()) return -Infinity;
  const victims: { readonly holder: Allocation; readonly points: number }[] = [];
  for (const holder of holders) {
    const cost = view.preemptionCosts.get(holder.job);
    if (cost?.isPreemptible === true)
      victims.push({ holder, points: pointsToReplace(job, cost, holder.points) });
  }
  victims.sort((a, b) => a.points - b.points);
  for (const { holder, points } of victims) {
    gpus += holder.gpus.length;
    slots += holder.slots;
    memoryMiB += memoryHeldBy(record, holder);
    left--;
    if (fits()) return points;
  }
  return Infinity;
}

function endOfOther(forecast: Forecast, job: JobRecord): readonly Change[] {
  const { view, now } = forecast;
  /** Sorted by price, the cheapest first. */
  const others: { readonly job: JobRecord; readonly price: number }[] = [];
  // When a job leaves, another waiting job may take its nodes and give up the place that is kept for it. Only a trial
  // shows that.
  const candidates =
    view.preemptionCosts.size <= TRIES_MAX ? view.preemptionCosts.keys() : thoseInTheWay(view, job);
  for (const id of candidates) {
    const cost = view.preemptionCosts.get(view.liveJob(id)?.spec.component?.main ?? id);
    if (cost === undefined) continue;
    const price = lostWork(cost, now);
    const at =
      others.findLastIndex((one) => one.price < price || (one.price === price && one.job.id >= id)) + 1;
    if (at === TRIES_MAX || others[at - 1]?.job === cost.job) continue;
    others.splice(at, 0, { job: cost.job, price });
    if (others.length > TRIES_MAX) others.pop();
  }
  const found = others.find(({ job: other }) => {
    const ends = listLiveRecords(view, other).map((one) => ({ kind: "ended", job: one, at: now }) as const);
    return forecast.given(ends, job).kind === "starts";
  });
  return found === undefined ? [] : [{ kind: "end", job: found.job.id }];
}

/** Jobs without which there would be enough nodes. A job may come more than once. */
function* thoseInTheWay(view: PlanView, job: JobRecord): Generator<JobId> {
  const { spec } = job;
  const groups = [...view.freeCapacities().groups(job)].filter(({ traits }) => isOpenTo(traits, job));
  const fitting = groups.filter(({ traits }) => shapeFilter.check(traits, job) && disk.check(traits, job));
  const missing = spec.nodeCount - fitting.reduce((sum, { size }) => sum + size, 0);
  /** For each job, how many more nodes would have capacity without it. */
  const gains = new Map<JobId, number>();
  for (const group of groups) {
    if (fitting.includes(group)) continue;
    for (const node of group.nodes()) {
      for (const holder of node.holders) {
        if (!wouldFit(node, holder, spec)) continue;
        const gain = missing <= 1 ? 1 : (gains.get(holder.job) ?? 0) + 1;
        if (gain >= missing) yield holder.job;
        else gains.set(holder.job, gain);
      }
    }
  }
}

/** Whether the node would have capacity for one part of the job without what `gone` holds there. */
function wouldFit({ record, holders, traits }: FreeCapacity, gone: Allocation, { shape }: JobSpec): boolean {
  if (shape.kind === "wholeNode") return holders.length === 1 && isLargeEnough(record, shape);
  const [gpus, slots] = [traits.freeGpus + gone.gpus.length, traits.freeSlots + gone.slots];
  return isEnoughFor(shape, gpus, slots, traits.freeMemoryMiB + memoryHeldBy(record, gone));
}

function resumedNode(forecast: Forecast, job: JobRecord): readonly Change[] {
  const pools = (job.spec.alternatives ?? listComponents(job.spec)).map(({ pool }) => pool);
  const found = [...forecast.view.drainedNodes()]
    .filter(({ facts }) => facts !== null && pools.includes(facts.pool))
    .toSorted((a, b) => (a.id < b.id ? -1 : 1))
    .slice(0, TRIES_MAX)
    .find((node) => forecast.given({ kind: "resumed", node }, job).kind === "starts");
  return found === undefined ? [] : [{ kind: "resume", node: found.id }];
}

/**
 * The lowest whole number below `end` for which `holds` is true, or null. If `holds` is true for a number, it must be
 * true for all higher ones.
 *
 * @param guess tried first, and then the number below it; -1 for no guess
 */
function lowest(end: number, guess: number, holds: (amount: number) => boolean): number | null {
  const isGood = guess >= 0 && holds(guess);
  if (isGood && (guess === 0 || !holds(guess - 1))) return guess;
  const [from, to] = isGood ? [0, guess - 1] : [guess + 1, end - 1];
  const found = highest(-to, -from, (negative) => holds(-negative));
  return found === null ? null : -found;
}

/**
 * The highest whole number from `least` to `most` for which `holds` is true, or null. If `holds` is true for a
 * number, it must be true for all lower ones.
 */
function highest(least: number, most: number, holds: (amount: number) => boolean): number | null {
  if (most < least || !holds(least)) return null;
  let [low, high] = [least, most];
  while (low < high) {
    const middle = Math.ceil((low + high) / 2);
    if (holds(middle)) low = middle;
    else high = middle - 1;
  }
  return low;
}
