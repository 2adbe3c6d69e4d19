import { jobId } from "../../../model/ids.ts";
import { activeAttempt, type Attempt, type JobRecord } from "../../../model/job/job.ts";
import type { JobId } from "../../../model/ids.ts";
import { isTask, type EndedBy, type Rank } from "./ground-truth.ts";
import { STEP_MS, writeAt, writesInPlace, type Files, type Program } from "./programs.ts";
import type { Mesh } from "./simulation.ts";
import { findPlannedJob } from "./users.ts";

/** One attempt of a program. The ranks of its first node stand for all. */
export interface Run {
  readonly job: JobId;
  readonly attempt: Attempt;
  readonly node: string;
  readonly program: Program;
  /** The files that it has found. */
  readonly restored: Files;
  readonly skippedMs: number;
  /** With `skippedMs`. */
  workMs: number;
  files: Files;
  hasSavedOnNotice: boolean;
  /** In virtual ms. */
  frozenUntilMs: number;
}

interface Observers {
  readonly onBegun: (run: Run) => void;
  readonly onWritten: (run: Run, isSave: boolean) => void;
}

const EMPTY: Files = { workMs: 0 };

/** Knows how far each program really is and what its files hold, whatever the nodes report. */
export class Work {
  readonly #world: Mesh;
  readonly #observers: Observers;
  /** The newest of each job. */
  readonly #runs = new Map<number, Run>();
  readonly #snapshots: Files[] = [];

  constructor(world: Mesh, observers: Observers) {
    this.#world = world;
    this.#observers = observers;
    if (world.scenario.jobs.some(({ program }) => program !== undefined)) this.#stepAll();
  }

  find({ job, attempt }: Pick<Rank, "job" | "attempt">): Run | undefined {
    const run = this.#runs.get(job);
    return run?.attempt.number === attempt ? run : undefined;
  }

  /** Returns how much of its run time the rank skips. */
  start(rank: Rank): number {
    const record = this.#world.consensus.view.liveJob(jobId(rank.job));
    const isNew = isTask(rank) && record?.attempts === rank.attempt && this.find(rank) === undefined;
    if (isNew) this.#begin(record);
    return this.find(rank)?.skippedMs ?? 0;
  }

  ended(rank: Rank, by: EndedBy, code: number | null): void {
    const run = this.find(rank);
    const hasHandledTerm = isTask(rank) && by === "stopped" && code === 0;
    if (run?.node !== rank.node || run.program.declares !== "savesOnNotice" || !hasHandledTerm) return;
    run.files = { workMs: run.workMs };
    run.hasSavedOnNotice = true;
  }

  /** Keeps the run's files as they are now. Returns the snapshot's generation. */
  snapshot({ files }: Run): number {
    return this.#snapshots.push(files) - 1;
  }

  #begin(record: JobRecord): void {
    const { program } = findPlannedJob(this.#world.scenario.jobs, record.spec.name);
    const attempt = activeAttempt(record);
    const node = attempt?.parts[0]?.node;
    if (program === undefined || attempt === null || node === undefined) return;
    const snapshot = attempt.from?.snapshot && this.#snapshots[attempt.from.snapshot.generation];
    const restored = (writesInPlace(program) ? this.#runs.get(record.id)?.files : snapshot) ?? EMPTY;
    const skippedMs = program.kind === "never loads" || program.kind === "discards" ? 0 : restored.workMs;
    const progress = { workMs: skippedMs, files: restored, hasSavedOnNotice: false, frozenUntilMs: 0 };
    const run = { job: record.id, attempt, node, program, restored, skippedMs, ...progress };
    this.#runs.set(record.id, run);
    this.#observers.onBegun(run);
  }

  #stepAll(): void {
    const { clock, truth } = this.#world;
    for (const run of this.#runs.values()) {
      const isRunning = truth.rankOf(run.node, run.job, run.attempt.number) !== undefined;
      if (isRunning && !run.hasSavedOnNotice && clock.now >= run.frozenUntilMs) this.#step(run);
    }
    clock.after(STEP_MS, () => this.#stepAll());
  }

  #step(run: Run): void {
    run.workMs += STEP_MS;
    const write = writeAt(run.program, run.workMs);
    if (write === null) return;
    if (write === "save") run.files = { workMs: run.workMs };
    if (write === "fragment") run.files = { workMs: 0, spoiledBy: run.attempt.number };
    this.#observers.onWritten(run, write === "save");
  }
}
