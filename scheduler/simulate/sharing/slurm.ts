// Preemption follows preempt.html, priority_multifactor.html and slurm.conf(5) of Slurm 22.05, and preempt_qos.c.
import { FreeGpus } from "../queue/free-gpus.ts";
import { needsAtLeast, type Task } from "../queue/task.ts";
import type { Entry, Policy } from "../queue/timeline.ts";
import { preemptReleased, releaseUntilFit, type Allocation } from "./allocations.ts";
import { SlurmPriority, type Account } from "./slurm-priority.ts";
import type { Workload } from "./workload.ts";

/** PreemptExemptTime: a job runs this long before it can be preempted. */
export const EXEMPT_MS = 1_800_000;
/** A requeued job waits for cred_expire. This is its default. */
export const REQUEUE_MS = 120_000;
/** Backfill plans a job without a time limit as this long. */
const UNLIMITED_MS = 365 * 86_400_000;

interface Pending {
  readonly entry: Entry;
  readonly account: Account;
  readonly eligibleAt: number;
  readonly canPreempt: boolean;
}

interface Running extends Allocation {
  readonly plannedEnd: number;
  readonly exemptUntil: number;
  readonly eligibleAt: number;
  /** Slurm leaves a job's priority alone once it runs, unless PriorityFlags has CALCULATE_RUNNING. */
  readonly rank: number;
}

/** How an administrator has set up preemption. */
export interface SlurmSetup {
  /** Whether the job is in the QOS with PreemptMode=REQUEUE, which the jobs of the other QOS may preempt. */
  readonly isPreemptible: (task: Task) => boolean;
  /** With PreemptMode=WITHIN, a job of that QOS may also preempt one of lower priority. */
  readonly within?: "atStart" | "recalculated";
}

/** The start of the first job that does not fit, and the GPUs that it leaves free then. */
interface Reservation {
  readonly at: number;
  readonly spare: FreeGpus;
}

/**
 * Slurm's rules: multifactor priority and EASY backfill, and with a set-up also `preempt/qos`.
 */
export class SlurmPolicy implements Policy {
  readonly #setup: SlurmSetup | undefined;
  readonly #priority: SlurmPriority;
  readonly #free: FreeGpus;
  #queue: Pending[] = [];
  /** By planned end, then by start. A preempted job is among them until it has left. */
  readonly #running: Running[] = [];
  #lastTurn = -1;

  constructor({ tasks, cluster }: Workload, setup?: SlurmSetup) {
    this.#setup = setup;
    this.#priority = new SlurmPriority(tasks);
    this.#free = new FreeGpus(cluster);
  }

  decide(entries: readonly Entry[], now: number): void {
    this.#priority.advance(now);
    const known = entries.findLastIndex(({ turn }) => turn <= this.#lastTurn) + 1;
    for (const entry of entries.slice(known)) {
      this.#enqueue(entry, now);
      this.#lastTurn = entry.turn;
    }
    if (this.#queue.length === 0) return;
    for (const { entry, account, eligibleAt } of this.#queue)
      entry.rank = this.#priority.rank(account, eligibleAt);
    this.#queue.sort(byQueueOrder);
    this.#backfill(now);
    this.#queue = this.#queue.filter(({ entry }) => entry.isWaiting);
  }

  onEnded(entry: Entry, now: number): void {
    this.#release(entry, now);
  }

  onLeft(entry: Entry, now: number): void {
    this.#release(entry, now);
    this.#enqueue(entry, now + REQUEUE_MS);
  }

  nextDue(_: readonly Entry[], now: number): number {
    let due = Infinity;
    for (const { eligibleAt } of this.#queue) if (eligibleAt > now) due = Math.min(due, eligibleAt);
    const [first] = this.#queue;
    if (first === undefined || !this.#mayPreempt(first)) return due;
    for (const { exemptUntil } of this.#running) if (exemptUntil > now) due = Math.min(due, exemptUntil);
    return due;
  }

  #backfill(now: number): void {
    /** With the GPUs of leaving jobs, and without those for which a preemptor waits. */
    const soonFree = new FreeGpus(this.#free.free);
    for (const { entry, machines } of this.#running)
      if (entry.leaving !== null) soonFree.give(machines, entry.task.gpusPerNode);
    let reservation: Reservation | null = null;
    const refused = { anywhere: new Array<Task>(), besideReservation: new Array<Task>() };
    for (const pending of this.#queue) {
      if (pending.eligibleAt > now) continue;
      const { task } = pending.entry;
      const allowed: FreeGpus | null =
        reservation !== null && now + plannedMs(task) > reservation.at ? reservation.spare : null;
      const misfits = allowed === null ? refused.anywhere : refused.besideReservation;
      if (misfits.some((misfit) => needsAtLeast(task, misfit))) continue;
      const machines = this.#place(pending, soonFree, allowed, now);
      if (machines === null) {
        misfits.push(task);
        reservation ??= this.#reserve(pending, soonFree, now);
        continue;
      }
      soonFree.take(machines, task.gpusPerNode);
      allowed?.take(machines, task.gpusPerNode);
    }
  }

  /** Starts the job, or preempts for it. Returns its machines; null if it can do neither. */
  #place(
    pending: Pending,
    soonFree: FreeGpus,
    allowed: FreeGpus | null,
    now: number,
  ): readonly number[] | null {
    const { entry } = pending;
    const usable = allowed === null ? soonFree : soonFree.intersect(allowed);
    const machines = usable.intersect(this.#free).find(entry.task);
    if (machines !== null) this.#start(pending, machines, now);
    if (machines !== null || !this.#mayPreempt(pending)) return machines;
    // Slurm tries the jobs with the fewest nodes first, and names no order among equals.
    const candidates = this.#running
      .filter((running) => running.entry.leaving === null && this.#beats(pending, running, now))
      .toSorted((a, b) => a.machines.length - b.machines.length || b.exemptUntil - a.exemptUntil);
    const fit = releaseUntilFit(entry.task, soonFree, candidates, allowed);
    if (fit === null) return null;
    preemptReleased(fit, soonFree, now);
    return fit.machines;
  }

  #mayPreempt({ canPreempt }: Pending): boolean {
    return canPreempt || this.#setup?.within !== undefined;
  }

  #beats({ entry, canPreempt }: Pending, running: Running, now: number): boolean {
    if (running.exemptUntil > now) return false;
    const within = this.#setup?.within;
    if (canPreempt || within === undefined) return canPreempt;
    const { task } = running.entry;
    const rank =
      within === "atStart"
        ? running.rank
        : this.#priority.rank(this.#priority.account(task), running.eligibleAt);
    // Priorities are whole numbers.
    return Math.floor(entry.rank) > Math.floor(rank);
  }

  #reserve({ entry, canPreempt }: Pending, soonFree: FreeGpus, now: number): Reservation | null {
    const staying = this.#running.filter((running) => running.entry.leaving === null);
    const releasedAt = ({ exemptUntil, plannedEnd }: Running): number =>
      canPreempt && exemptUntil <= now ? now : plannedEnd;
    if (canPreempt) staying.sort((a, b) => releasedAt(a) - releasedAt(b));
    const fit = releaseUntilFit(entry.task, soonFree, staying);
    if (fit === null) return null;
    const last = fit.released.at(-1);
    return { at: last === undefined ? now : releasedAt(last), spare: fit.spare };
  }

  #enqueue(entry: Entry, eligibleAt: number): void {
    const canPreempt = this.#setup?.isPreemptible(entry.task) === false;
    this.#queue.push({ entry, account: this.#priority.account(entry.task), eligibleAt, canPreempt });
  }

  #start({ entry, eligibleAt }: Pending, machines: readonly number[], now: number): void {
    const { task } = entry;
    const plannedEnd = now + plannedMs(task);
    const exemptUntil = this.#setup?.isPreemptible(task) ? now + EXEMPT_MS : Infinity;
    const index = this.#running.findLastIndex((running) => running.plannedEnd <= plannedEnd) + 1;
    this.#running.splice(index, 0, {
      entry,
      machines,
      plannedEnd,
      exemptUntil,
      eligibleAt,
      rank: entry.rank,
    });
    this.#free.take(machines, task.gpusPerNode);
    this.#priority.account(task).gpus += task.job.gpus;
    entry.start(machines, now);
  }

  #release(entry: Entry, now: number): void {
    this.#priority.advance(now);
    const { task } = entry;
    const index = this.#running.findIndex((running) => running.entry === entry);
    for (const { machines } of this.#running.splice(index, 1)) this.#free.give(machines, task.gpusPerNode);
    this.#priority.account(task).gpus -= task.job.gpus;
  }
}

/** Jobs that can preempt go first, whatever their priority (sort_job_queue2 in job_scheduler.c). */
function byQueueOrder(a: Pending, b: Pending): number {
  if (a.canPreempt !== b.canPreempt) return a.canPreempt ? -1 : 1;
  return b.entry.rank - a.entry.rank || a.entry.turn - b.entry.turn;
}

function plannedMs({ limitMs }: Task): number {
  return limitMs ?? UNLIMITED_MS;
}
