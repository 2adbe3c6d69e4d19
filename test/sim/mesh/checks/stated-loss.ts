import type { Command, Preempt } from "../../../../model/command.ts";
import type { JobId } from "../../../../model/ids.ts";
import { span } from "../../../../model/text/span.ts";
import { STEP_MS } from "../programs.ts";
import type { Mesh } from "../simulation.ts";
import type { Run, Work } from "../work.ts";

const LOSS = "a preemption among equals loses no more work than it states";
const RESULT = "a preemption among equals gives no wrong result";

interface Stop {
  readonly run: Run;
  /** How far the program was when the leader decided. */
  readonly workMs: number;
}

/** Compares what a stop by a rule other than priority has really cost with the job's record and reason. */
export class StatedLoss {
  readonly #world: Mesh;
  readonly #work: Work;
  /** By `keyOf`. */
  readonly #proposed = new Map<string, Stop>();
  /** Until the job runs again. */
  readonly #stops = new Map<JobId, Stop>();
  /** Of programs that never load, until their node has reported that. */
  readonly #uncorrected = new Map<JobId, Stop>();

  constructor(world: Mesh, work: Work) {
    this.#world = world;
    this.#work = work;
  }

  proposed(command: Preempt): void {
    const { view } = this.#world.consensus;
    const job = view.liveJob(command.job);
    for (const asked of command.victims) {
      const run = this.#work.find(asked);
      const victim = view.liveJob(asked.job);
      if (run && job && victim && asked.rule !== undefined)
        this.#proposed.set(keyOf(command, asked.job), { run, workMs: run.workMs });
    }
  }

  accepted(command: Command): void {
    if (command.kind === "noteCheckpoint" && command.change?.kind === "unread")
      this.#checkCorrection(command.job);
    if (command.kind !== "makeRoom") return;
    for (const { job } of command.victims) {
      const stop = this.#proposed.get(keyOf(command, job));
      if (stop !== undefined) this.#stops.set(job, stop);
    }
  }

  begun(next: Run): void {
    const { job, program } = next;
    if (program.declares === "nothing") this.#world.verdict.mark(`undeclared program that ${program.kind}`);
    const stop = this.#stops.get(job);
    if (stop === undefined) return;
    this.#stops.delete(job);
    this.#world.verdict.mark(`restart of a program that ${program.kind}`);
    if (program.kind === "never loads") this.#uncorrected.set(job, stop);
    if (next.restored.spoiledBy === stop.run.attempt.number) this.#checkSpoiled(stop);
    else this.#checkLoss(stop, stop.workMs - next.restored.workMs);
  }

  /** A job that misses its promised save resumes from a guess, as after a crash. */
  #checkSpoiled(stop: Stop): void {
    const promised = stop.run.program.declares === "savesOnNotice";
    if (!promised || this.#findReason(stop)?.includes("no work was lost"))
      this.#fail(RESULT, stop, "restarts on files that it had not finished");
  }

  #checkLoss(stop: Stop, lostMs: number): void {
    const { clock, consensus, scenario } = this.#world;
    const { preempted, ignoresCheckpoint } = consensus.view.job(stop.run.job) ?? {};
    const reason = this.#findReason(stop);
    const hasSetClocks = scenario.faults.some(({ kind }) => kind === "wall jump");
    if (preempted?.attempt !== stop.run.attempt.number || reason === undefined || hasSetClocks) return;
    // A save has the time of its node, and a stop that of the leader.
    const errorMs = STEP_MS + 2 * scenario.clockDrift * clock.now;
    const stated = preempted.lostMs === 0 ? "no work was lost" : span(preempted.lostMs);
    if (lostMs > preempted.lostMs + errorMs || !(ignoresCheckpoint ?? reason.includes(stated)))
      this.#fail(LOSS, stop, `has lost ${lostMs} ms, and its record says ${preempted.lostMs}`);
  }

  #checkCorrection(job: JobId): void {
    const stop = this.#uncorrected.get(job);
    // An attempt that has failed leaves the checkpoint to the next one.
    if (stop === undefined || this.#world.consensus.view.job(job)?.state.kind !== "running") return;
    this.#uncorrected.delete(job);
    if (this.#findReason(stop)?.includes("of its work was lost") === false)
      this.#fail(LOSS, stop, "has lost all its work");
  }

  /** Undefined if something else has decided how the attempt ends. */
  #findReason({ run }: Stop): string | undefined {
    const history = this.#world.consensus.view.job(run.job)?.history;
    const outcome = history?.find(({ number }) => number === run.attempt.number)?.outcome;
    return outcome?.kind === "retry" && outcome.cause.kind === "preemption" ? outcome.reason : undefined;
  }

  #fail(invariant: string, stop: Stop, what: string): void {
    const { job, attempt, program } = stop.run;
    const who = `${job}.${attempt.number}, which ${program.kind} and declares ${program.declares}`;
    this.#world.verdict.fail(invariant, `${who}, ${what}: ${this.#findReason(stop)}`);
  }
}

function keyOf({ at }: Preempt, victim: JobId): string {
  return `${victim} at ${at}`;
}
