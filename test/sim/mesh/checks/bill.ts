import { isOpen } from "../../../../scheduler/autoscale/demand.ts";
import { explainStays } from "../../../../scheduler/autoscale/stays.ts";
import type { Command } from "../../../../model/command.ts";
import { given } from "../../../../model/defined.ts";
import { nodeId, type NodeId } from "../../../../model/ids.ts";
import { planFor } from "../../../../model/pool/choice.ts";
import type { AskMachine } from "../../../../model/pool/cloud-command.ts";
import { takesPlace } from "../../../../model/pool/machine.ts";
import type { StateView } from "../../../../state/state-view.ts";
import { cloudPlan, PRICE, type CloudRates, type Vm } from "../cloud.ts";
import { ZONES } from "../shortage.ts";
import type { World } from "../simulation.ts";

const LOOK_EVERY_MS = 1_000;
/** For a leader to commit what it has learnt. */
const NOTE_MS = 10_000;
/** For a machine to move its files and leave the mesh, and for some rounds of lists. */
const ACT_MS = 35_000;

/** Checks after each command, and each second, that no machine of the cloud costs money without a reason. */
export class Bill {
  readonly #world: World;
  readonly #rates: CloudRates;
  /** The machines that the mesh knows to exist. One whose order failed is deleted, but need not be shown. */
  readonly #confirmed = new WeakSet<Vm>();
  /** Since when each condition of `#lasts` holds. */
  readonly #since = new Map<string, number>();
  readonly #actMs: number;
  #orderedAt = 0;

  constructor(world: World, rates: CloudRates) {
    this.#world = world;
    this.#rates = rates;
    const hangsMs = (rates.outages ?? []).reduce((sum, outage) => sum + outage.hangsMs, 0);
    this.#actMs = ACT_MS + 2 * hangsMs + 30 * rates.callMs;
    const look = (): void => {
      this.#check(false);
      world.clock.after(LOOK_EVERY_MS, look);
    };
    look();
  }

  committed({ kind }: Command): void {
    this.#check(kind === "submitJob" || kind === "changeJob" || kind === "changePool");
  }

  /** Checks the choice of a gang that has no machine yet. Of the orders of one cycle, only the first is free to choose. */
  ordered(view: StateView, order: AskMachine): void {
    const { verdict } = this.#world;
    const { outages, reserved } = this.#rates;
    const plan = view.cloud.plans.get(order.pool);
    const job = given(order.job, (id) => view.jobs.get(id));
    if (!outages || !plan || !job || order.at === this.#orderedAt) return;
    this.#orderedAt = order.at;
    const machines = [...view.cloud.machines.values()].filter(takesPlace);
    const hasFree = machines.some(
      ({ name, state }) => state.kind !== "unwanted" && view.allocationsOf(name).length === 0,
    );
    const fits = machines.length + job.spec.nodeCount <= plan.dedicated.most;
    const best = planFor(plan, reserved ?? ZONES[0]);
    if (hasFree || !fits || !isOpen(best, false, order.at, job.spec.nodeCount)) return;
    const failedAt = Math.max(best.trouble?.at ?? 0, best.failures?.at ?? 0);
    if (reserved !== undefined) {
      verdict.mark("reservation used");
      if (order.choice !== reserved || order.spot)
        verdict.fail("a reservation comes first", JSON.stringify(order));
    } else if (failedAt < job.submittedAt && order.choice !== ZONES[0])
      verdict.fail("a new job begins with the first choice", JSON.stringify(order));
  }

  /** @param hasNewDemand a user has just done something for which an idle machine may be needed again */
  #check(hasNewDemand: boolean): void {
    const now = this.#leaderTime();
    if (now === null) return this.#since.clear();
    for (const [name, vm] of this.#world.cloud.vms) this.#checkMachine(nodeId(name), vm, now, hasNewDemand);
    if (this.#lasts("stalled", this.#isStalled(), this.#actMs))
      this.#world.verdict.fail("a bad choice stops no other", "a job waits, and nothing is ordered");
  }

  #checkMachine(name: NodeId, vm: Vm, now: number, hasNewDemand: boolean): void {
    const { cloud, consensus, verdict } = this.#world;
    const { view } = consensus;
    const idleMs = cloud.plan.idleSeconds * 1_000;
    const isIdle = view.allocationsOf(name).length === 0;
    const findStay = () => explainStays(view, now).get(name);
    const state = view.cloud.machines.get(name)?.state.kind;
    if (state === "made" || state === "joined") this.#confirmed.add(vm);
    if (!this.#confirmed.has(vm)) return;
    if (state === undefined) verdict.fail("no paid machine is forgotten", name);

    const couldGo = isIdle && !hasNewDemand && !cloud.excuses(vm);
    if (this.#lasts(`${name} could go`, couldGo, idleMs + this.#actMs))
      verdict.fail("a machine without work goes", findStay()?.what ?? name);

    const isOverdue = this.#lasts(`${name} idles`, isIdle, idleMs);
    const stay = isOverdue || vm.isRefused ? findStay() : undefined;
    const isExplained = stay?.why.includes(PRICE.toFixed(2)) === true && stay.cure !== "";
    if (isExplained) verdict.mark("stay explained");
    if (this.#lasts(`${name} unexplained`, isOverdue && !isExplained, NOTE_MS))
      verdict.fail("a machine that stays is explained", name);
    if (this.#lasts(`${name} refused`, vm.isRefused && stay?.grade !== "warning", this.#actMs))
      verdict.fail("a refused deletion is shown", stay?.what ?? name);
  }

  /** Whether a new job waits in an empty pool, although one of its choices has never failed. */
  #isStalled(): boolean {
    const { cloud, jobs } = this.#world.consensus.view;
    const { outages } = this.#rates;
    if (outages === undefined || cloud.machines.values().some(takesPlace)) return false;
    const choices = cloud.plans.get(cloudPlan.pool)?.choices ?? [];
    const hasGoodChoice = choices.some(
      ({ name, failures }) => !failures && !outages.some(({ zone }) => zone === name),
    );
    return (
      hasGoodChoice && jobs.values().some(({ state, attempts }) => state.kind === "queued" && attempts === 0)
    );
  }

  /** The leader's wall clock. Null without a leader, and while a fault strikes the voters. */
  #leaderTime(): number | null {
    const { nodes, scenario, clock } = this.#world;
    const [leader, rival] = nodes.filter(({ store }) => store?.leads === true);
    const isStruck = scenario.faults.some(
      (fault) => "ms" in fault && fault.atMs <= clock.now && clock.now < fault.atMs + fault.ms,
    );
    return leader === undefined || rival !== undefined || isStruck ? null : leader.machine.wallMs();
  }

  /** Whether the condition has held at each look for more than this time. */
  #lasts(condition: string, holds: boolean, ms: number): boolean {
    const { now } = this.#world.clock;
    const since = this.#since.get(condition) ?? now;
    if (holds) this.#since.set(condition, since);
    else this.#since.delete(condition);
    return holds && now - since > ms;
  }
}
