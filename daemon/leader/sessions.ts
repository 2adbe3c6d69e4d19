import type { ServerDuplexStream } from "@grpc/grpc-js";
import { errorMessage } from "../../runtime/errors.ts";
import type { Logger } from "../../runtime/logger.ts";
import { jobId, nodeId } from "../../model/ids.ts";
import type { JobId, NodeId, Session } from "../../model/ids.ts";
import { activeAttempt } from "../../model/job/job.ts";
import { maskOfJob } from "../orders/open-masked-values.ts";
import { parseMetricReading, parsePartReport } from "../../model/schemas.ts";
import type { FromAgent__Output } from "../../proto/gen/gpumesh/v1/FromAgent.ts";
import type { FromLeader } from "../../proto/gen/gpumesh/v1/FromLeader.ts";
import type { Hello__Output } from "../../proto/gen/gpumesh/v1/Hello.ts";
import type { PartActivity__Output } from "../../proto/gen/gpumesh/v1/PartActivity.ts";
import type { PartStatus__Output } from "../../proto/gen/gpumesh/v1/PartStatus.ts";
import type { Directory } from "../mesh/members/directory.ts";
import type { Store } from "../state-store/store.ts";
import { DirectoryDeltas } from "./directory-deltas.ts";
import type { Leases } from "./leases.ts";
import { advancesPart, ordersFor, startsWithReport } from "./orders.ts";
import { Boots, LeftBehind, type OnClone } from "./boots.ts";
import { Registrations } from "./registrations.ts";
import { LEASE_MS, STOP_GRACE_MS } from "./timing.ts";
import { hasRecentCheckpoint } from "../../model/job/hang.ts";
import { reachesRung } from "../../state/apply/early-stopping.ts";
import { sumGpuTimes } from "../../model/job/gpu-time.ts";
import { findSessionChange, type SessionReports } from "./exec-sessions.ts";
import { GpuMeter } from "./gpu-meter.ts";
import { decideReadiness } from "./readiness.ts";

/** A connection without a hello is ended after this time. */
const HELLO_TIMEOUT_MS = 5_000;

export type SessionStream = ServerDuplexStream<FromAgent__Output, FromLeader>;

export interface SessionsOptions {
  readonly store: Store;
  readonly directory: Directory;
  readonly leases: Leases;
  readonly term: number;
  readonly now: () => number;
  readonly log: Logger;
  readonly onClone?: OnClone;
}

interface NodeConnection {
  /** Its machine's clock, compared with the mesh's. */
  clockAheadMs?: number;
  readonly node: NodeId;
  readonly stream: SessionStream;
  readonly session: Session;
  /** The keys of the orders already sent on this connection. */
  readonly sent: Set<string>;
  /** Set while the node's newest facts are being committed. Its reports wait for this. */
  registering: Promise<void> | null;
  /** The activities in the newest renewal. */
  activities: Readonly<Record<string, PartActivity__Output>>;
  hasRenewed?: boolean;
  /** As in the newest renewal, unless the node has refused a job since. */
  freeBytes?: number | undefined;
  readonly gpuMeter: GpuMeter;
  /** Runs out with the first of its orders. */
  expiry?: NodeJS.Timeout;
}

/** The connections of all daemons to this leader, for one term of its leadership. */
export class Sessions {
  readonly #options: SessionsOptions;
  /** Every open call, with or without a hello. */
  readonly #streams = new Set<SessionStream>();
  /** The newest connection of each daemon. Messages of older ones are ignored, and nothing is sent to them. */
  readonly #lines = new Map<NodeId, NodeConnection>();
  readonly #deltas: DirectoryDeltas<NodeConnection>;
  readonly #registrations: Registrations;
  readonly #stops: (() => void)[] = [];
  #stopped = false;

  constructor(options: SessionsOptions) {
    this.#options = options;
    const boots = new Boots(options.leases, (node) => this.#lines.has(node), options.onClone);
    this.#registrations = new Registrations(options.store, options.now, boots);
    this.#deltas = new DirectoryDeltas(options.directory, (line, message) => this.#send(line, message));
  }

  start(): void {
    this.#stops.push(this.#options.store.watch(() => this.#dispatchAll()));
    this.#stops.push(this.#options.store.watch(() => this.#noteOpenExecSessions()));
    this.#stops.push(this.#deltas.start());
  }

  stop(): void {
    this.#stopped = true;
    for (const stop of this.#stops) stop();
    this.#lines.clear();
    for (const stream of this.#streams) stream.end();
  }

  /** Accepts a daemon's call. `name` and `member` are from its certificate. */
  accept(stream: SessionStream, name: string, member?: number): void {
    let line: NodeConnection | null = null;
    let greeted = false;
    this.#streams.add(stream);
    const impatience = setTimeout(() => {
      this.#refuse(stream, name, new Error(`it sent no hello for ${HELLO_TIMEOUT_MS} ms`));
    }, HELLO_TIMEOUT_MS);
    const over = (): void => {
      clearTimeout(impatience);
      this.#streams.delete(stream);
      if (line !== null) this.#forget(line);
    };
    stream.on("data", (message: FromAgent__Output) => {
      if (line !== null) {
        this.#hear(line, message);
      } else if (message.hello && !greeted) {
        greeted = true;
        clearTimeout(impatience);
        this.#greet(stream, name, message.hello, member).then(
          (opened) => (line = opened),
          (error: unknown) => this.#refuse(stream, name, error),
        );
      }
    });
    stream.on("end", () => {
      over();
      stream.end();
    });
    stream.on("error", over);
    stream.on("cancelled", over);
  }

  /**
   * What the node reports about an attempt that starts slowly, has done nothing for a long time, or has ended its ranks;
   * null for other attempts. Only the leader knows all checkpoints, so it applies that sign of progress here.
   */
  activityOf(node: NodeId, job: JobId, attempt: number): PartActivity__Output | null {
    const activity = this.#lines.get(node)?.activities[`${job}.${attempt}`];
    if (activity === undefined) return null;
    const { store, now } = this.#options;
    const record = store.view().liveJob(job);
    return record !== undefined && hasRecentCheckpoint(record, now())
      ? { ...activity, stillSinceMs: 0 }
      : activity;
  }

  /** How much a job could copy to the node; null if that is unknown. */
  freeBytesOn(node: NodeId): number | null {
    return this.#lines.get(node)?.freeBytes ?? null;
  }

  gpuMeterOf(node: NodeId): GpuMeter | null {
    return this.#lines.get(node)?.gpuMeter ?? null;
  }

  #hear(line: NodeConnection, message: FromAgent__Output): void {
    if (!this.#isOpen(line)) return;
    if (message.hello) return this.#hearFacts(line, message.hello);
    if (message.report && line.registering !== null) {
      void line.registering.then(() => this.#hear(line, message));
      return;
    }
    if (message.report) return this.#report(line, message.report);
    if (!message.renewal) return;
    const { sequence, witnessGeneration, activities, gpuReadings, wallMs } = message.renewal;
    if (wallMs > 0) line.clockAheadMs = wallMs - this.#options.now();
    const hadEnded = (name: string): boolean => line.activities[name]?.ranksEnded === true;
    const hasChanged = Object.entries(activities).some(
      ([name, { ranksEnded }]) => ranksEnded && !hadEnded(name),
    );
    line.activities = activities;
    line.hasRenewed = true;
    line.freeBytes = message.renewal.freeBytes;
    line.gpuMeter.record(this.#options.store.view(), gpuReadings);
    if (hasChanged) this.#dispatchAll();
    this.#noteRungs(line);
    this.#noteReadiness(line);
    this.#noteExecSessions(line.node);
    const acknowledge = (): void =>
      this.#send(line, { renewalAccepted: { sequence, nowMs: this.#options.now() } });
    this.#options.leases.renewed(line.node, line.session, witnessGeneration, acknowledge);
  }

  /** How far the clock of each ready node is ahead of the mesh's. */
  clocks(): readonly number[] {
    const { nodes } = this.#options.store.view();
    return [...this.#lines.values()].flatMap(({ node, clockAheadMs }) =>
      nodes.get(node)?.state.kind === "ready" ? (clockAheadMs ?? []) : [],
    );
  }

  /** Every renewal repeats the readings of the node's trials, so a rung that was not committed comes again. */
  #noteRungs({ node, activities }: NodeConnection): void {
    const { store, now, log } = this.#options;
    for (const allocation of store.view().allocationsOf(node)) {
      const job = store.view().liveJob(allocation.job);
      if (job?.spec.trial?.earlyStopping === undefined) continue;
      const attempt = job.attempts;
      const parsed = parseMetricReading(activities[`${job.id}.${attempt}`]?.readingJson ?? "");
      if (parsed.kind === "malformed") continue;
      const command = { kind: "noteRungs", at: now(), job: job.id, attempt, reading: parsed.value } as const;
      if (!reachesRung(job, command)) continue;
      store
        .propose(command)
        .catch((error: unknown) =>
          log(`cannot record the early-stopping metric of job ${job.id}: ${String(error)}`, "warn"),
        );
    }
  }

  /** Every renewal repeats the readiness of the node's servers, so a new leader hears it too. */
  #noteReadiness({ node, activities }: NodeConnection): void {
    const { store, now, log } = this.#options;
    for (const allocation of store.view().allocationsOf(node)) {
      const job = store.view().liveJob(allocation.job);
      const command = job && decideReadiness(job, activities, now());
      if (!command) continue;
      store
        .propose(command)
        .catch((error: unknown) =>
          log(`cannot record the readiness of job ${command.job}: ${String(error)}`, "warn"),
        );
    }
  }

  /** A pool may just have got `preemption: fair`. Its sessions then enter the log before the scheduler plans again. */
  #noteOpenExecSessions(): void {
    for (const { node, activities } of this.#lines.values())
      if (Object.values(activities).some(({ hasSession }) => hasSession)) this.#noteExecSessions(node);
  }

  /** Every renewal repeats the node's exec sessions, so a change that was not committed comes again. */
  #noteExecSessions(reporter: NodeId): void {
    const { store, now, log } = this.#options;
    const view = store.view();
    const reports: SessionReports = (node, attemptName) => {
      const line = this.#lines.get(node);
      return line?.hasRenewed ? line.activities[attemptName]?.hasSession === true : null;
    };
    for (const allocation of view.allocationsOf(reporter)) {
      const job = view.liveJob(allocation.job);
      const change = job && findSessionChange(view, job, reporter, reports);
      if (!change) continue;
      store
        .propose({ ...change, at: now() })
        .catch((error: unknown) =>
          log(`cannot record an exec session of job ${change.job}: ${String(error)}`, "warn"),
        );
    }
  }

  async #greet(
    stream: SessionStream,
    name: string,
    hello: Hello__Output,
    member?: number,
  ): Promise<NodeConnection> {
    const { store, term } = this.#options;
    const session = await this.#registrations.open(name, hello.factsJson, member, hello.absentMs);
    if (this.#stopped) throw new Error("the leadership ended");
    if (!this.#streams.has(stream)) throw new Error("it closed the connection");
    const quiet = {
      registering: null,
      activities: {},
      gpuMeter: new GpuMeter(nodeId(name), this.#options.now),
    };
    const line: NodeConnection = { node: nodeId(name), stream, session, sent: new Set(), ...quiet };
    const earlier = this.#lines.get(line.node);
    if (earlier !== undefined) this.#close(earlier);
    this.#lines.set(line.node, line);
    const recoveryEpoch = store.view().mesh?.recoveryEpoch ?? 0;
    this.#send(line, { welcome: { session, term, leaseMs: LEASE_MS, recoveryEpoch } });
    // This daemon's own directory is the source, and a copy that came back would be older.
    if (store.view().nodes.get(line.node)?.number !== store.leadership().leader)
      this.#deltas.add(line, hello.members);
    for (const status of hello.parts) this.#report(line, status);
    this.#stopForgotten(line, hello);
    this.#dispatch(line);
    return line;
  }

  /**
   * The node's facts have changed. Its later reports may depend on them: the leader must know that a GPU is not free
   * before it knows that the GPU's job has ended. So if the new facts are not accepted, the connection is ended.
   */
  #hearFacts(line: NodeConnection, hello: Hello__Output): void {
    const registering = this.#registrations.change(line.node, hello.factsJson).then(
      () => {
        if (line.registering === registering) line.registering = null;
      },
      (error: unknown) => {
        this.#options.log(
          `node ${line.node}: cannot update the node's description: ${String(error)}`,
          "warn",
        );
        if (!this.#isOpen(line)) return;
        sayIfLeftBehind(line.stream, error);
        this.#close(line);
      },
    );
    line.registering = registering;
  }

  /**
   * Stops parts that had begun but are missing from the daemon's ledger: the data folder is not the one that the node
   * had.
   */
  #stopForgotten(line: NodeConnection, hello: Hello__Output): void {
    const held = new Set(hello.parts.map((part) => `${part.jobId}.${part.attempt}`));
    for (const allocation of this.#options.store.view().allocationsOf(line.node)) {
      const job = this.#options.store.view().jobs.get(allocation.job);
      const attempt = job === undefined ? null : activeAttempt(job);
      const part = attempt?.parts.find((candidate) => candidate.node === line.node);
      if (job === undefined || attempt === null || part === undefined) continue;
      if (part.progress.kind === "assigned" || held.has(`${job.id}.${attempt.number}`)) continue;
      this.#sendStop(line, job.id, attempt.number, attempt.fence);
    }
  }

  #report(line: NodeConnection, status: PartStatus__Output): void {
    const { store } = this.#options;
    const job = jobId(status.jobId);
    const { fence } = status;
    if (fence === null) return;
    const record = store.view().jobs.get(job);
    const attempt = record === undefined ? null : activeAttempt(record);
    const part = attempt?.parts.find((candidate) => candidate.node === line.node);
    const current =
      attempt !== null &&
      attempt.number === status.attempt &&
      attempt.fence.index === fence.index &&
      attempt.fence.epoch === fence.epoch &&
      part?.session === line.session;
    const report = status.reportJson === "" ? null : parsePartReport(status.reportJson);
    if (report?.kind === "malformed") {
      this.#options.log(
        `node ${line.node}: cannot parse its report on job ${job}: ${report.reason}`,
        "error",
      );
    } else if (!current) {
      if (report?.value.kind === "stopped") this.#settle(line, status, "stopped");
      // A fence above the index applied here means that this mesh lost data. Such an attempt is left alone until operators
      // confirm, by a recovery, that the data will not come back.
      else if (fence.index <= store.view().version || fence.epoch < (store.view().mesh?.recoveryEpoch ?? 0))
        this.#sendStop(line, job, status.attempt, fence);
      else {
        this.#options.log(
          `node ${line.node} runs attempt ${job}.${status.attempt}, which is unknown to this mesh`,
          "warn",
        );
        if (report !== null) this.#settle(line, status, report.value.kind);
      }
    } else if (report !== null && part !== undefined) {
      if (!advancesPart(part.progress, report.value, store.view().liveJob(job)))
        return this.#settle(line, status, report.value.kind);
      if (report.value.kind === "refused") line.freeBytes = undefined;
      const command = {
        kind: "reportPart",
        at: this.#options.now(),
        job,
        attempt: status.attempt,
        fence,
        node: line.node,
        report: maskOfJob(store.view(), store.view().liveJob(job)).report(report.value),
        ...(report.value.kind === "stopped" && sumGpuTimes(line.gpuMeter.timeOf(job, status.attempt))),
        ...(startsWithReport(store.view(), job, report.value) && { thenStart: true as const }),
      } as const;
      store.propose(command).then(
        (result) => {
          if (result.kind === "refused" && result.code !== "stale")
            this.#options.log(`a status report from ${line.node} was refused: ${result.reason}`, "warn");
          this.#settle(line, status, report.value.kind);
        },
        (error: unknown) =>
          this.#options.log(`a status report from ${line.node} was not committed: ${String(error)}`, "warn"),
      );
    }
  }

  #settle(line: NodeConnection, status: PartStatus__Output, kind: string): void {
    const { jobId: job, attempt, fence } = status;
    this.#send(line, { settled: { jobId: job, attempt, fence, kind } });
  }

  #sendStop(
    line: NodeConnection,
    job: number,
    attempt: number,
    fence: { epoch: number; index: number },
  ): void {
    const { term } = this.#options;
    this.#send(line, { stop: { term, jobId: job, attempt, fence, graceMs: STOP_GRACE_MS } });
  }

  #dispatchAll(): void {
    for (const line of this.#lines.values()) {
      const node = this.#options.store.view().nodes.get(line.node);
      if (node?.state.kind === "ready" && node.session === line.session) this.#dispatch(line);
      else this.#close(line);
    }
  }

  #dispatch(line: NodeConnection): void {
    const { store, term, now } = this.#options;
    const wanted = ordersFor(store.view(), line.node, line.session, {
      term,
      now: now(),
      haveRanksEnded: (...which) => this.activityOf(...which)?.ranksEnded === true,
    });
    for (const order of wanted) {
      if (line.sent.has(order.key)) continue;
      line.sent.add(order.key);
      // The order may name a node that has just joined.
      this.#deltas.deliver(line);
      this.#send(line, order.message());
    }
    clearTimeout(line.expiry);
    const until = wanted.reduce((first, order) => Math.min(first, order.until ?? Infinity), Infinity);
    if (until < Infinity)
      line.expiry = setTimeout(() => this.#isOpen(line) && this.#dispatch(line), until - now()).unref();
    if (line.sent.size === wanted.length) return;
    // Forgets orders that are no longer needed, so that the set stays as small as the node's work.
    const keys = new Set(wanted.map((order) => order.key));
    for (const key of line.sent) if (!keys.has(key)) line.sent.delete(key);
  }

  #isOpen(line: NodeConnection): boolean {
    return this.#lines.get(line.node) === line;
  }

  #send(line: NodeConnection, message: FromLeader): void {
    if (this.#isOpen(line)) line.stream.write(message);
  }

  /** Called when the session has ended. The daemon then registers again and gets a new session. */
  #close(line: NodeConnection): void {
    this.#forget(line);
    line.stream.end();
  }

  #forget(line: NodeConnection): void {
    if (this.#isOpen(line)) this.#lines.delete(line.node);
    this.#deltas.remove(line);
  }

  #refuse(stream: SessionStream, name: string, error: unknown): void {
    this.#options.log(`node ${name} was not registered: ${errorMessage(error)}`, "warn");
    sayIfLeftBehind(stream, error);
    stream.end();
  }
}

function sayIfLeftBehind(stream: SessionStream, error: unknown): void {
  if (error instanceof LeftBehind) stream.write({ leftBehind: { reason: error.message } });
}
