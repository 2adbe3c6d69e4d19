import { cycle, nextDue, type CycleOptions } from "../cycle.ts";
import type { Command, Preempt } from "../model/command.ts";
import type { PartReport } from "../model/job/part-report.ts";
import { DEFAULT_POOL, nodeId, type JobId } from "../model/ids.ts";
import { activeAttempt, priorityPoints, type JobSpec, type JobSummary } from "../model/job/job.ts";
import type { QueueOrder } from "../model/queueing/need.ts";
import type { NodeFacts } from "../model/node/node.ts";
import { apply } from "../state/apply.ts";
import { createState } from "../state/state.ts";
import type { StateView } from "../state/state-view.ts";
import { Events } from "./events.ts";

/** One job of a workload. Durations are in ms; `submitAt` is in Unix ms. */
export interface SimulatedJob {
  readonly submitAt: number;
  readonly spec: JobSpec;
  /** How long it runs if nothing interrupts it. */
  readonly runMs: number;
  /** How often it saves its work. When it is preempted, it loses what it has done since the last save. */
  readonly checkpointEveryMs: number;
  /** What each start costs before the job works; absent for nothing. */
  readonly startMs?: number;
  /** Absent for one user who submits all of them. */
  readonly submittedBy?: string;
}

export interface SimulatedEnd {
  readonly job: SimulatedJob;
  /** From its submission to its first start, in ms. */
  readonly waitMs: number;
  readonly endedAt: number;
  readonly preemptions: number;
  /** Work that the job had to do again, and what its later starts cost, in GPU-seconds. */
  readonly lostGpuSeconds: number;
}

export interface SimulationOptions extends CycleOptions {
  /** How the default pool orders its queue; absent for its default. */
  readonly order?: QueueOrder;
  /** Gets each command before it is applied, with its index. */
  readonly onCommand?: (command: Command, index: number) => void;
  /** Called whenever the scheduler has nothing more to do at a time (Unix ms). */
  readonly onDecided?: (view: StateView, now: number) => void;
}

/** How long a job takes to leave its nodes. */
const LEAVE_MS = 10_000;

type Event =
  | { readonly kind: "submit"; readonly job: SimulatedJob }
  | { readonly kind: "done" | "left"; readonly job: JobId; readonly attempt: number }
  /** Time alone gives the scheduler something to do. */
  | { readonly kind: "due" };

interface Progress {
  readonly job: SimulatedJob;
  /** How much of the run time (ms) a new attempt can skip, because that work is saved. */
  saved: number;
  startedAt: number;
  firstStartedAt: number | null;
  preemptions: number;
  lostGpuSeconds: number;
}

/**
 * Runs a workload in virtual time, with the scheduler and the state machine of the mesh. Nodes never fail, and
 * preparing takes no time. Returns every job once it has ended; throws where a job never ends.
 */
export function simulate(
  nodes: readonly NodeFacts[],
  jobs: readonly SimulatedJob[],
  options: SimulationOptions,
): readonly SimulatedEnd[] {
  const simulation = new Simulation(nodes, jobs, options);
  return simulation.run();
}

class Simulation {
  readonly #state = createState();
  readonly #options: SimulationOptions;
  readonly #events = new Events<Event>();
  /** When each running attempt saves next. The scheduler hears of it before its next decision. */
  readonly #saves = new Events<{ readonly job: JobId; readonly attempt: number }>();
  readonly #progress = new Map<JobId, Progress>();
  readonly #ends: SimulatedEnd[] = [];
  readonly #expected: number;
  readonly #topPriority: number;
  #now = 0;
  #due = Infinity;

  constructor(nodes: readonly NodeFacts[], jobs: readonly SimulatedJob[], options: SimulationOptions) {
    this.#options = options;
    this.#expected = jobs.length;
    this.#topPriority = jobs.reduce(
      (top, { spec }) => Math.max(top, priorityPoints(spec.priority)),
      -Infinity,
    );
    for (const job of jobs) this.#events.plan(job.submitAt, { kind: "submit", job });
    this.#admit(nodes);
    const { order } = options;
    const settings = { pool: DEFAULT_POOL, setupTask: null, healthChecks: [] };
    if (order !== undefined)
      this.#apply({ kind: "setPool", at: this.#now, requestId: "order", ...settings, order });
  }

  run(): readonly SimulatedEnd[] {
    for (let next = this.#events.next(); next !== null; next = this.#events.next()) {
      this.#now = next.at;
      this.#happen(next.event);
      if (this.#events.nextAt !== this.#now) this.#decide();
    }
    if (this.#ends.length < this.#expected)
      throw new Error(`${this.#expected - this.#ends.length} jobs never end`);
    return this.#ends;
  }

  #admit(nodes: readonly NodeFacts[]): void {
    const [first] = nodes;
    const at = this.#now;
    const authority = { certificatePem: "", privateKeyPem: "" };
    const firstNode = first?.id ?? nodeId("none");
    this.#apply({ kind: "initialiseMesh", at, meshId: "simulated", authority, founder: firstNode });
    this.#apply({ kind: "addJoinToken", at, id: "t", secretHash: "", expiresAt: Number.MAX_SAFE_INTEGER });
    for (const facts of nodes) {
      const asked = { requestId: `admit-${facts.id}`, node: facts.id, tokenId: "t", secretHash: "" };
      if (facts !== first) this.#apply({ kind: "admitNode", at, ...asked });
      this.#apply({ kind: "registerNode", at, facts });
    }
  }

  #happen(event: Event): void {
    switch (event.kind) {
      case "submit": {
        const { spec, submittedBy = "simulation" } = event.job;
        const requestId = `job-${this.#progress.size}`;
        const asked = { requestId, spec, submittedBy };
        const result = this.#apply({ kind: "submitJob", at: this.#now, ...asked });
        if (result.kind !== "job") throw new Error(`a submission gave ${result.kind}`);
        this.#progress.set(result.job, newProgress(event.job));
        return;
      }
      case "done":
        if (!this.#isAt(event)) return;
        this.#report(event.job, { kind: "exited", exits: [GOOD] });
        this.#report(event.job, { kind: "stopped", exits: [] });
        return this.#end(event.job);
      case "left":
        return this.#report(event.job, { kind: "stopped", exits: [] });
      case "due":
        // The same event may come twice. The second one must not reset a `#due` that is later.
        if (this.#due <= this.#now) this.#due = Infinity;
    }
  }

  /** Carries out the commands of the scheduler until it has no more. */
  #decide(): void {
    this.#tellCheckpoints();
    for (;;) {
      const commands = cycle(this.#state, this.#now, this.#options);
      if (commands.length === 0) break;
      for (const command of commands) {
        if (command.kind === "makeRoom") {
          for (const victim of command.victims) {
            this.#of(victim.job).preemptions++;
            this.#evict(victim);
          }
        }
        if (command.kind === "moveGang") this.#evict(command);
        this.#apply(command);
        if (command.kind === "placeGang") this.#report(command.job, { kind: "prepared" });
        if (command.kind === "startGang") this.#start(command.job, command.attempt);
      }
    }
    this.#options.onDecided?.(this.#state, this.#now);
    const due = nextDue(this.#state, this.#now);
    if (due === null || due >= this.#due) return;
    this.#due = due;
    this.#events.plan(due, { kind: "due" });
  }

  #start(id: JobId, attempt: number): void {
    const progress = this.#of(id);
    const { spec, runMs, checkpointEveryMs, startMs = 0 } = progress.job;
    const job = this.#state.job(id);
    if (progress.firstStartedAt !== null && job !== undefined)
      progress.lostGpuSeconds += (startMs / 1_000) * gpusHeldBy(job);
    progress.startedAt = this.#now + startMs;
    progress.firstStartedAt ??= this.#now;
    const endsAt = progress.startedAt + runMs - progress.saved;
    this.#events.plan(endsAt, { kind: "done", job: id, attempt });
    const { startedAt } = progress;
    const yieldsAfterSaves = spec.maxRunSeconds === undefined && spec.savesOnNotice !== true;
    // The saves of other jobs change no decision, and to tell them would take most of the time.
    if (yieldsAfterSaves || spec.deadline !== undefined || priorityPoints(spec.priority) < this.#topPriority)
      this.#saves.plan(startedAt + checkpointEveryMs, { job: id, attempt });
    if (!yieldsAfterSaves) return;
    // So would a decision after each save.
    for (let ms = checkpointEveryMs; startedAt + ms < endsAt; ms *= 2)
      this.#events.plan(startedAt + ms, { kind: "due" });
  }

  /** Tells the state machine the newest checkpoint of each running job. */
  #tellCheckpoints(): void {
    while ((this.#saves.nextAt ?? Infinity) <= this.#now) {
      const running = this.#saves.next()?.event;
      if (running === undefined || !this.#isAt(running)) continue;
      const { job } = running;
      const { startedAt, job: simulated } = this.#of(job);
      const since = this.#state.preemptionCosts.get(job)?.since ?? Infinity;
      const newest = startedAt + savedOf(simulated, this.#now - startedAt);
      // The scheduler learns from the newest two how often the job saves.
      for (const at of [newest - simulated.checkpointEveryMs, newest])
        if (at > Math.max(since, startedAt)) this.#apply({ kind: "noteCheckpoint", at, job });
      this.#saves.plan(newest + simulated.checkpointEveryMs, running);
    }
  }

  #evict({ job: id, attempt }: Preempt["victims"][number]): void {
    const progress = this.#of(id);
    const job = this.#state.job(id);
    if (job?.state.kind === "running") {
      const ran = Math.max(0, this.#now - progress.startedAt);
      const kept = progress.job.spec.savesOnNotice === true ? ran : savedOf(progress.job, ran);
      progress.saved += kept;
      progress.lostGpuSeconds += ((ran - kept) / 1_000) * gpusHeldBy(job);
    }
    this.#events.plan(this.#now + LEAVE_MS, { kind: "left", job: id, attempt });
  }

  #end(id: JobId): void {
    const { job, firstStartedAt, preemptions, lostGpuSeconds } = this.#of(id);
    const waitMs = (firstStartedAt ?? this.#now) - job.submitAt;
    this.#ends.push({ job, waitMs, endedAt: this.#now, preemptions, lostGpuSeconds });
  }

  /** False if the attempt has ended in the meantime. */
  #isAt({ job: id, attempt }: { readonly job: JobId; readonly attempt: number }): boolean {
    const state = this.#state.job(id)?.state;
    return state?.kind === "running" && state.attempt.number === attempt;
  }

  /** Reports the same for all nodes of the job. */
  #report(id: JobId, report: PartReport): void {
    const job = this.#state.job(id);
    const attempt = job === undefined ? null : activeAttempt(job);
    if (attempt === null) throw new Error(`job ${id} has no attempt to report on`);
    const { number, fence, parts } = attempt;
    for (const { node } of parts)
      this.#apply({ kind: "reportPart", at: this.#now, job: id, attempt: number, fence, node, report });
  }

  #of(id: JobId): Progress {
    const progress = this.#progress.get(id);
    if (progress === undefined) throw new Error(`job ${id} was not submitted`);
    return progress;
  }

  #apply(command: Command): ReturnType<typeof apply> {
    const index = this.#state.version + 1;
    this.#options.onCommand?.(command, index);
    const result = apply(this.#state, command, index);
    if (result.kind === "refused") throw new Error(`${command.kind} was refused: ${result.reason}`);
    return result;
  }
}

const GOOD = { command: "task-0", code: 0, endedBy: "itself", reason: null } as const;

function gpusHeldBy(job: JobSummary): number {
  return (activeAttempt(job)?.parts ?? []).reduce((sum, { gpus }) => sum + gpus.length, 0);
}

function newProgress(job: SimulatedJob): Progress {
  return { job, saved: 0, startedAt: 0, firstStartedAt: null, preemptions: 0, lostGpuSeconds: 0 };
}

/** How much of the given run time (ms) the newest checkpoint saves. */
function savedOf({ checkpointEveryMs }: SimulatedJob, ranMs: number): number {
  return Math.floor(ranMs / checkpointEveryMs) * checkpointEveryMs;
}
