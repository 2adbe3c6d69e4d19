import { FORMAT } from "../../../../model/format.ts";
import { cycle, nextDue } from "../../../cycle.ts";
import { machinesOf } from "../../traces/cluster.ts";
import type { Command } from "../../../../model/command.ts";
import { poolId, type JobId, type NodeId } from "../../../../model/ids.ts";
import { activeAttempt, isWholeJob, type JobRecord, type JobSpec } from "../../../../model/job/job.ts";
import type { PartReport } from "../../../../model/job/part-report.ts";
import { apply } from "../../../../state/apply.ts";
import { createState } from "../../../../state/state.ts";
import { Events } from "../../events.ts";
import type { SpotTrace } from "./availability.ts";

/** The spot machines that a cloud gives and takes. */
export interface Market {
  readonly trace: SpotTrace;
  /** Where in the trace it begins (ms). After its end, the trace begins again. */
  readonly from: number;
  /** An integer from 0 below `end`: which machine the cloud takes away. */
  readonly pick: (end: number) => number;
}

export interface PoolOptions extends Market {
  /** At most so many machines of each kind. */
  readonly most: number;
  /** How long a machine takes from the order until it has joined. */
  readonly joinMs: number;
}

/** The name of the pool. */
export const pool = poolId("spot");
/** 1 January 2026, in Unix ms. */
const BEGINS_AT = 1_767_225_600_000;

/**
 * A mesh in virtual time, with a pool whose provider has as many spot machines as a trace says, and always dedicated
 * ones. The scheduler and the state machine of the mesh decide everything.
 */
export class SimulatedPool {
  readonly heldMs = { spot: 0, dedicated: 0 };
  /** Unix ms */
  now = BEGINS_AT;
  readonly #options: PoolOptions;
  readonly #state = createState();
  readonly #events = new Events<() => void>();
  /** What the provider has, with the time of the order. */
  readonly #machines = new Map<NodeId, { readonly spot: boolean; readonly since: number }>();
  #supply = 0;
  #requests = 0;

  constructor(options: PoolOptions) {
    this.#options = options;
    const [firstNode] = machinesOf([0]);
    if (firstNode === undefined) throw new Error("no first node");
    const authority = { certificatePem: "", privateKeyPem: "" };
    const at = this.now;
    this.apply({
      kind: "initialiseMesh",
      at,
      meshId: "simulated",
      authority,
      founder: firstNode.id,
      format: FORMAT,
    });
    this.apply({ kind: "addJoinToken", at, id: "t", secretHash: "", expiresAt: Number.MAX_SAFE_INTEGER });
    this.apply({ kind: "registerNode", at, facts: firstNode });
    const range = { least: 0, most: options.most };
    const machine = { size: "", gpus: 1, gpuName: "", cpus: 1, memoryMiB: 1_024, pricePerHour: null };
    const plan = { pool, provider: "trace", machine, dedicated: range, spot: range, idleSeconds: 300 };
    this.apply({ kind: "createPool", at, requestId: "pool", plan });
    this.#follow(options.from % options.trace.lengthMs);
  }

  /** Without an action, only `look` of `run` happens then. */
  after(ms: number, action: () => void = () => {}): void {
    this.#events.plan(this.now + ms, action);
  }

  /** Until `isOver`, or for `ms`. `look` runs whenever the scheduler has nothing more to do, and may change the state. */
  run(ms: number, look: () => void, isOver: () => boolean): void {
    const until = this.now + ms;
    const settle = (): void => {
      for (let seen = -1; seen !== this.#state.version;) {
        this.#settle();
        seen = this.#state.version;
        look();
      }
    };
    for (settle(); !isOver(); settle()) {
      const due = nextDue(this.#state, this.now) ?? Infinity;
      const at = Math.min(due, this.#events.nextAt ?? Infinity, until);
      this.now = at;
      while (this.#events.nextAt === at) this.#events.next()?.event();
      if (at === until) break;
    }
    for (const name of this.#machines.keys()) this.#remove(name);
  }

  submit(spec: JobSpec): JobId {
    const asked = { requestId: `job-${this.#requests++}`, spec, submittedBy: "simulation" };
    const result = this.apply({ kind: "submitJob", at: this.now, ...asked });
    if (result.kind !== "job") throw new Error(`a submission gave ${result.kind}`);
    return result.job;
  }

  job(id: JobId): JobRecord {
    const job = this.#state.job(id);
    if (job === undefined || !isWholeJob(job)) throw new Error(`there is no job ${id}`);
    return job;
  }

  apply(command: Command): ReturnType<typeof apply> {
    const result = apply(this.#state, command, this.#state.version + 1);
    if (result.kind === "refused") throw new Error(`${command.kind} was refused: ${result.reason}`);
    return result;
  }

  /** Reports the same for all nodes of the job. */
  report(id: JobId, report: PartReport): void {
    const attempt = activeAttempt(this.job(id));
    if (attempt === null) throw new Error(`job ${id} has no attempt to report on`);
    const { number, fence, parts } = attempt;
    for (const { node } of parts)
      this.apply({ kind: "reportPart", at: this.now, job: id, attempt: number, fence, node, report });
  }

  /** Keeps up with the trace from this place on (ms). */
  #follow(place: number): void {
    const { supply, lengthMs } = this.#options.trace;
    const next = supply.find(({ at }) => at > place)?.at ?? lengthMs;
    this.#offer(supply.findLast(({ at }) => at <= place)?.count ?? 0);
    this.after(next - place, () => this.#follow(next % lengthMs));
  }

  /** Each machine that the cloud has given to somebody is as likely to be taken away. */
  #offer(count: number): void {
    for (; this.#supply > count; this.#supply--) {
      const own = [...this.#machines].filter(([, { spot }]) => spot).map(([name]) => name);
      const taken = own[this.#options.pick(this.#supply)];
      if (taken === undefined) continue;
      this.#remove(taken);
      const reason = "its cloud takes it away";
      const isWanted = this.#state.cloud.machines.get(taken)?.state.kind !== "unwanted";
      if (isWanted)
        this.apply({
          kind: "giveUpMachine",
          at: this.now,
          machine: taken,
          reason,
          atOnce: true,
          evicted: "deleting",
        });
    }
    this.#supply = count;
  }

  /** Carries out what the scheduler wants until it wants nothing more. */
  #settle(): void {
    for (;;) {
      this.#provide();
      const commands = cycle(this.#state, this.now, { token: () => "simulated" });
      if (commands.length === 0) return;
      for (const command of commands) {
        this.apply(command);
        if (command.kind === "placeGang") this.report(command.job, { kind: "prepared" });
      }
    }
  }

  /** The provider makes, refuses and deletes machines at once. */
  #provide(): void {
    const { nodes, cloud } = this.#state;
    for (const { name, spot, state } of cloud.machines.values()) {
      if (state.kind === "asked") this.#make(name, spot);
      if (state.kind !== "unwanted" || this.#state.allocationsOf(name).length > 0) continue;
      this.#remove(name);
      if (nodes.has(name)) this.apply({ kind: "forgetNode", at: this.now, node: name });
      this.apply({ kind: "forgetMachine", at: this.now, machine: name });
    }
  }

  #make(machine: NodeId, spot: boolean): void {
    const at = this.now;
    const own = [...this.#machines.values()].filter((one) => one.spot);
    if (spot && own.length >= this.#supply) {
      const problem = { kind: "capacity", message: "no spot machines" } as const;
      const reason = "it was not made";
      this.apply({ kind: "giveUpMachine", at, machine, reason, atOnce: true, problem });
      return;
    }
    this.#machines.set(machine, { spot, since: at });
    this.apply({ kind: "noteMachine", at, machine, is: "made" });
    this.after(this.#options.joinMs, () => this.#join(machine, spot));
  }

  #join(id: NodeId, spot: boolean): void {
    const [facts] = machinesOf([1]);
    if (facts === undefined || !this.#machines.has(id)) return;
    const asked = { requestId: `admit-${id}`, node: id, tokenId: "t", secretHash: "" };
    this.apply({ kind: "admitNode", at: this.now, ...asked });
    this.apply({ kind: "registerNode", at: this.now, facts: { ...facts, id, pool, spot } });
  }

  #remove(name: NodeId): void {
    const machine = this.#machines.get(name);
    if (machine === undefined) return;
    this.heldMs[machine.spot ? "spot" : "dedicated"] += this.now - machine.since;
    this.#machines.delete(name);
  }
}
