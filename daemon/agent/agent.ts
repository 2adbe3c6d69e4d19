import { join } from "node:path";
import { upgradeAttempt } from "../../migration/upgrade-attempt.ts";
import { NODE_FAULTS_MAX, type NodeFacts } from "../../model/node/node.ts";
import type { PartReport } from "../../model/job/part-report.ts";
import { jobId, type JobId, type Session } from "../../model/ids.ts";
import type { Fence } from "../../model/job/job.ts";
import { stopGraceMs } from "../../model/job/time-limits.ts";
import { parseAttempt, parseInterfaces, parseJobSpec, parsePoolSettings } from "../../model/schemas.ts";
import type { FromLeader__Output } from "../../proto/gen/gpumesh/v1/FromLeader.ts";
import type { PrepareOrder__Output } from "../../proto/gen/gpumesh/v1/PrepareOrder.ts";
import type { ReportSettled__Output } from "../../proto/gen/gpumesh/v1/ReportSettled.ts";
import type { StopOrder__Output } from "../../proto/gen/gpumesh/v1/StopOrder.ts";
import { Holds } from "../mesh/witness/holds.ts";
import { attemptKey, entryKey, Ledger, type AssignedEntry, type LedgerEntry } from "./ledger.ts";
import type { OfferGpus } from "./gpus/excluded-gpus.ts";
import { GpuWatch, type GpuWatchOptions } from "./gpus/gpu-watch.ts";
import { NEVER_MS, type Lease } from "./link/lease.ts";
import { PartDeadlines } from "./link/part-deadlines.ts";
import { Link, type KnownLeader, type LinkOptions } from "./link/link.ts";
import { LogLimit } from "./output/log-limit.ts";
import { OutputTimes } from "./output/output-times.ts";
import { clearOrphan } from "./part/clear-orphan.ts";
import type { PartContext } from "./part/part-context.ts";
import {
  activitiesOf,
  sameFence,
  statusesOf,
  statusOf,
  stoppedReport,
  type SentStatus,
} from "./part/part-status.ts";
import { PartRunner } from "./part/part-runner.ts";
import { PoolHooks } from "./pool/pool-hooks.ts";
import { RemoveIpcWatch } from "./remove-ipc.ts";

const RETRY_MS = 1_000;
const PREPARE_TRIES_MAX = 3;

export interface AgentOptions
  extends
    Omit<LinkOptions, "facts" | "statuses" | "activities" | "absentMs" | "onOrder" | "onLease">,
    Pick<PartContext, "executor" | "findNetwork" | "storage" | "paths"> {
  readonly dataDir: string;
  /** By default `jobs` in `dataDir`. */
  readonly jobsDir?: string;
  /** The machine as its daemon reads it. The agent adds which GPUs are withheld. */
  readonly facts: () => NodeFacts;
  /** The leader learns only of these GPUs. The agent still knows the others, to number and deny devices. */
  readonly offerGpus?: OfferGpus;
  readonly gpus: Pick<GpuWatchOptions, "users" | "sample" | "idleMs" | "migFiles" | "refresh">;
  /** The user for jobs that name none; by default the daemon's own user. */
  readonly runAs?: string | undefined;
}

/**
 * The worker half of a daemon: it carries out the leader's orders on this node and reports the results. It takes orders
 * only from the ledger and the leader, and never looks at the replicated state.
 */
export class Agent {
  readonly #options: AgentOptions;
  readonly #ledger: Ledger;
  readonly #lease: Lease;
  readonly #link: Link;
  readonly #holds: Holds;
  readonly #gpus: GpuWatch;
  readonly #poolHooks: PoolHooks;
  readonly #removeIpc = new RemoveIpcWatch(() => this.factsChanged());
  readonly outputTimes: OutputTimes;
  readonly logLimit: LogLimit;
  /** Attempts that are not stopped. */
  readonly #parts = new Map<string, PartRunner>();
  readonly #deadlines: PartDeadlines;
  /** Parts with an order to start. */
  readonly #waitingForLease = new Set<PartRunner>();
  /** Shims may lack a deadline only because this node was the only witness. */
  #mayBeUnfenced = false;
  #orders: Promise<void> = Promise.resolve();
  #stopped = false;

  private constructor(options: AgentOptions, ledger: Ledger) {
    this.#options = options;
    this.#ledger = ledger;
    this.#lease = options.lease;
    this.#deadlines = new PartDeadlines(options.lease, options.bootClockMs);
    this.#gpus = new GpuWatch({
      facts: options.facts,
      ...options.gpus,
      holders: () => this.parts(),
      onChange: () => this.#link.sendFacts(),
    });
    this.#poolHooks = new PoolHooks({
      folder: join(options.dataDir, "pool"),
      onChange: () => this.factsChanged(),
      log: options.log,
    });
    const logs = () => this.parts().flatMap((part) => part.openLogs());
    this.outputTimes = new OutputTimes(options.dataDir);
    this.logLimit = new LogLimit({
      logs,
      log: options.log,
      times: this.outputTimes,
      freeBytes: options.storage.freeBytes,
    });
    this.#link = new Link({
      ...options,
      facts: () => this.#facts(),
      onPoolSettings: (json) => this.#followPool(json),
      statuses: () => statusesOf(this.#ledger.entries(), (entry) => this.#status(entry)),
      activities: () => activitiesOf(this.parts()),
      freeBytes: options.storage.freeBytes,
      onOrder: (message) => this.#enqueue(message),
      onLease: () => this.#leaseMoved(),
      absentMs: () => this.#absentMs(),
      // Once the leader knows that this node relies on other witnesses, they can declare it lost.
      witnessGeneration: () =>
        this.#mayBeUnfenced && !this.#isOnlyWitness ? 0 : options.witnessGeneration(),
    });
    const { self, peers, directory, bootClockMs } = options;
    const onHeld = (sinceMs: number): void => {
      const { leaseMs } = directory.witnesses();
      if (this.#lease.hold(sinceMs, leaseMs, bootClockMs()) !== null) this.#leaseMoved();
    };
    const deadlineMs = (): number => this.#lease.deadlineMs();
    this.#holds = new Holds({ self, peers, directory, bootClockMs, deadlineMs, onHeld });
  }

  /**
   * Opens the ledger, adopts the commands that an earlier daemon left running, and ends those that the ledger does not
   * hold. Then checks which of the other GPUs are free.
   */
  static async open(options: AgentOptions): Promise<Agent> {
    const agent = new Agent(options, await Ledger.open(join(options.dataDir, "ledger")));
    await agent.#adopt();
    await agent.#gpus.start();
    return agent;
  }

  /** Begins to talk to the leader and to the witnesses. */
  start(): void {
    this.#link.start();
    this.#holds.start();
    this.logLimit.start();
  }

  /** Closes the connections. Running commands go on under their shims. */
  stop(): void {
    this.#stopped = true;
    this.#gpus.stop();
    this.#poolHooks.stop();
    this.logLimit.stop();
    this.#link.stop();
    this.#holds.stop();
    for (const part of this.#parts.values()) part.leave();
  }

  /** Tells the leader that this node's facts have changed. */
  factsChanged(): void {
    this.#link.sendFacts();
  }

  get gpus(): GpuWatch {
    return this.#gpus;
  }

  leader(): KnownLeader | null {
    return this.#link.leader();
  }

  /** The parts that are not stopped. */
  parts(): readonly PartRunner[] {
    return [...this.#parts.values()];
  }

  endedAtMs(attempt: string): number | null {
    return this.#ledger.endedAtMs(attempt);
  }

  /** As `Ledger.forget`, after the orders that came before. */
  forget(jobs: ReadonlySet<JobId>, term: number): Promise<ReadonlySet<JobId>> {
    const open = this.#orders.then(() => this.#ledger.forget(jobs, term));
    this.#orders = open.then(
      () => undefined,
      () => undefined,
    );
    return open;
  }

  /** The part of an attempt, stopped or not, for its remote shell and its logs. */
  part(job: JobId, attemptNumber: number): PartRunner | undefined {
    const key = attemptKey(job, attemptNumber);
    const entry = this.entry(job, attemptNumber);
    return entry && (this.#parts.get(key) ?? new PartRunner(this.#context(key), entry));
  }

  /** The entry of that part. For one that is over, this takes much less time than `part`. */
  entry(job: JobId, attemptNumber: number): AssignedEntry | undefined {
    const key = attemptKey(job, attemptNumber);
    const entry = this.#ledger.get(key);
    if (entry === undefined || entry.kind === "tombstone") return undefined;
    return this.#parts.get(key)?.entry ?? entry;
  }

  /**
   * Continues the work of an earlier daemon. A part that was already ending has the rest of its grace period.
   * A part whose records are gone ends at once, because nobody can say any more which of its processes run. So does
   * one that cannot continue.
   */
  async #adopt(): Promise<void> {
    const found = new Map((await this.#options.executor.list()).map((part) => [part.part.id, part]));
    for (const entry of this.#ledger.entries()) {
      if (entry.kind === "tombstone" || entry.kind === "stopped") continue;
      const part = this.#add(entry);
      const there = found.get(entryKey(entry));
      found.delete(entryKey(entry));
      const deadlineMs = part.isNeverFenced ? NEVER_MS : (there?.deadlineMs ?? 0);
      this.#deadlines.adopt(part.name, deadlineMs);
      this.#mayBeUnfenced ||= deadlineMs >= NEVER_MS && !part.isNeverFenced;
      const commands = there?.commands.filter((command) => command.state.kind !== "not-started") ?? [];
      part.adopt(commands.map(({ name }) => name));
      if (entry.attempt.cannotContinue) this.#endPart(part, 0);
      else if (there?.ended === true) this.#endPart(part, stopGraceMs(entry.spec));
      else if (there === undefined && entry.kind === "started") this.#endPart(part, 0);
      else if (entry.killAt !== undefined) this.#background(this.#preempt(part, stopGraceMs(entry.spec)));
      else if (entry.kind === "started") this.#waitingForLease.add(part);
      else this.#background(part.prepare());
    }
    await Promise.all([...found.values()].map((left) => clearOrphan(left, this.#options)));
    this.#background(this.#options.storage.volumes.clean([...this.#parts.keys()]));
  }

  #facts(): NodeFacts {
    const { inventory, ...machine } = this.#gpus.facts();
    const gpus = this.#options.offerGpus?.(inventory.gpus) ?? inventory.gpus;
    const facts = { ...machine, inventory: { ...inventory, gpus } };
    const own = [...this.#poolHooks.faults(), ...this.#removeIpc.faults()];
    if (own.length === 0) return facts;
    return { ...facts, faults: [...(facts.faults ?? []), ...own].slice(0, NODE_FAULTS_MAX) };
  }

  #followPool(json: string): void {
    const settings = parsePoolSettings(json);
    if (settings.kind === "value") this.#poolHooks.follow(settings.value.version);
    this.#options.onPoolSettings?.(json);
  }

  #add(entry: AssignedEntry): PartRunner {
    const key = entryKey(entry);
    const part = new PartRunner(this.#context(key), entry);
    this.#parts.set(key, part);
    if (part.owner !== null && entry.spec.container === undefined)
      this.#background(this.#removeIpc.check(part.owner));
    return part;
  }

  #context(key: string): PartContext {
    return {
      ...this.#options,
      ledger: this.#ledger,
      jobsDir: this.#options.jobsDir ?? join(this.#options.dataDir, "jobs"),
      runAs: this.#options.runAs,
      deadlineMs: () =>
        this.#parts.get(key)?.isNeverFenced === true ? NEVER_MS : this.#deadlines.deadlineMs(key),
      runningMs: () => this.#deadlines.runningMs(key),
      gpus: this.#gpus,
      poolHooks: this.#poolHooks,
      onReport: () => this.#report(key),
      onActivity: () => this.#link.sendUrgentActivities(),
    };
  }

  /**
   * Takes orders one after the other, so that the leader's term in each is checked before the next order. An order that
   * could not be carried out is tried again, because the leader sends it only once on a connection.
   */
  #enqueue(message: FromLeader__Output, session = this.#lease.session, tries = 1): void {
    this.#orders = this.#orders
      .then(() => this.#obey(message, session))
      .catch((error: unknown) => {
        // Nothing of the attempt is on this node yet, and another node may be able to take it.
        if (message.prepare && tries === PREPARE_TRIES_MAX)
          return this.#refuse(
            message.prepare,
            `this node cannot record the attempt in its ledger file: ${String(error)}`,
          );
        this.#options.log(`cannot carry out an order from the leader, retrying: ${String(error)}`, "warn");
        return this.#later(() => this.#enqueue(message, session, tries + 1));
      });
  }

  async #obey(message: FromLeader__Output, session: Session | null): Promise<void> {
    if (this.#stopped) return;
    if (message.settled) return this.#settled(message.settled);
    const order = message.prepare ?? message.start ?? message.stop;
    if (!order) return;
    if (!(await this.#ledger.acceptTerm(order.term))) {
      this.#options.log(
        `refused an order from the old leader of term ${order.term}: this node has seen term ${this.#ledger.highestTerm()}`,
        "warn",
      );
    } else if (message.prepare) {
      await this.#assign(message.prepare, session);
    } else if (message.start) {
      const part = this.#parts.get(attemptKey(jobId(message.start.jobId), message.start.attempt));
      if (part !== undefined && sameFence(part.entry.attempt.fence, message.start.fence)) {
        const interfaces = parseInterfaces(message.start.interfacesJson);
        if (interfaces.kind === "value") void part.useInterfaces(interfaces.value);
        part.secrets.tell(message.start.secrets);
        this.#waitingForLease.add(part);
        this.#ordered(part, session);
      }
    } else if (message.stop) {
      await this.#stop(message.stop, session);
    }
  }

  #settled({ jobId: job, attempt, kind }: ReportSettled__Output): void {
    const part = this.#parts.get(attemptKey(jobId(job), attempt));
    if (part?.report()?.kind !== kind) return;
    if (kind === "exited") part.exitsAreTaken();
    // The leader has released the gang, so no order will ever come for this part.
    if (kind === "refused") this.#endPart(part, 0);
  }

  async #assign(order: PrepareOrder__Output, session: Session | null): Promise<void> {
    const parsed = parseAttempt(order.attemptJson);
    if (parsed.kind === "malformed") {
      this.#options.log(`job ${order.jobId}: cannot parse the attempt: ${parsed.reason}`, "error");
      return;
    }
    const attempt = parsed.value;
    const job = jobId(order.jobId);
    const key = attemptKey(job, attempt.number);
    const known = this.#ledger.get(key);
    if (known !== undefined) {
      this.#report(key);
      const part = this.#parts.get(key);
      if (part !== undefined) this.#prepare(part, order, session);
      return;
    }
    if (this.#ledger.newestAttempt(job) > attempt.number) {
      return this.#bury(job, attempt.number, attempt.fence);
    }
    if (upgradeAttempt(attempt).cannotContinue)
      return this.#refuse(order, "this node cannot run an attempt that was placed before its upgrade");
    const spec = parseJobSpec(order.specJson);
    const partIndex = attempt.parts.findIndex((part) => part.node === this.#options.self);
    if (spec.kind === "malformed" || partIndex < 0) {
      const why =
        spec.kind === "malformed"
          ? `cannot parse the job's spec: ${spec.reason}`
          : "this node is not one of the attempt's nodes";
      return this.#refuse(order, why);
    }
    const entry = { kind: "assigned", job, spec: spec.value, attempt, partIndex, exits: [] } as const;
    await this.#ledger.write(entry);
    this.#prepare(this.#add(entry), order, session);
  }

  #prepare(part: PartRunner, { secrets }: PrepareOrder__Output, session: Session | null): void {
    part.secrets.tell(secrets);
    this.#ordered(part, session);
    this.#background(part.prepare());
  }

  /** The leader of this session says that the part goes on. */
  #ordered(part: PartRunner, session: Session | null): void {
    this.#deadlines.ordered(part.name, session);
    this.#background(this.#renew(part));
  }

  #refuse({ jobId: job, attemptJson }: PrepareOrder__Output, reason: string): void {
    const attempt = parseAttempt(attemptJson);
    if (attempt.kind === "malformed") return;
    const report = { kind: "refused", reason } as const;
    this.#link.report({ kind: "refused", status: statusOf(jobId(job), attempt.value, report) });
  }

  /** Gives the part the present lease if it may have it, and goes on with what has waited for that. */
  async #renew(part: PartRunner): Promise<void> {
    const renewed = this.#deadlines.renew(part.name, part.isNeverFenced || this.#isOnlyWitness);
    if (renewed === null) return;
    this.#mayBeUnfenced ||= this.#isOnlyWitness;
    const followed = part.followDeadline();
    if (this.#waitingForLease.delete(part)) this.#start(part);
    else if (renewed === "resumed" && part.entry.kind === "assigned") this.#background(part.prepare());
    await followed;
  }

  #start(part: PartRunner): void {
    part.start().catch((error: unknown) => {
      this.#options.log(
        `cannot start attempt ${part.name}: ${String(error)}; retrying at the next lease renewal`,
        "warn",
      );
      if (!part.isEnding) this.#waitingForLease.add(part);
    });
  }

  /** No other node can testify against this one, so it cannot be declared lost, and need not fence. */
  get #isOnlyWitness(): boolean {
    const { directory, self } = this.#options;
    const { members } = directory.witnesses();
    return members.length === 1 && members[0] === self;
  }

  /** For how long this node has had parts, but no lease. */
  #absentMs(): number {
    const deadlineMs = this.#lease.deadlineMs();
    if (deadlineMs === 0 || this.#parts.size === 0 || this.#isOnlyWitness) return 0;
    return Math.max(0, this.#options.bootClockMs() - deadlineMs);
  }

  async #stop(order: StopOrder__Output, session: Session | null): Promise<void> {
    const job = jobId(order.jobId);
    const part = this.#parts.get(attemptKey(job, order.attempt));
    if (part !== undefined) {
      this.#waitingForLease.delete(part);
      if (order.isCurrent) this.#ordered(part, session);
      else this.#deadlines.revoke(part.name);
      if (!order.isCurrent && this.#deadlines.deadlineMs(part.name) === 0 && !part.isNeverFenced)
        return this.#discard(part);
      if (!part.secrets.areKnown) part.secrets.tell(order.secrets);
      part.mayRelease = order.mayRelease;
      if (part.isEnding) this.#background(part.stop(order.graceMs, order.ranksEnded));
      else if (order.runOnPreempt) this.#background(this.#preempt(part, order.graceMs));
      else this.#endPart(part, order.graceMs, order.ranksEnded);
    } else if (order.fence !== null) {
      await this.#bury(job, order.attempt, order.fence);
    }
  }

  /** Ends a paused part that was given up: it gets no grace period, and its helpers write nothing more. */
  #discard(part: PartRunner): void {
    this.#background(part.kill());
    if (!part.isEnding) this.#endPart(part, 0);
  }

  async #preempt(part: PartRunner, graceMs: number): Promise<void> {
    await part.preempt(graceMs);
    if (!this.#stopped && !part.isEnding) this.#endPart(part, graceMs);
  }

  /** Tries until the part is proven gone, and reports nothing before that. */
  #endPart(part: PartRunner, graceMs: number, isOverOnAllNodes = false): void {
    part.stop(graceMs, isOverOnAllNodes).then(
      () => {
        this.#parts.delete(part.name);
        this.#deadlines.forget(part.name);
      },
      (error: unknown) => {
        this.#options.log(String(error), "error");
        this.#later(() => this.#endPart(part, 0));
      },
    );
  }

  async #bury(job: JobId, attemptNumber: number, fence: Fence): Promise<void> {
    const key = attemptKey(job, attemptNumber);
    if (this.#ledger.get(key) === undefined)
      await this.#ledger.write({ kind: "tombstone", job, attemptNumber, fence });
    this.#report(key);
  }

  /**
   * Parts that run get their deadline at once, because orders may wait for the disk. The others wait for the orders that
   * came before the lease, which may be orders to stop.
   */
  #leaseMoved(): void {
    const mayGoOn = (part: PartRunner): boolean => this.#deadlines.deadlineMs(part.name) > 0;
    const [running, others] = [this.parts().filter(mayGoOn), this.parts().filter((part) => !mayGoOn(part))];
    const isFenced = !this.#isOnlyWitness && this.#lease.deadlineMs() > this.#options.bootClockMs();
    const renewed = Promise.all(running.map((part) => this.#renew(part)));
    this.#background(renewed.then(() => void (this.#mayBeUnfenced &&= !isFenced || this.#isOnlyWitness)));
    if (others.length > 0)
      this.#orders = this.#orders.then(() => others.forEach((part) => this.#background(this.#renew(part))));
  }

  /** Sends nothing for a part that has no report yet. */
  #report(key: string): void {
    const entry = this.#ledger.get(key);
    const report = entry === undefined ? null : this.#reportOf(entry);
    if (entry === undefined || report === null) return;
    this.#link.report({ kind: report.kind, status: this.#status(entry) });
  }

  #status(entry: LedgerEntry): SentStatus {
    const attempt = entry.kind === "tombstone" ? { ...entry, number: entry.attemptNumber } : entry.attempt;
    return statusOf(entry.job, attempt, this.#reportOf(entry));
  }

  #reportOf(entry: LedgerEntry): PartReport | null {
    switch (entry.kind) {
      case "tombstone":
        return { kind: "stopped", exits: [] };
      case "stopped":
        return stoppedReport(entry);
      case "assigned":
      case "started":
        return this.#parts.get(entryKey(entry))?.report() ?? null;
    }
  }

  #later(call: () => void): void {
    setTimeout(() => {
      if (!this.#stopped) call();
    }, RETRY_MS).unref();
  }

  #background(work: Promise<void>): void {
    work.catch((error: unknown) => this.#options.log(String(error), "error"));
  }
}
