import { defined } from "../model/defined.ts";
import { supports } from "../model/format.ts";
import type { AskMachine, GiveUpMachine, NoteMachine } from "../model/pool/cloud-command.ts";
import {
  EVACUATION_MS_MAX,
  JOIN_MS_MAX,
  PROBATION_MS,
  takesPlace,
  type Machine,
} from "../model/pool/machine.ts";
import { backOffUntil, type PoolPlan } from "../model/pool/pool-plan.ts";
import type { JobId, NodeId } from "../model/ids.ts";
import { decideDeletion, silenceEndsAt } from "../state/artifacts/gate.ts";
import { CatalogueLookup } from "../state/artifacts/lookup.ts";
import { idleLimitSeconds, isInShortage, isPartOfRefusedGang } from "./shortage.ts";
import { lastHolders } from "./spared.ts";
import type { PlanView } from "../state/planning/what-if.ts";
import { demandOf, isOpen, rankChoices, type Demand } from "./demand.ts";
import { findDefect, unservedJob, verdicts } from "./verdicts.ts";
import { isReady } from "../model/node/node.ts";
import { GPU_START_MS } from "../state/cloud/probation.ts";

export type AutoscaleCommand = AskMachine | NoteMachine | GiveUpMachine;

interface Stored {
  readonly holders: ReadonlyMap<NodeId, JobId>;
  readonly lookup: CatalogueLookup;
  /** The machines of all pools that this call has retired so far. */
  readonly retired: Set<NodeId>;
}

/**
 * Says which machines the pools need and which they do not. A pool gets what its waiting gangs would need to start, each
 * gang whole or not at all, and always its fewest. A machine that no job has needed for the pool's idle time goes, unless
 * it has the last copy of a checkpoint or an input. Its other artifacts are moved first.
 *
 * Applied in the order given, every command is accepted. After a few calls it returns nothing, until something changes
 * or falls due.
 *
 * @param now Unix ms
 * @param known the result of `demandOf`, if the caller has it
 */
export function autoscale(view: PlanView, now: number, known?: Demand): readonly AutoscaleCommand[] {
  const { plans, machines } = view.cloud;
  if (plans.size === 0) return [];
  // A failure must count before its machine is replaced.
  const due = [...verdicts(view, now)];
  if (due.length > 0) return due;
  const demand = known ?? demandOf(view, now);
  const holders = lastHolders(view);
  const lookup = new CatalogueLookup(view.committed, now);
  const retired = new Set<NodeId>();
  const asks = demand.missing.map((order): AskMachine => ({ kind: "askMachine", at: now, ...order }));
  const commands: AutoscaleCommand[] = [...asks];
  for (const plan of plans.values()) {
    if (plan.paused === true) continue;
    const own = [...machines.values()].filter(
      ({ pool, state }) => pool === plan.pool && state.kind !== "unwanted",
    );
    for (const spot of [false, true]) {
      const kind = own.filter((machine) => machine.spot === spot);
      const coming = asks.filter((ask) => ask.pool === plan.pool && ask.spot === spot);
      commands.push(
        ...fewest(view, plan, spot, [...kind, ...coming], now),
        ...commandsForKind(view, plan, kind, { ...demand, holders, lookup, retired }, now),
      );
    }
  }
  return commands;
}

/** The times (Unix ms) at which `autoscale` may have something to do even if nothing changes. */
export function* autoscaleDue({
  cloud,
  nodes,
  mesh,
}: Pick<PlanView, "cloud" | "nodes" | "mesh">): Generator<number> {
  for (const plan of cloud.plans.values()) {
    for (const { trouble } of [plan, ...(plan.choices ?? [])])
      if (trouble !== undefined) yield* new Set([trouble.until, trouble.gangsUntil ?? trouble.until]);
    if (Number.isFinite(backOffUntil(plan))) yield backOffUntil(plan);
  }
  for (const { name, pool, idleSince, evacuatingSince, probation, state } of cloud.machines.values()) {
    if (state.kind === "unwanted") continue;
    const plan = cloud.plans.get(pool);
    if (plan !== undefined && idleSince !== null) yield idleSince + plan.idleSeconds * 1_000;
    if (plan?.gangWaitSeconds && idleSince !== null) yield idleSince + plan.gangWaitSeconds * 1_000;
    if (state.kind !== "joined") yield state.since + JOIN_MS_MAX;
    else if (probation !== undefined) yield* [state.since + GPU_START_MS, state.since + PROBATION_MS];
    if (evacuatingSince !== undefined) yield evacuatingSince + EVACUATION_MS_MAX;
    const node = nodes.get(name);
    if (node?.state.kind === "lost") yield silenceEndsAt({ mesh }, node);
  }
}

/** The pool's minimum comes from one choice, so that a gang can use all of it. */
function fewest(
  view: PlanView,
  plan: PoolPlan,
  spot: boolean,
  present: readonly Pick<Machine, "choice">[],
  now: number,
): readonly AskMachine[] {
  const { least, most } = spot ? plan.spot : plan.dedicated;
  const [has, bound] = [present.length, present.find(({ choice }) => choice !== undefined)?.choice];
  const chosen = rankChoices(plan, now).find(
    (one) => isOpen(one, spot, now) && (bound ?? one.choice?.name) === one.choice?.name,
  );
  if (chosen === undefined || has >= least) return [];
  // Those that are given up still count until the provider no longer has them.
  const going = view.cloud.machines
    .values()
    .filter(
      (one) =>
        one.pool === plan.pool && one.spot === spot && one.state.kind === "unwanted" && takesPlace(one),
    );
  const count = Math.max(0, Math.min(least, most - going.toArray().length) - has);
  return Array.from({ length: count }, () => ({
    kind: "askMachine",
    at: now,
    pool: plan.pool,
    spot,
    ...defined({ choice: chosen.choice?.name }),
  }));
}

/** The commands for these machines, which are all of one pool and kind. The one that is idle for longest goes first. */
function commandsForKind(
  view: PlanView,
  plan: PoolPlan,
  machines: readonly Machine[],
  demand: Demand & Stored,
  now: number,
): readonly AutoscaleCommand[] {
  const { needed, holders, retired } = demand;
  const commands: AutoscaleCommand[] = [];
  const { least, most } = machines[0]?.spot === true ? plan.spot : plan.dedicated;
  let left = machines.length;
  const giveUp = (machine: Machine, reason: string, more: Partial<GiveUpMachine> = {}): void => {
    left -= 1;
    commands.push({ kind: "giveUpMachine", at: now, machine: machine.name, reason, ...more });
  };
  for (const machine of machines.toSorted(
    (a, b) => (a.idleSince ?? Infinity) - (b.idleSince ?? Infinity) || 0,
  )) {
    const { name, state, idleSince, evacuatingSince } = machine;
    const node = view.nodes.get(name);
    if (node !== undefined && node.vote !== "barred") continue;
    const isBusy = view.allocationsOf(name).length > 0;
    const note = (is: NoteMachine["is"]): number =>
      commands.push({ kind: "noteMachine", at: now, machine: name, is });
    const retire = (reason: string, more?: Partial<GiveUpMachine>): void => {
      retired.add(name);
      if (!mustEvacuate(demand, machine)) return giveUp(machine, reason, more);
      left -= 1;
      if (evacuatingSince === undefined) note("evacuating");
    };
    const idleSeconds = idleLimitSeconds(view, plan, machine, demand, now);
    const expiry = idleExpiry(view, { ...plan, idleSeconds }, machine, left > least, now);
    if (state.kind !== "joined" && (node?.facts ?? null) !== null) note("joined");
    else if (plan.leaving !== undefined && (!isBusy || plan.leaving.atOnce))
      retire("its pool is deleted", { atOnce: true });
    else if (plan.drained !== undefined && !isBusy && !holders.has(name)) retire("its pool is drained");
    else if (state.kind === "joined" && node === undefined) giveUp(machine, "its node has left the mesh");
    else if (state.kind === "made" && now - state.since >= JOIN_MS_MAX) {
      const message = `machine ${name} was created, but did not join within ${JOIN_MS_MAX / 60_000} min`;
      retire(
        "it did not join",
        machine.probation ? { failed: true } : { problem: { kind: "passing", message } },
      );
    } else if (isBusy || needed.has(name) || holders.has(name)) {
      // Each try of a gang in a shortage would otherwise begin the idle time anew.
      const countsOn = !isBusy && !holders.has(name) && isInShortage(plan, machine, now);
      if ((idleSince !== null && !countsOn) || evacuatingSince !== undefined) note("needed");
    } else if (left > most) retire("its pool has more machines than its maximum");
    else if (idleSince === null) note("idle");
    else if (expiry !== null) retire(expiry.reason, expiry);
    else if (evacuatingSince !== undefined) note("needed");
  }
  return commands;
}

/** Why an idle machine goes now; null if it stays. One that is of no use goes even if it is not spare. */
function idleExpiry(
  view: PlanView,
  plan: PoolPlan,
  machine: Machine,
  isSpare: boolean,
  now: number,
): Pick<GiveUpMachine, "reason" | "failed" | "partial"> | null {
  const { idleSeconds } = plan;
  if (machine.idleSince === null || now - machine.idleSince < idleSeconds * 1_000) return null;
  const defect = findDefect(view, machine, now);
  if (defect !== null) return { reason: defect };
  const node = view.nodes.get(machine.name);
  if (!isSpare && node?.state.kind !== "lost") return null;
  // The provider may yet refuse this one too.
  if (isPartOfRefusedGang(view, plan, machine))
    return machine.state.kind === "asked"
      ? null
      : { reason: `the provider has too few machines for job ${machine.probation?.job}`, partial: true };
  const job = node !== undefined && isReady(node) ? unservedJob(view, machine) : null;
  return job === null
    ? { reason: `no job needed it for ${idleSeconds} s` }
    : { reason: `it was ordered for job ${job}, which could not start on it`, failed: true };
}

/** A machine stays until its last copies have moved. Before format 4, only results move, and for a limited time. */
function mustEvacuate({ lookup, retired }: Stored, { name, pool, evacuatingSince }: Machine): boolean {
  const { view, now } = lookup;
  if (view.cloud.plans.get(pool)?.leaving?.atOnce === true) return false;
  if (supports(view, "artifacts"))
    return decideDeletion(lookup, name, { kind: "scaleDown", goesWith: retired }).kind === "keep";
  const mayWait = now - (evacuatingSince ?? now) < EVACUATION_MS_MAX;
  return mayWait && view.nodes.get(name)?.state.kind === "ready" && view.files.atRisk.has(name);
}
