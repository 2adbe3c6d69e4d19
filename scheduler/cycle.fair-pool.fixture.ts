import { gpus, plan, preemptOnlyByPriority } from "./cycle.fixture.ts";
import type { Preempt } from "../model/command.ts";
import { poolId, type JobId } from "../model/ids.ts";
import type { CheckpointRecord } from "../model/job/checkpoint.ts";
import type { JobSpec } from "../model/job/job.ts";
import { TestCluster } from "../state/testing/cluster.fixture.ts";

export const MINUTE_MS = 60_000;
export const ONLY_DIRECTORY = { checkpoint: { path: "out", savedBy: "everyNode", automatic: true } } as const;
export const ON_TIMER = { checkpoint: { path: "out", savedBy: "everyNode" } } as const;
export const ON_NOTICE = { ...ONLY_DIRECTORY, savesOnNotice: true } as const;

/** Nodes with 8 GPUs and 16 slots each, in a pool with `preemption: fair`. */
export class FairPool extends TestCluster {
  /** Each preemption so far, such as `3 for 5 by fairShare`. */
  readonly stops: string[] = [];

  /** @param minRunSeconds null for `preemption: priority` */
  constructor(nodes: number, minRunSeconds: number | null = 1_800) {
    super();
    for (let number = 1; number <= nodes; number++) this.register(`dev${number}`);
    // Without a node there is no mesh yet.
    if (nodes === 0) return;
    if (minRunSeconds === null) preemptOnlyByPriority(this);
    else this.switchOn(minRunSeconds);
  }

  switchOn(minRunSeconds: number, pool = "default"): void {
    const rules = { defaults: {}, limits: {}, preemption: { minRunSeconds } };
    const settings = { pool: poolId(pool), setupTask: null, healthChecks: [], rules };
    this.must({ kind: "setPool", at: this.now, requestId: `fair-${this.log.length}`, ...settings });
  }

  ask(user: string, count: number, more: Partial<JobSpec> = {}): JobId {
    return this.submit(gpus(count, more), undefined, user);
  }

  /** Submits a job and starts it on these nodes. */
  runOn(nodes: string, user: string, count: number, more: Partial<JobSpec> = {}): JobId {
    const names = nodes.split(" ");
    const job = this.ask(user, count, { nodeCount: names.length, ...more });
    this.run(job, ...names);
    return job;
  }

  save(job: JobId, more: Partial<CheckpointRecord> = {}): void {
    const at = this.now;
    const snapshot = { generation: this.log.length, kind: "marked" } as const;
    const step = { name: String(at), at, attempt: this.attempt(job).number, parts: [], snapshot, ...more };
    this.must({ kind: "noteCheckpoint", at, job, step });
  }

  /**
   * Lets the minutes pass, and carries out what the scheduler then wants. Jobs start at once.
   *
   * @param victims `save`: those that save on notice do so, and all leave. `stay`: they are still leaving afterwards.
   */
  after(minutes: number, victims: "save" | "leave" | "stay" = "save"): void {
    this.skip(minutes * MINUTE_MS);
    for (let round = 0, commands = plan(this); commands.length > 0; commands = plan(this)) {
      if (++round > 100) throw new Error("the cycle does not come to rest");
      for (const command of commands) this.must(command);
      for (const command of commands) {
        if (command.kind === "placeGang") this.#prepareIfStarting(command.job);
        if (command.kind === "makeRoom") this.#follow(command, victims);
      }
    }
  }

  finish(job: JobId): void {
    for (const { node } of this.attempt(job).parts) this.exit(job, node);
    this.stop(job);
  }

  /** The job's nodes, or its state if it does not run. */
  where(job: JobId): string {
    const { state } = this.job(job);
    return state.kind === "running" ? state.attempt.parts.map(({ node }) => node).join(" ") : state.kind;
  }

  #prepareIfStarting(job: JobId): void {
    if (this.job(job).state.kind === "starting") this.prepare(job);
  }

  #follow(command: Preempt, victims: "save" | "leave" | "stay"): void {
    for (const { job, rule = "priority" } of command.victims) {
      this.stops.push(`${job} for ${command.job} by ${this.job(job).preempted?.rule ?? rule}`);
      if (victims === "save" && this.job(job).spec.savesOnNotice === true) this.save(job, { onNotice: true });
      if (victims !== "stay") this.stop(job);
    }
  }
}
