import type { Cluster } from "../traces/cluster.ts";
import { Beliefs, type Active, type Rule } from "./policies.ts";
import { FreeGpus } from "./free-gpus.ts";
import { SAVE_EVERY_MS, type Task, type TaskEnd } from "./task.ts";

/** The task's present place, and since when it has it. */
interface TaskPlacement {
  readonly machines: readonly number[];
  readonly since: number;
}

class Entry implements Active {
  readonly task: Task;
  /** Decides among entries of equal rank. */
  turn: number;
  expectedMs = 0;
  rank = 0;
  place: TaskPlacement | null = null;
  firstStart: number | null = null;
  /** Work that the next start can skip. */
  savedMs = 0;
  ranMs = 0;
  lostGpuMs = 0;

  constructor(task: Task, turn: number) {
    this.task = task;
    this.turn = turn;
  }

  /** When it ends if nothing interrupts it. */
  get endsAt(): number {
    const { startMs, runMs } = this.task.job;
    return this.place === null ? Infinity : this.place.since + startMs + runMs - this.savedMs;
  }

  start(machines: readonly number[], now: number): void {
    if (this.firstStart !== null) this.lostGpuMs += this.task.job.startMs * this.task.job.gpus;
    this.firstStart ??= now;
    this.place = { machines, since: now };
  }

  stop(now: number): void {
    const { startMs, gpus } = this.task.job;
    const worked = Math.max(0, now - (this.place?.since ?? now) - startMs);
    const kept = this.task.savesOnNotice ? worked : Math.floor(worked / SAVE_EVERY_MS) * SAVE_EVERY_MS;
    this.savedMs += kept;
    this.lostGpuMs += (worked - kept) * gpus;
    this.place = null;
  }
}

/** Runs the tasks by the rule of a known policy, in virtual time. All tasks must fit into the empty cluster. */
export function replay(tasks: readonly Task[], cluster: Cluster, rule: Rule): readonly TaskEnd[] {
  const beliefs = new Beliefs();
  const ends: TaskEnd[] = [];
  const entries: Entry[] = [];
  let [now, submitted] = [0, 0];
  while (submitted < tasks.length || entries.length > 0) {
    const next = tasks[submitted]?.job.submitMs ?? Infinity;
    const last = now;
    now = Math.min(next, ...entries.map((entry) => nextEvent(entry, rule, last)));
    for (const entry of entries) if (entry.place !== null) entry.ranMs += now - last;
    for (let at = entries.length - 1; at >= 0; at--) {
      const entry = entries[at];
      if (entry === undefined || entry.endsAt > now) continue;
      entries.splice(at, 1);
      beliefs.learn(entry.task);
      const { task, firstStart, lostGpuMs } = entry;
      ends.push({ task, startedAt: firstStart ?? now, endedAt: now, lostGpuMs });
    }
    for (let task = tasks[submitted]; task !== undefined && task.job.submitMs <= now; task = tasks[submitted])
      entries.push(new Entry(task, submitted++));
    for (const entry of entries) {
      entry.expectedMs = beliefs.expect(entry.task);
      const rank = rule.rank(entry, now);
      if (rule.keepsRunning === true && rank !== entry.rank) entry.turn += tasks.length;
      entry.rank = rank;
    }
    entries.sort((a, b) => a.rank - b.rank || a.turn - b.turn);
    if (rule.preempts) placeAnew(entries, cluster, now);
    else placeWaiting(entries, cluster, now, rule);
    if (rule.keepsRunning !== true) continue;
    const isWaiting = ({ place }: Entry): number => (place === null ? 1 : 0);
    entries.sort((a, b) => a.rank - b.rank || isWaiting(a) - isWaiting(b) || a.turn - b.turn);
    entries.forEach((entry, turn) => (entry.turn = turn));
  }
  return ends;
}

function nextEvent(entry: Entry, { steps = [] }: Rule, now: number): number {
  if (entry.place === null) return Infinity;
  const { gpus } = entry.task.job;
  const step = steps.find((one) => one > entry.ranMs * gpus);
  return Math.min(entry.endsAt, step === undefined ? Infinity : now + Math.ceil(step / gpus - entry.ranMs));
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
    if (entry.place !== null) entry.stop(now);
    if (machines !== null) entry.start(machines, now);
  }
}

function placeWaiting(entries: readonly Entry[], cluster: Cluster, now: number, rule: Rule): void {
  const capacity = new FreeGpus(cluster);
  for (const { place, task } of entries) if (place !== null) capacity.take(place.machines, task.gpusPerNode);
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
