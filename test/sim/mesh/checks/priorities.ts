import type { Preempt, PlaceGang } from "../../../../model/command.ts";
import type { JobId } from "../../../../model/ids.ts";
import type { JobRecord, ReservedPart } from "../../../../model/job/job.ts";
import { fairPreemptionOf } from "../../../../model/pool/pool-rules.ts";
import { Draft } from "../../../../scheduler/placement/draft.ts";
import { keepFree } from "../../../../scheduler/placement/job-reservation.ts";
import { findPlacement } from "../../../../scheduler/placement/gang.ts";
import { lagsAt } from "../../../../state/queue-order.ts";
import { backoffUntil } from "../../../../state/interruption.ts";
import type { StateView } from "../../../../state/state-view.ts";
import type { Verdict } from "../../verdict.ts";

/** What one leader proposed together, for one version of the state. */
interface Plan {
  readonly view: StateView;
  readonly version: number;
  readonly gangs: PlaceGang[];
  readonly preemptions: Preempt[];
}

/** Checks that no job is placed while another one with a higher place in the queue would fit. */
export class Priorities {
  readonly #verdict: Verdict;
  #plan: Plan | null = null;

  constructor(verdict: Verdict) {
    this.#verdict = verdict;
  }

  /** Call this when a leader proposes, with the state that it sees. */
  proposed(view: StateView, command: PlaceGang | Preempt): void {
    if (this.#plan?.view !== view || this.#plan.version !== view.version) {
      this.#plan = { view, version: view.version, gangs: [], preemptions: [] };
    }
    if (command.kind === "makeRoom") this.#plan.preemptions.push(command);
    else this.#placed(view, command, this.#plan);
  }

  #placed(view: StateView, gang: PlaceGang, { gangs, preemptions }: Plan): void {
    const draft = new Draft(view);
    for (const { job: id, attempt, parts, launch } of gangs) {
      const spec = view.job(id)?.spec;
      if (spec !== undefined)
        draft.take({ job: id, attempt, spec, parts, rendezvousPort: launch.rendezvousPort });
    }
    const waiting = [...view.queuedJobs()].filter((job) => !gangs.some((other) => other.job === job.id));
    const ending = [...view.endingJobs()].map(({ id }) => id);
    const leaving = new Set([
      ...ending,
      ...preemptions.flatMap(({ victims }) => victims.map(({ job }) => job)),
    ]);
    const isLeaving = (job: JobId): boolean => leaving.has(job);
    for (const job of waiting) keepFree(draft, job, findHeld(view, job), isLeaving);
    keepDestinations(draft, view, preemptions);
    const lagOf = lagsAt(view, gang.at);
    for (const job of waiting.toSorted(inOrder(lagOf))) {
      if (job.id === gang.job) break;
      if (backoffUntil(job, gang.at) !== null) continue;
      for (const { node } of findHeld(view, job)) draft.release(node, job.id);
      if (findPlacement(draft, job).kind === "waits") {
        // The free part of this job's reservation is not available to the jobs behind it.
        const made = preemptions.find((preemption) => preemption.job === job.id)?.room;
        const kept = made ?? (job.state.kind === "queued" ? job.state.room : undefined);
        if (kept !== undefined) keepFree(draft, job, kept, isFair(view, job) ? isLeaving : undefined);
        continue;
      }
      const detail = `job ${gang.job} is placed while job ${job.id}, which comes first, would fit`;
      this.#verdict.fail("J12 the first job in the queue that fits is placed first", detail);
    }
    gangs.push(gang);
  }
}

function isFair(view: StateView, { spec }: JobRecord): boolean {
  return fairPreemptionOf(view.mesh, spec.pool) !== undefined;
}

/** In a fair pool, the GPUs that victims free are held for their job before the queue is served. */
function findHeld(view: StateView, job: JobRecord): readonly ReservedPart[] {
  if (!isFair(view, job)) return [];
  const { state } = job;
  return state.kind === "queued" && state.roomFreeAt === undefined ? (state.room ?? []) : [];
}

/** The destination of a job that moves is held too, from the plan that moves it until it has left its nodes. */
function keepDestinations(draft: Draft, view: StateView, preemptions: readonly Preempt[]): void {
  for (const job of view.endingJobs()) {
    const { attempt, destination = [] } = job.preempted ?? {};
    if (attempt === job.attempts) keepFree(draft, job, destination);
  }
  for (const { job: id, destination = [] } of preemptions.flatMap(({ victims }) => victims)) {
    const job = view.liveJob(id);
    if (job !== undefined) keepFree(draft, job, destination);
  }
}

/** The jobs of the simulation use no numeric priorities. */
const URGENCY: Readonly<Record<string, number>> = { high: 0, normal: 1, low: 2 };

/** A separate implementation of the order, because the scheduler's own may be wrong. */
function inOrder(lagOf: (job: JobRecord) => number): (a: JobRecord, b: JobRecord) => number {
  const from = (job: JobRecord): number => job.queuedFrom + lagOf(job);
  return (a, b) => urgency(a) - urgency(b) || from(a) - from(b) || a.id - b.id;
}

function urgency({ spec }: JobRecord): number {
  return URGENCY[spec.priority] ?? 1;
}
