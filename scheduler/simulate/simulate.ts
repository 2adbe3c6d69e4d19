import { FORMAT } from "../../model/format.ts";
import { cycle, nextDue, type CycleOptions } from "../cycle.ts";
import type { Command, Preempt } from "../../model/command.ts";
import { defined } from "../../model/defined.ts";
import type { PartReport } from "../../model/job/part-report.ts";
import { DEFAULT_POOL, nodeId, type JobId, type NodeId } from "../../model/ids.ts";
import {
  activeAttempt,
  priorityPoints,
  type Attempt,
  type JobSpec,
  type JobSummary,
} from "../../model/job/job.ts";
import type { JobAttempt } from "../../model/job/preemption.ts";
import type { QueueOrder } from "../../model/queueing/need.ts";
import type { NodeFacts } from "../../model/node/node.ts";
import type { FairPreemption } from "../../model/pool/pool-rules.ts";
import { apply } from "../../state/apply.ts";
import { SAVE_GAP_MIN_MS } from "../../state/apply/reports.ts";
import { createState } from "../../state/state.ts";
import type { StateView } from "../../state/state-view.ts";
import { Events } from "./events.ts";
import { LEAVE_MS, savedOnTimer, stopAfter, type Saving } from "./saving.ts";

/**
 * One job of a workload. Durations are in ms; `submitAt` is in Unix ms. A job with a checkpoint directory reports each
 * save. With fair preemption the scheduler then decides at once.
 */
export interface SimulatedJob extends Saving {
  readonly submitAt: number;
  readonly spec: JobSpec;
  /** How long it runs if nothing interrupts it. */
  readonly runMs: number;
  /** What each start costs before the job works; absent for nothing. */
  readonly startMs?: number;
  /** The added cost of each start after the first; absent for nothing. */
  readonly restartMs?: number;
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
  readonly attempts: readonly SimulatedAttempt[];
}

/** An attempt holds its nodes from its placement until it has left them (Unix ms). */
export interface SimulatedAttempt {
  readonly nodes: readonly NodeId[];
  readonly from: number;
  readonly until: number;
}

export interface SimulationOptions extends CycleOptions {
  /** How the default pool orders its queue; absent for its default. */
  readonly order?: QueueOrder;
  /** Absent for a pool with `preemption: priority`. */
  readonly preemption?: FairPreemption;
  /** While jobs wait, the scheduler also decides at each multiple of this time (ms). */
  readonly decideEveryMs?: number;
  /** Gets each command before it is applied, with its index. */
  readonly onCommand?: (command: Command, index: number) => void;
  /** Called whenever the scheduler has nothing more to do at a time (Unix ms). */
  readonly onDecided?: (view: StateView, now: number) => void;
  /** Called after each job's end, with the number of jobs that have ended. */
  readonly onEnded?: (jobs: number) => void;
}

type Event =
  | { readonly kind: "submit"; readonly job: SimulatedJob }
  | { readonly kind: "done" | "save"; readonly job: JobId; readonly attempt: number }
  | { readonly kind: "left"; readonly job: JobId; readonly attempt: number; readonly hasSaved: boolean }
  /** Time alone gives the scheduler something to do. */
  | { readonly kind: "due" };

interface Save extends JobAttempt {
  /** Unix ms. */
  readonly at: number;
}

interface Progress {
  readonly job: SimulatedJob;
  /** How much of the run time (ms) a new attempt can skip, because that work is saved. */
  saved: number;
  startedAt: number;
  firstStartedAt: number | null;
  preemptions: number;
  lostGpuSeconds: number;
  placedAt: number;
  readonly attempts: SimulatedAttempt[];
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
  /** When each running attempt without a checkpoint directory saves next. The scheduler hears of it before its next decision. */
  readonly #saves = new Events<JobAttempt>();
  /**
   * The newest two saves of each running job that it made while no job waited. Saves matter only to preemption, and
   * to report them all would take much of the time. The scheduler learns from two how often the job saves.
   */
  readonly #unreported = new Map<JobId, readonly Save[]>();
  readonly #progress = new Map<JobId, Progress>();
  readonly #waiting = new Set<JobId>();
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
    const { order, preemption } = options;
    const rules = preemption && { defaults: {}, limits: {}, preemption };
    const settings = { pool: DEFAULT_POOL, setupTask: null, healthChecks: [], ...defined({ order, rules }) };
    const choice = preemption === undefined && ({ preemption: "priority" } as const);
    this.#apply({ kind: "setPool", at: this.#now, requestId: "order", ...settings, ...choice });
  }

  run(): readonly SimulatedEnd[] {
    let mustDecide = false;
    for (let next = this.#events.next(); next !== null; next = this.#events.next()) {
      this.#now = next.at;
      this.#happen(next.event);
      mustDecide ||= this.#needsDecision(next.event);
      if (!mustDecide || this.#events.nextAt === this.#now) continue;
      this.#decide();
      mustDecide = false;
    }
    if (this.#ends.length < this.#expected)
      throw new Error(`${this.#expected - this.#ends.length} jobs never end`);
    return this.#ends;
  }

  /** Most events are saves, and a decision after each would take most of the time. */
  #needsDecision({ kind }: Event): boolean {
    return kind !== "save" || (this.#options.preemption !== undefined && this.#waiting.size > 0);
  }

  #admit(nodes: readonly NodeFacts[]): void {
    const [first] = nodes;
    const at = this.#now;
    const authority = { certificatePem: "", privateKeyPem: "" };
    const firstNode = first?.id ?? nodeId("none");
    this.#apply({
      kind: "initialiseMesh",
      at,
      meshId: "simulated",
      authority,
      founder: firstNode,
      format: FORMAT,
    });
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
        this.#waiting.add(result.job);
        return;
      }
      case "done":
        if (!this.#isAt(event)) return;
        this.#report(event.job, { kind: "exited", exits: [GOOD] });
        this.#leave(event.job);
        return this.#end(event.job);
      case "save":
        if (!this.#isAt(event)) return;
        this.#save(event);
        return this.#planSave(event, this.#now);
      case "left":
        if (event.hasSaved) this.#reportSave({ ...event, at: this.#now }, { onNotice: true });
        this.#waiting.add(event.job);
        return this.#leave(event.job);
      case "due":
        // The same event may come twice. The second one must not reset a `#due` that is later.
        if (this.#due <= this.#now) this.#due = Infinity;
    }
  }

  /** Carries out the commands of the scheduler until it has no more. */
  #decide(): void {
    this.#tellCheckpoints();
    for (;;) {
      const commands = this.#cycle();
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
        if (command.kind === "placeGang") this.#prepare(command.job);
        if (command.kind === "startGang") this.#start(command.job, command.attempt);
      }
    }
    this.#options.onDecided?.(this.#state, this.#now);
    const due = Math.min(nextDue(this.#state, this.#now) ?? Infinity, this.#nextTick());
    if (due >= this.#due) return;
    this.#due = due;
    this.#events.plan(due, { kind: "due" });
  }

  /** Unless all waiting jobs simply start, the scheduler decides with all saves. */
  #cycle(): readonly Command[] {
    const commands = cycle(this.#state, this.#now, this.#options);
    if (this.#unreported.size === 0 || onlyStarts(commands, this.#waiting.size)) return commands;
    for (const saves of this.#unreported.values()) for (const save of saves) this.#reportSave(save);
    this.#unreported.clear();
    return cycle(this.#state, this.#now, this.#options);
  }

  #nextTick(): number {
    const { decideEveryMs } = this.#options;
    if (decideEveryMs === undefined || this.#waiting.size === 0) return Infinity;
    return this.#now - (this.#now % decideEveryMs) + decideEveryMs;
  }

  #prepare(id: JobId): void {
    this.#of(id).placedAt = this.#now;
    this.#waiting.delete(id);
    this.#report(id, { kind: "prepared" });
  }

  #start(id: JobId, attempt: number): void {
    const progress = this.#of(id);
    const { spec, runMs, checkpointEveryMs, startMs = 0, restartMs = 0 } = progress.job;
    const job = this.#state.job(id);
    const isRestart = progress.firstStartedAt !== null;
    const costMs = isRestart ? startMs + restartMs : startMs;
    if (isRestart && job !== undefined) progress.lostGpuSeconds += (costMs / 1_000) * gpusHeldBy(job);
    progress.startedAt = this.#now + costMs;
    progress.firstStartedAt ??= this.#now;
    const endsAt = progress.startedAt + runMs - progress.saved;
    this.#events.plan(endsAt, { kind: "done", job: id, attempt });
    const { startedAt } = progress;
    if (checkpointEveryMs === Infinity) return;
    if (spec.checkpoint !== undefined) return this.#planSave({ job: id, attempt }, startedAt);
    // The saves of other jobs change no decision, and to tell them would take most of the time.
    if (spec.deadline !== undefined || priorityPoints(spec.priority) < this.#topPriority)
      this.#saves.plan(startedAt + checkpointEveryMs, { job: id, attempt });
  }

  #planSave({ job, attempt }: JobAttempt, after: number): void {
    this.#events.plan(after + this.#of(job).job.checkpointEveryMs, { kind: "save", job, attempt });
  }

  #save({ job, attempt }: JobAttempt): void {
    const save = { job, attempt, at: this.#now };
    const previous = this.#unreported.get(job)?.at(-1);
    const showsItsPeriod = this.#of(job).job.checkpointEveryMs >= SAVE_GAP_MIN_MS;
    if (previous !== undefined) this.#unreported.set(job, [previous, save]);
    else if (this.#waiting.size === 0 && showsItsPeriod) this.#unreported.set(job, [save]);
    else this.#reportSave(save);
  }

  /** Reports a marked snapshot. */
  #reportSave({ job, attempt, at }: Save, more?: { readonly onNotice: true }): void {
    const snapshot = { generation: attempt, kind: "marked" } as const;
    const step = { name: `attempt-${attempt}`, at, attempt, parts: [], snapshot, ...more };
    this.#apply({ kind: "noteCheckpoint", at, job, step });
  }

  /** Tells the state machine the newest checkpoint of each running job. */
  #tellCheckpoints(): void {
    while ((this.#saves.nextAt ?? Infinity) <= this.#now) {
      const running = this.#saves.next()?.event;
      if (running === undefined || !this.#isAt(running)) continue;
      const { job } = running;
      const { startedAt, job: simulated } = this.#of(job);
      const since = this.#state.preemptionCosts.get(job)?.since ?? Infinity;
      const newest = startedAt + savedOnTimer(this.#now - startedAt, simulated);
      // The scheduler learns from the newest two how often the job saves.
      for (const at of [newest - simulated.checkpointEveryMs, newest])
        if (at > Math.max(since, startedAt)) this.#apply({ kind: "noteCheckpoint", at, job });
      this.#saves.plan(newest + simulated.checkpointEveryMs, running);
    }
  }

  #evict({ job: id, attempt }: Preempt["victims"][number]): void {
    const progress = this.#of(id);
    const job = this.#state.job(id);
    if (job?.state.kind !== "running")
      return this.#events.plan(this.#now + LEAVE_MS, { kind: "left", job: id, attempt, hasSaved: false });
    const { savesOnNotice = false, checkpoint } = progress.job.spec;
    const workedMs = Math.max(0, this.#now - progress.startedAt);
    const { keptMs, leaveMs, savesNow } = stopAfter(workedMs, progress.job, savesOnNotice);
    progress.saved += keptMs;
    progress.lostGpuSeconds += ((workedMs - keptMs) / 1_000) * gpusHeldBy(job);
    const hasSaved = savesNow && checkpoint !== undefined;
    this.#events.plan(this.#now + leaveMs, { kind: "left", job: id, attempt, hasSaved });
  }

  #leave(id: JobId): void {
    const { attempts, placedAt } = this.#of(id);
    const nodes = this.#attempt(id).parts.map(({ node }) => node);
    this.#unreported.delete(id);
    attempts.push({ nodes, from: placedAt, until: this.#now });
    this.#report(id, { kind: "stopped", exits: [] });
  }

  #end(id: JobId): void {
    const { job, firstStartedAt, preemptions, lostGpuSeconds, attempts } = this.#of(id);
    const waitMs = (firstStartedAt ?? this.#now) - job.submitAt;
    this.#ends.push({ job, waitMs, endedAt: this.#now, preemptions, lostGpuSeconds, attempts });
    this.#options.onEnded?.(this.#ends.length);
  }

  /** False if the attempt has ended in the meantime. */
  #isAt({ job: id, attempt }: JobAttempt): boolean {
    const state = this.#state.job(id)?.state;
    return state?.kind === "running" && state.attempt.number === attempt;
  }

  /** Reports the same for all nodes of the job. */
  #report(id: JobId, report: PartReport): void {
    const { number, fence, parts } = this.#attempt(id);
    for (const { node } of parts)
      this.#apply({ kind: "reportPart", at: this.#now, job: id, attempt: number, fence, node, report });
  }

  #attempt(id: JobId): Attempt {
    const job = this.#state.job(id);
    const attempt = job === undefined ? null : activeAttempt(job);
    if (attempt === null) throw new Error(`job ${id} has no attempt to report on`);
    return attempt;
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

/** Whether the commands place all of so many waiting jobs, and stop none. */
function onlyStarts(commands: readonly Command[], waiting: number): boolean {
  const others = commands.filter(({ kind }) => kind !== "startGang");
  return others.length === waiting && others.every(({ kind }) => kind === "placeGang");
}

function gpusHeldBy(job: JobSummary): number {
  return (activeAttempt(job)?.parts ?? []).reduce((sum, { gpus }) => sum + gpus.length, 0);
}

function newProgress(job: SimulatedJob): Progress {
  return {
    job,
    saved: 0,
    startedAt: 0,
    firstStartedAt: null,
    placedAt: 0,
    preemptions: 0,
    lostGpuSeconds: 0,
    attempts: [],
  };
}
