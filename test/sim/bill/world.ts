import { expect, vi } from "vitest";
import {
  failed,
  type Done,
  type Failure,
  type MachineOrder,
  type Provider,
} from "../../../daemon/cloud/providers/provider.ts";
import { startMachines } from "../../../daemon/leader/machines.ts";
import type { Store } from "../../../daemon/state-store/store.ts";
import { explainStays } from "../../../scheduler/autoscale/stays.ts";
import { cycle } from "../../../scheduler/cycle.ts";
import { FORMAT } from "../../../scheduler/model/format.ts";
import { nodeId, type JobId } from "../../../scheduler/model/ids.ts";
import type { ProviderOptions } from "../../../scheduler/model/pool/choice.ts";
import type { PoolPlan, Problem } from "../../../scheduler/model/pool/pool-plan.ts";
import { catalogue } from "../../../scheduler/state/artifacts/catalogue.ts";
import { dueCopies, targetsOf } from "../../../scheduler/state/artifacts/plan.ts";
import { TestCluster } from "../../../scheduler/state/testing/cluster.fixture.ts";
import { testPlan } from "../../../scheduler/state/testing/machines.fixture.ts";

export const ZONES = ["a", "b", "c"] as const;
/** With `grow`, a zone refuses all machines but one. With `boot`, they stop before they join. */
export const CALLS = ["create", "grow", "boot", "list", "delete"] as const;

interface Fault {
  readonly call: (typeof CALLS)[number];
  readonly zone: string;
  readonly kind: Problem["kind"];
}

interface Vm {
  readonly zone: string;
  readonly state: "running" | "stopped";
  workedAt: number;
  /** When it last had work, or could not be deleted. */
  excusedAt: number;
  isRefused?: true;
}

const STEP_MS = 15_000;
const IDLE_MS = 180_000;
/** The idle time, the longest back-off of a list, and some rounds. */
const UNEXCUSED_MS_MAX = 600_000;

/** The real scheduler and provider loop under fake timers, with a cloud that keeps its own account of idle machines. */
export class World extends TestCluster {
  faults: readonly Fault[] = [];
  readonly vms = new Map<string, Vm>();
  readonly #stop: () => void;
  #wake = (): void => {};

  constructor(change: Partial<PoolPlan> = {}) {
    super();
    this.register("head", { gpus: 0, format: FORMAT });
    const choices = ZONES.map((zone) => ({ name: zone, machine: { pricePerHour: 55 }, options: { zone } }));
    const plan = testPlan({ choices, idleSeconds: IDLE_MS / 1_000, ...change });
    this.must({ kind: "createPool", at: this.now, requestId: "create", plan });
    const store: Pick<Store, "view" | "propose" | "watch"> = {
      view: () => this.state,
      propose: async (command) => this.apply(command),
      watch: (wake) => {
        this.#wake = wake;
        return () => {};
      },
    };
    const maker = { provider: async () => this.#provider(), invite: () => ({ joinToken: "", userData: "" }) };
    this.#stop = startMachines({ store: store as Store, maker, now: Date.now, log: () => {} });
  }

  override get now(): number {
    return Date.now();
  }

  close(): void {
    this.#stop();
  }

  get zones(): readonly string[] {
    return [...this.vms.values()].map(({ zone }) => zone);
  }

  gang(): JobId {
    const checkpoint = { path: "out", savedBy: "firstNode" } as const;
    return this.submit({
      pool: testPlan().pool,
      nodeCount: 2,
      shape: { kind: "share", gpus: 8, slots: 0 },
      checkpoint,
    });
  }

  /** The running gang saves a shard on each machine, with a copy on the other, and is held. */
  saveAndHold(job: JobId): void {
    const [at, { number, parts }] = [this.now, this.attempt(job)];
    const pair = parts.map(({ node }) => node);
    const shards = [pair, pair.toReversed()].map((nodes, nth) => ({
      id: `${job}${nth}`.padStart(64, "0"),
      bytes: 1,
      nodes,
    }));
    this.must({ kind: "noteCheckpoint", at, job, step: { name: "1", at, attempt: number, parts: shards } });
    const change = { kind: "requeue", hold: true } as const;
    this.must({ kind: "changeJob", at, requestId: `hold-${job}`, job, change, by: "alice" });
  }

  /** Checks the guarantee after each step. */
  async pass(minutes: number): Promise<void> {
    for (let ms = 0; ms < minutes * 60_000; ms += STEP_MS) {
      this.#wake();
      await vi.advanceTimersByTimeAsync(STEP_MS);
      this.#actAsNodes();
      this.#copy();
      this.#schedule();
      this.#check();
    }
  }

  #schedule(): void {
    const commands = cycle(this.state, this.now, { token: () => "secret" });
    for (const command of commands) this.must(command);
    if (commands.length > 0) this.#schedule();
  }

  #actAsNodes(): void {
    for (const { id, leaving } of this.state.nodes.values())
      if (leaving) this.apply({ kind: "forgetNode", at: this.now, node: id });
    for (const { name, pool, spot, state } of this.state.cloud.machines.values())
      if (state.kind === "made" && this.vms.get(name)?.state === "running")
        this.register(name, { pool, spot, format: FORMAT });
    for (const { id, state } of this.state.jobs.values()) {
      if (state.kind === "starting") this.prepare(id);
      if (state.kind === "terminating") this.stop(id);
    }
  }

  #copy(): void {
    const { state, now: at } = this;
    for (const due of dueCopies(state, catalogue(state, at).values())) {
      const [node] = targetsOf(state, due);
      if (node === undefined) continue;
      const { encoding } = due.artifact;
      if (encoding.kind === "folders")
        this.must({ kind: "noteResultCopy", at, part: { ...encoding.part, holders: [node] } });
      else this.must({ kind: "noteCopies", at, changes: [{ id: due.artifact.id, node, isThere: true }] });
    }
  }

  #check(): void {
    const stays = explainStays(this.state, this.now);
    for (const [name, vm] of this.vms) {
      const stay = stays.get(nodeId(name));
      const works = this.state.allocationsOf(nodeId(name)).length > 0;
      if (works) vm.workedAt = this.now;
      if (works || this.#fail("list", [{ zone: vm.zone }]) || this.#fail("delete", [{ zone: vm.zone }]))
        vm.excusedAt = this.now;
      if (this.now - vm.workedAt > IDLE_MS + STEP_MS)
        expect(stay?.why, `the cost of ${name}`).toContain("55.00");
      if (vm.isRefused) expect(stay?.what, `the refusal of ${name}`).toContain("fails in zone");
      expect(this.now - vm.excusedAt, stay?.what).toBeLessThan(UNEXCUSED_MS_MAX);
      expect(this.state.cloud.machines.has(nodeId(name)), `the record of ${name}`).toBe(true);
    }
  }

  #fail(call: Fault["call"], places: readonly ProviderOptions[]): Failure | undefined {
    const fault = this.faults.find(
      (one) => one.call === call && places.some(({ zone }) => zone === one.zone),
    );
    return fault && failed(fault.kind, `${call} fails in zone ${fault.zone}`);
  }

  #create({ name, options = {} }: MachineOrder): Done {
    const { zone = "" } = options;
    const failure =
      this.#fail("create", [options]) ?? (this.zones.includes(zone) && this.#fail("grow", [options]));
    if (failure) return failure;
    const state = this.#fail("boot", [options]) ? "stopped" : "running";
    this.vms.set(name, { zone, state, workedAt: this.now, excusedAt: this.now });
    return { kind: "done" };
  }

  /** As the example providers, it sees only the places that it is asked about, and fails if one of them does. */
  #provider(): Provider {
    const findIn = (places: readonly ProviderOptions[]) =>
      new Map([...this.vms].filter(([, vm]) => places.some(({ zone }) => zone === vm.zone)));
    return {
      listEveryMs: STEP_MS,
      settleMs: 60_000,
      create: async (order) => this.#create(order),
      list: async (_mesh, _signal, places = []) => {
        const machines = [...findIn(places)].map(([name, { state }]) => ({ name, state }));
        return this.#fail("list", places) ?? { kind: "machines", machines };
      },
      delete: async (name, _mesh, _signal, places = []) => {
        const [vm, failure] = [findIn(places).get(name), this.#fail("delete", places)];
        if (vm && failure) vm.isRefused = true;
        else if (vm) this.vms.delete(name);
        return failure ?? { kind: "done" };
      },
    };
  }
}
