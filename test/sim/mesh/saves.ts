import { jobId, type JobId } from "../../../scheduler/model/ids.ts";
import type { Mesh } from "./simulation.ts";
import { findPlannedJob, type Users } from "./users.ts";

const SAVE_EVERY_MS = 2_000;

/** Simulated ranks write no files, so this reports their saves, as `gpumesh job checkpointed` does. */
export class Saves {
  readonly #world: Mesh;
  readonly #users: Users;
  readonly #savedMs = new Map<number, number>();

  constructor(world: Mesh, users: Users) {
    this.#world = world;
    this.#users = users;
    if (world.scenario.jobs.some(({ saves }) => saves !== undefined)) this.#saveAll();
  }

  /** How much of its run time the job's next attempt skips. */
  savedMs(job: number): number {
    return this.#savedMs.get(job) ?? 0;
  }

  #saveAll(): void {
    const { clock, truth } = this.#world;
    const running = new Set([...truth.ranks].map(({ job }) => jobId(job)));
    for (const job of running) this.#save(job);
    clock.after(SAVE_EVERY_MS, () => this.#saveAll());
  }

  #save(job: JobId): void {
    const { consensus, scenario } = this.#world;
    const record = consensus.view.liveJob(job);
    if (record?.state.kind !== "running") return;
    const { saves, ignoresCheckpoint } = findPlannedJob(scenario.jobs, record.spec.name);
    if (saves === undefined) return;
    if (ignoresCheckpoint !== true) this.#savedMs.set(job, this.savedMs(job) + SAVE_EVERY_MS);
    this.#users.ask(
      (at) => ({ kind: "noteCheckpoint", at, job }),
      () => {},
    );
  }
}
