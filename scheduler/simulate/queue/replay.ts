import type { Cluster } from "../traces/cluster.ts";
import { FreeGpus } from "./free-gpus.ts";
import { Beliefs, type Rule } from "./policies.ts";
import type { Task, TaskEnd } from "./task.ts";
import { runPolicy, unusedGpus, type Entry } from "./timeline.ts";

/** Runs the tasks by the rule of a known policy, in virtual time. All tasks must fit into the empty cluster. */
export function replay(
  tasks: readonly Task[],
  cluster: Cluster,
  rule: Rule,
  onEnded?: (jobs: number) => void,
): readonly TaskEnd[] {
  const beliefs = new Beliefs();
  const decide = (entries: Entry[], now: number): void => {
    for (const entry of entries) {
      entry.expectedMs = beliefs.expect(entry.task);
      const rank = rule.rank(entry, now);
      if (rule.keepsRunning === true && rank !== entry.rank) entry.turn += tasks.length;
      entry.rank = rank;
    }
    entries.sort((a, b) => a.rank - b.rank || a.turn - b.turn);
    if (rule.preempts) placeAnew(entries, cluster, now);
    else placeWaiting(entries, cluster, now, rule);
    if (rule.keepsRunning !== true) return;
    entries.sort((a, b) => a.rank - b.rank || waitRank(a) - waitRank(b) || a.turn - b.turn);
    entries.forEach((entry, turn) => (entry.turn = turn));
  };
  return runPolicy(
    tasks,
    {
      decide,
      onEnded: ({ task }) => beliefs.learn(task),
      nextDue: (entries, now) =>
        entries.reduce((due, entry) => Math.min(due, nextStep(entry, rule, now)), Infinity),
    },
    onEnded,
  );
}

function waitRank({ place }: Entry): number {
  return place === null ? 1 : 0;
}

function nextStep(entry: Entry, { steps = [] }: Rule, now: number): number {
  if (entry.place === null) return Infinity;
  const { gpus } = entry.task.job;
  const step = steps.find((one) => one > entry.ranMs * gpus);
  return step === undefined ? Infinity : now + Math.ceil(step / gpus - entry.ranMs);
}

/** Gives all places out again. A task stays where it is if nobody who goes before it needs that place. */
function placeAnew(entries: readonly Entry[], cluster: Cluster, now: number): void {
  const capacity = new FreeGpus(cluster);
  // What nobody holds, or has got in this pass. Below 0 where somebody who stands further behind has to leave.
  const unused = [...cluster];
  for (const { place, task } of entries)
    for (const machine of place?.machines ?? []) unused[machine] = (unused[machine] ?? 0) - task.gpusPerNode;
  let left = cluster.reduce((sum, gpus) => sum + gpus, 0);
  const moves: { readonly entry: Entry; readonly machines: readonly number[] | null }[] = [];
  for (const entry of entries) {
    const { task, place } = entry;
    const { gpusPerNode, nodeCount } = task;
    if (place !== null && capacity.take(place.machines, gpusPerNode)) {
      left -= gpusPerNode * nodeCount;
      continue;
    }
    const costOf = (machine: number): number => Math.max(0, gpusPerNode - (unused[machine] ?? 0));
    const machines = left < gpusPerNode * nodeCount ? null : capacity.find(task, costOf);
    if (machines !== null) {
      capacity.take(machines, gpusPerNode);
      left -= gpusPerNode * nodeCount;
      for (const machine of machines) unused[machine] = (unused[machine] ?? 0) - gpusPerNode;
    }
    if (place !== null || machines !== null) moves.push({ entry, machines });
  }
  for (const { entry, machines } of moves) {
    if (entry.place !== null) entry.stopAtOnce(now);
    if (machines !== null) entry.start(machines, now);
  }
}

function placeWaiting(entries: readonly Entry[], cluster: Cluster, now: number, rule: Rule): void {
  const capacity = unusedGpus(entries, cluster);
  /** From when on the first task that waits has a place, and what is left beside it then. */
  let kept: { readonly from: number; readonly beside: FreeGpus } | null = null;
  for (const entry of entries) {
    if (entry.place !== null) continue;
    const { task, expectedMs } = entry;
    const machines = capacity.find(task);
    if (machines === null) {
      if (rule.behind === "blocked") return;
      if (rule.behind === "backfilled") kept ??= keptFor(entry, entries, capacity, now);
      continue;
    }
    if (kept !== null && now + expectedMs > kept.from && !kept.beside.take(machines, task.gpusPerNode))
      continue;
    capacity.take(machines, task.gpusPerNode);
    entry.start(machines, now);
  }
}

/** When enough running tasks should have ended for this one. */
function keptFor(
  { task }: Entry,
  entries: readonly Entry[],
  capacity: FreeGpus,
  now: number,
): { readonly from: number; readonly beside: FreeGpus } {
  const beside = new FreeGpus(capacity.free);
  const running = entries
    .flatMap((entry) => (entry.place === null ? [] : [{ entry, place: entry.place }]))
    .map(({ entry, place }) => ({ entry, place, at: Math.max(now, place.since + entry.expectedMs) }))
    .toSorted((a, b) => a.at - b.at);
  for (const { entry, place, at } of running) {
    beside.give(place.machines, entry.task.gpusPerNode);
    const machines = beside.find(task);
    if (machines === null) continue;
    beside.take(machines, task.gpusPerNode);
    return { from: at, beside };
  }
  return { from: Infinity, beside };
}
