import { failed } from "../../../daemon/cloud/providers/provider.ts";
import type {
  Done,
  Failure,
  Listing,
  MachineOrder,
  Provider,
} from "../../../daemon/cloud/providers/provider.ts";
import type { MachineMaker } from "../../../daemon/leader/machines.ts";
import { hashSecret } from "../../../daemon/security/join-token.ts";
import { JOIN_MS_MAX } from "../../../model/pool/machine.ts";
import type { ProviderOptions } from "../../../model/pool/choice.ts";
import { nodeId } from "../../../model/ids.ts";
import { NOTICE_FAULTS } from "../../../model/node/notice.ts";
import { testPlan } from "../../../state/testing/machines.fixture.ts";
import type { Process } from "../process.ts";
import type { Random } from "../random.ts";
import { nameOf, type EndedBy, type Rank } from "./ground-truth.ts";
import type { MeshNode } from "./mesh-node.ts";
import { blocksDeletion, type Outage } from "./outages.ts";
import { Shortage, type ShortageRates } from "./shortage.ts";
import type { Mesh } from "./simulation.ts";
import type { Users } from "./users.ts";
import { backOffUntil, type PoolPlan } from "../../../model/pool/pool-plan.ts";
import type { TestMachine } from "../../../state/testing/cluster.fixture.ts";

export const DEFECTS = ["fails its set-up task", "lacks GPUs", "never joins"] as const;

export interface CloudRates {
  /** Every machine has it, until the pool has stopped and an operator has repaired the image. */
  readonly defect?: (typeof DEFECTS)[number];
  readonly shortage?: ShortageRates;
  readonly outages?: readonly Outage[];
  /** The zone that is paid for in advance. */
  readonly reserved?: string;
  /** Its differences from `cloudPlan`. */
  readonly plan?: Partial<PoolPlan>;
  /** The probability that a call goes wrong, in one of its ways. */
  readonly failures: number;
  /** The mean time of a call. */
  readonly callMs: number;
  /** When the cloud announces that it takes a machine away, in virtual ms. */
  readonly evictions: readonly number[];
  /** Nothing else goes wrong, so every rank must get its grace period. */
  readonly isCalm: boolean;
}

export const cloudPlan = testPlan({
  dedicated: { least: 0, most: 0 },
  spot: { least: 0, most: 5 },
  idleSeconds: 10,
});

export const PRICE = 55;

/** Three rounds, each of all machines that the pool may have. */
const DEFECTIVE_MAX = 3 * cloudPlan.spot.most;
/** Longer than any back-off, so that a pool which has not really stopped orders again. */
const OPERATOR_EVERY_MS = 300_000;
const LIST_EVERY_MS = 3_000;
/** Lists may miss a new machine for less than this time. */
const SETTLE_MS = 10_000;
const NOTICE_MS = 30_000;
/** A daemon asks its metadata service once a second. */
const HEARD_MS_MAX = 1_000;
/** Belongs to somebody else, and has the mesh's tag. */
const STRANGER = "by-hand";

/** A failure may keep its caller waiting. */
type Late<Answer> = Answer & { readonly hangsMs?: number };

const zoneOf = (place: ProviderOptions = {}): string => place["zone"] ?? "";

export interface Vm {
  readonly zone: string;
  readonly state: "running" | "stopped";
  /** Whether the cloud has refused to delete it. */
  isRefused: boolean;
  readonly listedFrom: number;
  /** Null until it has joined. */
  node: MeshNode | null;
}

/** A provider that lies, lags and fails. Its machines boot, join and run real daemons. */
export class Cloud {
  readonly #mesh: Mesh;
  readonly #users: Users;
  readonly #boot: (name: string, hardware: TestMachine) => MeshNode;
  readonly #random: Random;
  readonly #vms = new Map<string, Vm>();
  /** Deleted machines, and until when lists still have them. */
  readonly #deleted = new Map<string, number>();
  readonly #shortage: Shortage | undefined;
  #failures: number;
  #defect: CloudRates["defect"];
  #calls = 0;
  #evictions = 0;

  constructor(mesh: Mesh, users: Users, boot: (name: string, hardware: TestMachine) => MeshNode) {
    this.#mesh = mesh;
    this.#users = users;
    this.#boot = boot;
    this.#random = mesh.random.fork("cloud");
    this.#failures = mesh.scenario.cloud?.failures ?? 0;
    if (mesh.scenario.cloud === undefined) return;
    this.#defect = mesh.scenario.cloud.defect;
    this.#shortage = mesh.scenario.cloud.shortage && new Shortage(mesh, mesh.scenario.cloud.shortage);
    this.#createPool(1);
    if (this.#defect !== undefined) this.#operate(null);
    for (const atMs of mesh.scenario.cloud.evictions) mesh.clock.after(atMs, () => this.#evict());
  }

  /** How much longer than otherwise the mesh may take to finish its work, because it waits after failures. */
  get extraRecoveryMs(): number {
    const { cloud } = this.#mesh.scenario;
    return cloud === undefined ? 0 : ((cloud.defect ?? cloud.shortage) === undefined ? 2 : 6) * JOIN_MS_MAX;
  }

  get vms(): ReadonlyMap<string, Vm> {
    return this.#vms;
  }

  get plan(): PoolPlan {
    const { cloud, gpus } = this.#mesh.scenario;
    return { ...cloudPlan, ...cloud?.plan, machine: { ...cloudPlan.machine, gpus, pricePerHour: PRICE } };
  }

  /** Whether it may be the cloud's fault that this machine is still there. */
  excuses({ zone }: Vm): boolean {
    const { scenario, clock } = this.#mesh;
    const { failures = 0, outages = [], defect } = scenario.cloud ?? {};
    const mayBackOff = failures > 0 && clock.now < 2 * scenario.chaosMs;
    return mayBackOff || defect !== undefined || blocksDeletion(outages, zone, clock.now);
  }

  /** From now on every call works. After outages, an operator ends the back-offs, which take up to an hour. */
  heal(): void {
    this.#failures = 0;
    if (this.#mesh.scenario.cloud?.outages === undefined) return;
    this.#users.ask(
      (at) => ({ kind: "changePool", at, requestId: "healed", pool: cloudPlan.pool, change: {} }),
      () => {},
    );
  }

  /** Null if no machine is left, in the cloud or in the state. */
  get unfinished(): string | null {
    const { consensus, scenario } = this.#mesh;
    if (scenario.cloud === undefined) return null;
    const [left] = [...this.#vms.keys(), ...consensus.view.cloud.machines.keys()];
    if (left !== undefined) return `machine ${left} is left`;
    if (this.#calls > 0) return "a machine is still being made";
    const [gang] = consensus.view.jobs.values();
    if (scenario.cloud.isCalm && (this.#evictions === 0 || gang?.state.kind !== "succeeded"))
      return `the gang has ${gang?.state.kind} after ${this.#evictions} evictions`;
    return consensus.view.nodes.size > scenario.nodes ? "the node of a machine is left" : null;
  }

  isGivenUp(name: string): boolean {
    const { nodes, consensus } = this.#mesh;
    const state = consensus.view.cloud.machines.get(nodeId(name))?.state.kind ?? "unwanted";
    return state === "unwanted" && !nodes.some((node) => node.name === name);
  }

  /** Call this when a rank has ended. */
  ended(rank: Rank, by: EndedBy, code: number | null): void {
    const { scenario, verdict } = this.#mesh;
    if (scenario.cloud?.isCalm !== true) return;
    if (code !== 0) verdict.fail("a gang gets its grace period", `${nameOf(rank)} was ended by ${by}`);
    else if (by === "stopped") verdict.mark("gang saved on notice");
  }

  makerFor(process: Process): MachineMaker {
    const call = <T>(work: () => Late<T>): Promise<T> =>
      new Promise((resolve) => {
        const { callMs = 0 } = this.#mesh.scenario.cloud ?? {};
        process.device(this.#random.around(callMs), () => {
          const answer = work();
          process.post("io", this.#random.around(callMs) + (answer.hangsMs ?? 0), () => resolve(answer));
        });
      });
    const provider: Provider = {
      listEveryMs: LIST_EVERY_MS,
      settleMs: SETTLE_MS,
      create: (order) => {
        this.#calls += 1;
        return call(() => this.#create(order, process));
      },
      delete: (name, _mesh, _signal, places = [{}]) => call(() => this.#delete(name, places.map(zoneOf))),
      list: (_mesh, _signal, places = [{}]) => call(() => this.#list(places.map(zoneOf))),
    };
    return {
      provider: () => Promise.resolve(provider),
      invite: (_name, { id, secret }) => ({ joinToken: `${id} ${secret}`, userData: "" }),
    };
  }

  /** The mesh refuses this until its nodes have registered. */
  #createPool(turn: number): void {
    const { clock } = this.#mesh;
    const { plan } = this;
    this.#users.ask(
      (at) => ({ kind: "createPool", at, requestId: `pool-${turn}`, plan }),
      ({ kind }) => kind === "refused" && clock.after(500, () => this.#createPool(turn + 1)),
    );
  }

  /** @param orderedAtStop the number of machines ordered so far, if the last look found the pool stopped */
  #operate(orderedAtStop: number | null): void {
    const { clock, consensus, verdict } = this.#mesh;
    const { pool } = cloudPlan;
    const ordered = consensus.view.mesh?.newestMachine ?? 0;
    if (ordered > (orderedAtStop ?? DEFECTIVE_MAX))
      verdict.fail(
        "no fault spends money in a loop",
        `${ordered} machines ordered, and each ${this.#defect}`,
      );
    if (orderedAtStop === null) {
      const isStopped = backOffUntil(consensus.view.cloud.plans.get(pool) ?? {}) === Infinity;
      clock.after(OPERATOR_EVERY_MS, () => this.#operate(isStopped ? ordered : null));
      return;
    }
    this.#users.ask(
      (at) => ({ kind: "resumeNodes", at, requestId: "repaired", nodes: [], pool }),
      () => verdict.mark(`pool stopped: a machine ${this.#mesh.scenario.cloud?.defect}`),
    );
    this.#defect = undefined;
  }

  /** As with the shipped providers, a call about several zones fails if one of them does. */
  #fail(call: Outage["call"], zones: readonly string[]): Late<Failure> | undefined {
    const { scenario, clock, verdict } = this.#mesh;
    const outage = scenario.cloud?.outages?.find(
      (one) =>
        one.call === call && zones.includes(one.zone) && one.fromMs <= clock.now && clock.now < one.toMs,
    );
    if (outage === undefined) return undefined;
    verdict.mark(`${call} failed in a zone`);
    return { ...failed(outage.kind, `${call} fails in zone ${outage.zone}`), hangsMs: outage.hangsMs };
  }

  #create(order: MachineOrder, caller: Process): Late<Done> {
    const { clock, verdict } = this.#mesh;
    const { name } = order;
    this.#calls -= 1;
    const zone = zoneOf(order.options);
    const grows = this.#vms.values().some((vm) => vm.zone === zone);
    const failure = this.#fail("create", [zone]) ?? (grows && this.#fail("grow", [zone]));
    if (failure) return failure;
    if (this.#shortage?.rent(name, zone) === false) return failed("capacity", "sold out");
    const fails = this.#random.chance(this.#failures);
    if (fails && this.#random.chance(0.5)) {
      verdict.mark("machine refused");
      return failed(this.#random.pick(["passing", "passing", "capacity"]), "refused");
    }
    if (!this.#vms.has(name)) {
      const listedFrom = clock.now + this.#random.next() * SETTLE_MS * 0.9;
      const state = this.#fail("boot", [zone]) ? "stopped" : "running";
      const vm: Vm = { zone, state, listedFrom, isRefused: false, node: null };
      this.#vms.set(name, vm);
      clock.after(this.#random.between(1_000, 5_000), () => this.#join(vm, order));
      if (!caller.alive) verdict.mark("machine made after its leader had gone");
    }
    if (fails) verdict.mark("machine made, and failure reported");
    return fails ? failed("passing", "timeout") : { kind: "done" };
  }

  #join(vm: Vm, { name, spot, joinToken }: MachineOrder): void {
    const [tokenId = "", secret = ""] = joinToken.split(" ");
    const request = { requestId: `join ${name} ${vm.listedFrom}`, node: nodeId(name), tokenId };
    if (this.#vms.get(name) !== vm || vm.state === "stopped" || this.#defect === "never joins") return;
    this.#users.ask(
      (at) => ({ kind: "admitNode", at, ...request, secretHash: hashSecret(secret), numbered: true }),
      ({ kind }) => {
        if (kind !== "node" || this.#vms.get(name) !== vm) return;
        vm.node = this.#boot(name, { spot, ...(this.#defect === "lacks GPUs" && { gpus: 0 }) });
        if (this.#defect === "fails its set-up task")
          vm.node.hear({
            kind: "setup",
            reason: "its pool's set-up task ended with 3",
            since: 0,
            stopsJobs: true,
          });
      },
    );
  }

  #delete(name: string, zones: readonly string[]): Late<Done> {
    const { verdict } = this.#mesh;
    if (name === STRANGER || !this.isGivenUp(name)) verdict.fail("no wanted machine is deleted", name);
    const vm = this.#vms.get(name);
    const failure = this.#fail("delete", zones);
    if (vm === undefined || !zones.includes(vm.zone)) return failure ?? { kind: "done" };
    if (failure) {
      vm.isRefused = true;
      return failure;
    }
    if (!this.#random.chance(this.#failures)) this.#end(name);
    else verdict.mark("deletion forgotten");
    return { kind: "done" };
  }

  #end(name: string): void {
    this.#shortage?.giveBack(name);
    this.#vms.get(name)?.node?.loseSupply(Infinity);
    if (this.#vms.delete(name)) this.#deleted.set(name, this.#mesh.clock.now + this.#random.around(3_000));
  }

  #list(zones: readonly string[]): Late<Listing> {
    const { clock, verdict } = this.#mesh;
    const failure = this.#fail("list", zones);
    if (failure) return failure;
    if (this.#random.chance(this.#failures / 2)) {
      verdict.mark("list failed");
      return failed("passing", "no JSON");
    }
    const there = [...this.#vms].flatMap(([name, { listedFrom, zone }]) =>
      listedFrom <= clock.now && zones.includes(zone) ? name : [],
    );
    const gone = [...this.#deleted].flatMap(([name, until]) => (clock.now < until ? name : []));
    const machines = [STRANGER, ...there, ...gone].map((name) => ({
      name,
      state: this.#vms.get(name)?.state ?? "running",
    }));
    return { kind: "machines", machines };
  }

  #evict(): void {
    const { clock, verdict, log } = this.#mesh;
    const joined = [...this.#vms.values()].flatMap(({ node }) => node ?? []);
    if (joined.length === 0) return;
    const node = this.#random.pick(joined);
    log(`!  ${node.name} is taken away in ${NOTICE_MS} ms`);
    verdict.mark("machine evicted");
    this.#evictions += 1;
    const since = node.machine.wallMs();
    const notice = { id: "eviction", endsAt: since + NOTICE_MS };
    const fault = { kind: NOTICE_FAULTS.evict, reason: "taken away", since, stopsJobs: true, notice };
    clock.after(this.#random.next() * HEARD_MS_MAX, () => node.hear(fault));
    clock.after(NOTICE_MS, () => this.#end(node.name));
  }
}
