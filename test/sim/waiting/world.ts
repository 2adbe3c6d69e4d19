import { cycle, nextDue } from "../../../scheduler/cycle.ts";
import type { ApplyResult, Command } from "../../../model/command.ts";
import { nodeId, poolId, type JobId, type NodeId } from "../../../model/ids.ts";
import { indexSet } from "../../../model/index-set.ts";
import type { JobRecord, JobSpec } from "../../../model/job/job.ts";
import type { PartReport } from "../../../model/job/part-report.ts";
import { apply } from "../../../state/apply.ts";
import { TestCluster, testSpec } from "../../../state/testing/cluster.fixture.ts";
import { testPlan } from "../../../state/testing/machines.fixture.ts";
import type { Clock } from "../clock.ts";
import {
  DISK_BYTES,
  HOUR_MS,
  MINUTE_MS,
  type Operation,
  type Scenario,
  type Submit,
  type Sidecar,
} from "./scenario.ts";
import { catalogue } from "../../../state/artifacts/catalogue.ts";
import { dueCopies } from "../../../state/artifacts/plan.ts";
import { findFreedDisks } from "../../../state/apply/disk-shortages.ts";
import { isSidecar } from "../../../model/job/components.ts";
import { listLiveRecords } from "../../../state/components.ts";
import { joinComponents } from "../../../model/job/component-specs.ts";

export const POOL = poolId("gpus");
const EPOCH_MS = 1_700_000_000_000;
const BOOT_MS = 2 * MINUTE_MS;
/** Until a download has filled a disk. */
const DOWNLOAD_MS = 12 * MINUTE_MS;
const SAVE_MS = 20_000;
const READY_TIMEOUT_MS = 30 * MINUTE_MS;
const CYCLES_MAX = 50;
const PREPARATION_MS = { quick: 5_000, slow: 20 * MINUTE_MS, outage: 5_000, down: 5_000, broken: 30_000 };
/** A copy leaves this much, and beside other jobs that much. */
export const MARGIN_BYTES = { alone: 1, shared: 5 };

/** Hears of each command before it is applied, and of each attempt that all its nodes have space for. */
export interface Observer {
  readonly before: (command: Command) => void;
  readonly accepted: (job: JobRecord) => void;
}

/** The real state and scheduler, with simulated nodes, disks, jobs, provider and operator. No node or leader fails. */
export class World extends TestCluster {
  readonly scenario: Scenario;
  /** When the scheduler has last run (Unix ms). */
  cycledAt = 0;
  readonly #clock: Clock;
  readonly #observer: Observer;
  readonly #submits: Submit[] = [];
  /** The bytes of files that belong to no job. */
  readonly #otherBytes = new Map<string, number>();
  /** By node, the jobs that have a copy there. */
  readonly #copies = new Map<NodeId, Set<JobId>>();
  /** The steps that the nodes and the provider have begun. */
  readonly #begun = new Set<string>();
  #cancelWakeUp = (): void => {};

  constructor(scenario: Scenario, clock: Clock, observer: Observer) {
    super();
    this.scenario = scenario;
    this.#clock = clock;
    this.#observer = observer;
  }

  override get now(): number {
    return EPOCH_MS + this.#clock.now;
  }

  /** Checks no invariants of the state, which would take most of the time. */
  override must(command: Command): ApplyResult {
    this.#observer.before(command);
    const result = apply(this.state, command, this.log.push(command));
    if (result.kind === "refused") throw new Error(`${command.kind} was refused: ${result.reason}`);
    return result;
  }

  begin(): void {
    const { ownDisks, rented, minRunSeconds, quota, faults } = this.scenario;
    const at = this.now;
    this.register("head", { gpus: 0 });
    for (const [index, usedBytes] of ownDisks.entries()) this.#join(`own${index}`, usedBytes);
    if (rented !== null) {
      const plan = testPlan({ dedicated: { least: rented.least, most: rented.most } });
      this.must({ kind: "createPool", at, requestId: "pool", plan });
    }
    const preemption =
      minRunSeconds === null
        ? ({ preemption: "priority" } as const)
        : { rules: { defaults: {}, limits: {}, preemption: { minRunSeconds } } };
    const settings = { pool: POOL, setupTask: null, healthChecks: [], ...preemption };
    this.must({ kind: "setPool", at, requestId: "preemption", ...settings });
    if (quota !== undefined)
      this.must({ kind: "setQuota", at, requestId: "quota", quota: { ...quota, workspace: "", pool: POOL } });
    for (const fault of faults)
      this.#after(fault.atMinute * MINUTE_MS, () =>
        fault.kind === "submit" ? this.#submit(fault) : this.#operate(fault),
      );
    this.#schedule();
    this.#watchDisks();
  }

  /** For a sidecar, with its own values. */
  findSubmit({ spec }: Pick<JobRecord, "spec">): Submit & Partial<Sidecar> {
    const submit = this.#submits[Number(spec.name)];
    if (submit === undefined) throw new Error(`nobody has submitted ${spec.name}`);
    return { ...submit, ...submit.sidecars?.[Number(spec.component?.name)] };
  }

  /** The largest copy that the node would take now, or if no job ran there. */
  spaceOn(node: NodeId, when: "now" | "alone" = "now"): number {
    const jobs = when === "now" ? [...(this.#copies.get(node) ?? [])] : [];
    const copiedBytes = jobs.reduce((sum, id) => sum + this.findSubmit(this.job(id)).copyBytes, 0);
    const marginBytes = jobs.length > 0 ? MARGIN_BYTES.shared : MARGIN_BYTES.alone;
    return Math.max(0, DISK_BYTES - (this.#otherBytes.get(node) ?? 0) - copiedBytes - marginBytes);
  }

  get spaceOnNewMachine(): number {
    return DISK_BYTES - (this.scenario.rented?.usedBytes ?? DISK_BYTES) - MARGIN_BYTES.alone;
  }

  listNodes(): readonly NodeId[] {
    const nodes = [...this.state.nodes.values()];
    return nodes.filter(({ facts, leaving }) => facts?.pool === POOL && !leaving).map(({ id }) => id);
  }

  isOpenTo(node: NodeId, { submittedBy }: JobRecord): boolean {
    const { drain, reservation } = this.node(node);
    return drain === null && (!reservation?.hasBegun || reservation.forWhom.includes(submittedBy));
  }

  /** The nodes of all its components. */
  listHeldNodes(job: JobRecord): readonly NodeId[] {
    return listLiveRecords(this.state, job).flatMap(({ id }) =>
      this.attempt(id).parts.map(({ node }) => node),
    );
  }

  /** False if the job is within its user's quota, which no other job could claim. */
  mayLackQuota(job: JobRecord): boolean {
    const { quota } = this.scenario;
    if (quota?.user !== job.submittedBy) return false;
    const submit = this.findSubmit(job);
    const gpus = [submit, ...(submit.sidecars ?? [])].reduce((sum, one) => sum + one.nodeCount * one.gpus, 0);
    const others = [...this.state.activeJobs(), ...this.state.queuedJobs()];
    return (
      gpus > quota.gpus || others.some(({ id, submittedBy }) => id !== job.id && submittedBy === quota.user)
    );
  }

  #after(ms: number, act: () => void): () => void {
    return this.#clock.after(ms, () => {
      act();
      this.#schedule();
    });
  }

  #once(what: string, act: () => void): void {
    if (this.#begun.has(what)) return;
    this.#begun.add(what);
    act();
  }

  /** The leader's look at the space that nodes report. */
  #watchDisks(): void {
    const freeBytesOn = (node: NodeId): number | null =>
      this.state.nodes.has(node) ? this.spaceOn(node) : null;
    const commands = findFreedDisks(this.state, freeBytesOn, this.now);
    for (const command of commands) this.must(command);
    if (commands.length > 0) this.#schedule();
    this.#clock.after(MINUTE_MS / 2, () => this.#watchDisks());
  }

  #schedule(): void {
    this.cycledAt = this.now;
    for (let cycles = 0; ; cycles++) {
      if (cycles === CYCLES_MAX) throw new Error("the scheduler does not come to rest");
      const commands = cycle(this.state, this.now, { token: () => "secret" });
      if (commands.length === 0) break;
      for (const command of commands) this.must(command);
    }
    for (const job of this.state.activeJobs()) this.#followJob(job);
    for (const { name, state, evacuatingSince } of this.state.cloud.machines.values()) {
      if (evacuatingSince !== undefined)
        this.#once(`evacuate ${name} ${evacuatingSince}`, () => this.#evacuate());
      if (state.kind === "asked") this.#once(`make ${name}`, () => this.#make(name));
      if (state.kind === "unwanted") this.#once(`delete ${name}`, () => this.#delete(name));
    }
    this.#cancelWakeUp();
    const due = nextDue(this.state, this.now);
    if (due !== null) this.#cancelWakeUp = this.#after(due - this.now, () => {});
  }

  #join(name: string, usedBytes: number): void {
    this.#otherBytes.set(name, usedBytes);
    this.register(name, { pool: POOL });
  }

  #make(machine: NodeId): void {
    const isAt = (kind: string): boolean => this.state.cloud.machines.get(machine)?.state.kind === kind;
    this.#after(
      10_000,
      () => isAt("asked") && this.must({ kind: "noteMachine", at: this.now, machine, is: "made" }),
    );
    this.#after(BOOT_MS, () => isAt("made") && this.#join(machine, this.scenario.rented?.usedBytes ?? 0));
  }

  /** Copies all logs and results to the head node. */
  #evacuate(): void {
    this.#after(10_000, () => {
      const { now: at, state } = this;
      const node = nodeId("head");
      for (const { artifact } of dueCopies(state, catalogue(state, at).values())) {
        const { id, encoding } = artifact;
        if (encoding.kind === "folders")
          this.must({ kind: "noteResultCopy", at, part: { ...encoding.part, holders: [node] } });
        else this.must({ kind: "noteCopies", at, changes: [{ id, node, isThere: true }] });
      }
    });
  }

  #delete(machine: NodeId): void {
    this.#after(30_000, () => {
      if (this.state.nodes.has(machine)) this.must({ kind: "forgetNode", at: this.now, node: machine });
      this.must({ kind: "forgetMachine", at: this.now, machine });
    });
  }

  #submit(submit: Submit): void {
    const { user, nodeCount, gpus, priority, isResumable, limitMinutes, tasks } = submit;
    const whole: Partial<JobSpec> = {
      name: String(this.#submits.push(submit) - 1),
      pool: POOL,
      nodeCount,
      priority,
      shape: { kind: "share", gpus, slots: 1 },
      ...(isResumable && { savesOnNotice: true, workingDirectory: "/nfs/run" }),
      ...(limitMinutes !== null && { maxRunSeconds: limitMinutes * 60 }),
    };
    const sidecars = submit.sidecars?.map(
      ({ readyMinutes, ...own }, nth) =>
        [
          nth,
          {
            nodeCount: own.nodeCount,
            shape: { kind: "share", gpus: own.gpus, slots: 1 },
            ...(readyMinutes !== null && { ready: "port" }),
          },
        ] as const,
    );
    const spec = sidecars
      ? joinComponents(
          new Map([
            ["main", testSpec(whole)],
            ...sidecars.map(([nth, own]) => [String(nth), testSpec({ ...whole, ...own })] as const),
          ]),
        )
      : testSpec(whole);
    const array = tasks > 1 && { array: { indexes: indexSet(Array(tasks).keys()), atOnce: null } };
    this.must({ kind: "submitJob", at: this.now, requestId: spec.name, spec, submittedBy: user, ...array });
  }

  #operate(operation: Operation): void {
    const nodes = this.listNodes();
    const node = nodes[operation.node % nodes.length];
    if (node === undefined) return;
    const forMs = operation.forMinutes * MINUTE_MS;
    const undo = (act: () => void): unknown =>
      this.#after(forMs, () => this.listNodes().includes(node) && act());
    const fill = (bytes: number): unknown =>
      this.#otherBytes.set(node, (this.#otherBytes.get(node) ?? 0) + bytes);
    if (operation.kind === "drain") {
      const { deadlineMinutes } = operation;
      this.drain([node], deadlineMinutes === null ? {} : { forMs: deadlineMinutes * MINUTE_MS });
      undo(() => this.resume(node));
    } else if (operation.kind === "fill") {
      fill(operation.bytes);
      undo(() => fill(-operation.bytes));
    } else if (this.node(node).reservation === undefined)
      this.reserve([node], [operation.user], { fromMs: operation.inMinutes * MINUTE_MS, forMs });
  }

  #followJob(job: JobRecord): void {
    const { id, attempts, state } = job;
    const later = (ms: number, act: () => void): void =>
      void this.#after(
        ms,
        () => this.job(id).attempts === attempts && this.job(id).state.kind === state.kind && act(),
      );
    this.#once(`${id} ${attempts} ${state.kind}`, () => {
      const { runMinutes, isResumable, copyBytes, preparation, readyMinutes = null } = this.findSubmit(job);
      const isDownload = preparation === "slow" && copyBytes > DISK_BYTES;
      if (state.kind === "starting")
        later(isDownload ? DOWNLOAD_MS : 1_000, () => this.#copy(job) && this.#prepare(job, later));
      if (state.kind === "terminating")
        later(state.startedAt === null ? 1_000 : SAVE_MS, () => this.#stop(job));
      if (state.kind === "running" && readyMinutes !== null) {
        const failure = readyMinutes === Infinity && { failure: "nothing listens" };
        later(Math.min(readyMinutes * MINUTE_MS, READY_TIMEOUT_MS), () =>
          this.must({ kind: "noteReadiness", at: this.now, job: id, attempt: attempts, ...failure }),
        );
      }
      if (state.kind !== "running" || runMinutes === null) return;
      const doneMs = isResumable && !isSidecar(job) ? (job.used?.runSeconds ?? 0) * 1_000 : 0;
      later(Math.max(0, runMinutes * MINUTE_MS - doneMs), () => {
        for (const { node } of state.attempt.parts) this.exit(id, node);
      });
    });
  }

  /** Returns false if a node has refused. */
  #copy(job: JobRecord): boolean {
    const { copyBytes } = this.findSubmit(job);
    const nodes = this.attempt(job.id).parts.map(({ node }) => node);
    const short = nodes.find((node) => this.spaceOn(node) < copyBytes);
    if (short !== undefined) {
      const outage = this.spaceOn(short, "alone") >= copyBytes && { outage: "storage" as const };
      this.#tell(job, [short], {
        kind: "refused",
        reason: "no space",
        neededBytes: copyBytes,
        ...outage,
      });
      return false;
    }
    for (const node of nodes) this.#copies.set(node, new Set(this.#copies.get(node)).add(job.id));
    this.#observer.accepted(job);
    return true;
  }

  #prepare(job: JobRecord, later: (ms: number, act: () => void) => void): void {
    const { preparation } = this.findSubmit(job);
    if (preparation === "endless") return;
    const nodes = this.attempt(job.id).parts.map(({ node }) => node);
    const isDown =
      preparation === "down" || (preparation === "outage" && this.now < job.submittedAt + HOUR_MS);
    const refusal = {
      kind: "refused",
      reason: preparation,
      ...(isDown && { outage: "registry" as const }),
    } as const;
    later(PREPARATION_MS[preparation], () => {
      if (isDown || preparation === "broken") this.#tell(job, nodes.slice(0, 1), refusal);
      else this.#tell(job, nodes, { kind: "prepared" });
    });
  }

  #stop(job: JobRecord): void {
    const left = this.attempt(job.id).parts.filter(
      ({ progress }) => !["stopped", "lost"].includes(progress.kind),
    );
    const nodes = left.map(({ node }) => node);
    this.#tell(job, nodes, { kind: "stopped", exits: [], noResults: true, savers: "exited" });
  }

  #tell({ id }: JobRecord, nodes: readonly NodeId[], report: PartReport): void {
    for (const node of nodes) {
      if (report.kind !== "prepared") this.#copies.get(node)?.delete(id);
      this.must(this.report(id, node, report));
    }
  }
}
