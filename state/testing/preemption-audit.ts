import type { Command, Preempt } from "../../model/command.ts";
import type { JobId, NodeId } from "../../model/ids.ts";
import { activeAttempt, type ReservedPart } from "../../model/job/job.ts";
import type { StateView } from "../state-view.ts";

/** After so many preemptions, docs/reference/preemption.md promises a job half an hour without another. */
const PREEMPTIONS_MAX = 15;

/** A job for which others were preempted, or one that moves, until it is placed. */
export interface OwedStart {
  readonly job: JobId;
  readonly nodes: readonly NodeId[];
}

/** A job whose attempt took the place of another job. */
interface Preemptor {
  readonly job: JobId;
  /** How many attempts it had before that one. */
  readonly earlierAttempts: number;
}

/**
 * Checks the promises of `preemption: fair` against the accepted commands. It keeps its own records, and uses none of
 * the scheduler's rules. No job may need more than half an hour.
 */
export class PreemptionAudit {
  readonly #fail: (invariant: string, detail: string) => void;
  /** By victim. */
  readonly #preemptors = new Map<JobId, readonly Preemptor[]>();
  /** By victim, without preemptions by priority. */
  readonly #counts = new Map<JobId, number>();
  /** By victim: from when (Unix ms) it may take its GPUs back from a short job. */
  readonly #returnTimes = new Map<JobId, number>();
  readonly #owed = new Map<JobId, OwedStart>();

  constructor(fail: (invariant: string, detail: string) => void) {
    this.#fail = fail;
  }

  /** Call this with the state after the command. Returns true if the command has placed a job that was owed a start. */
  accepted(view: StateView, command: Command): boolean {
    if (command.kind === "makeRoom") this.#preempted(view, command);
    return command.kind === "placeGang" && this.#owed.delete(command.job);
  }

  /** The jobs that are still queued although every preempted job has left their nodes. */
  due(view: StateView): readonly OwedStart[] {
    const ending = [...view.endingJobs()].flatMap((job) => activeAttempt(job)?.parts ?? []);
    const busy = new Set(ending.map(({ node }) => node));
    const isQueued = ({ job }: OwedStart): boolean => view.job(job)?.state.kind === "queued";
    return [...this.#owed.values()]
      .filter(isQueued)
      .filter(({ nodes }) => busy.isDisjointFrom(new Set(nodes)));
  }

  /** Call this if a start is still due after the scheduler has had its time. */
  missed({ job, nodes }: OwedStart): void {
    this.#fail("no preemption is in vain", `job ${job} does not start on ${nodes.join(", ")}`);
  }

  /** After a fault, the preemptions so far may be in vain. */
  excuse(): void {
    this.#owed.clear();
  }

  #preempted(view: StateView, { at, job, victims, room: reserved }: Preempt): void {
    const lost = this.#owed.get(job);
    if (lost !== undefined) this.missed(lost);
    if (victims.length > 0) this.#owe(job, reserved);
    const preemptor = { job, earlierAttempts: view.liveJob(job)?.attempts ?? 0 };
    for (const victim of victims) {
      const isAnswer = (earlier: Preemptor): boolean =>
        earlier.job === victim.job && earlier.earlierAttempts + 1 === victim.attempt;
      const isReturn = victim.rule === "backfill" && at >= (this.#returnTimes.get(job) ?? Infinity);
      this.#returnTimes.set(victim.job, victim.returnsAt ?? Infinity);
      if (!isReturn && this.#preemptors.get(job)?.some(isAnswer))
        this.#fail("no two jobs preempt each other in turn", `jobs ${victim.job} and ${job}`);
      this.#preemptors.set(victim.job, [...(this.#preemptors.get(victim.job) ?? []), preemptor]);
      if (victim.destination !== undefined) this.#owe(victim.job, victim.destination);
      if (victim.rule !== undefined) this.#count(victim.job);
    }
  }

  #owe(job: JobId, reserved: readonly ReservedPart[]): void {
    this.#owed.set(job, { job, nodes: reserved.map(({ node }) => node) });
  }

  #count(victim: JobId): void {
    const count = (this.#counts.get(victim) ?? 0) + 1;
    this.#counts.set(victim, count);
    if (count > PREEMPTIONS_MAX)
      this.#fail("a job that ignores its checkpoint still ends", `job ${victim} is preempted ${count} times`);
  }
}
