import { defined } from "../../model/defined.ts";
import type { DrainNodes } from "../../model/node/drain-command.ts";
import type { AskMachine, GiveUpMachine, NoteMachine } from "../../model/pool/cloud-command.ts";
import { JOIN_MS_MAX, PROBATION_MS, takesPlace, type Machine } from "../../model/pool/machine.ts";
import { backOffUntil, type PoolPlan } from "../../model/pool/pool-plan.ts";
import { silenceEndsAt } from "../../state/artifacts/gate.ts";
import { decideFates, type Decision } from "./fate.ts";
import { isInShortage } from "./shortage.ts";
import type { PlanView } from "../../state/planning/what-if.ts";
import { demandOf, isOpen, rankChoices, type Demand } from "./demand.ts";
import { verdicts } from "./verdicts.ts";
import { OUTAGE_EXPIRY_MS } from "../../state/cloud/engine-outage.ts";
import { GPU_START_MS } from "../../state/cloud/probation.ts";

export type AutoscaleCommand = AskMachine | NoteMachine | GiveUpMachine | DrainNodes;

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
      commands.push(...fewest(view, plan, spot, [...kind, ...coming], now));
    }
  }
  for (const decision of decideFates(view, demand, now))
    commands.push(...drainIfDeleted(view, decision, now), ...carryOut(decision, now));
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
    yield* [plan, ...(plan.choices ?? [])].map(backOffUntil).filter(Number.isFinite);
  }
  for (const { name, pool, idleSince, probation, state, engineOutage } of cloud.machines.values()) {
    if (state.kind === "unwanted") continue;
    const plan = cloud.plans.get(pool);
    if (plan !== undefined && idleSince !== null) yield idleSince + plan.idleSeconds * 1_000;
    if (plan?.gangWaitSeconds && idleSince !== null) yield idleSince + plan.gangWaitSeconds * 1_000;
    if (state.kind !== "joined") yield state.since + JOIN_MS_MAX;
    else if (probation !== undefined) yield* [state.since + GPU_START_MS, state.since + PROBATION_MS];
    if (engineOutage !== undefined) yield engineOutage.at + OUTAGE_EXPIRY_MS;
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

/** New jobs would keep the machines of a deleted pool for ever. */
function drainIfDeleted(
  view: PlanView,
  { plan, machine, fate }: Decision,
  now: number,
): readonly DrainNodes[] {
  if (plan.leaving === undefined || fate.kind === "goes") return [];
  const node = view.nodes.get(machine.name);
  if (node?.drain !== null || node.leaving !== undefined || node.leftBehindAt !== null) return [];
  const requestId = `drain-${node.id}-${node.placeable}-${now}`;
  const reason = "its pool is being deleted";
  // Not "gpumesh": the leader ends such a drain when the node has no eviction notice.
  const by = "the autoscaler";
  return [{ kind: "drainNodes", at: now, requestId, nodes: [node.id], by, reason, deadline: null }];
}

function carryOut({ plan, machine, fate }: Decision, now: number): readonly AutoscaleCommand[] {
  const about = { at: now, machine: machine.name };
  const note = (is: NoteMachine["is"]): readonly NoteMachine[] => [{ kind: "noteMachine", ...about, is }];
  const isIdle = machine.idleSince !== null;
  const isEvacuating = machine.evacuatingSince !== undefined;
  switch (fate.kind) {
    case "paused":
    case "votes":
    case "givenUp":
      return [];
    case "joins":
      return note("joined");
    case "goes":
      return [{ kind: "giveUpMachine", ...about, ...fate.cause }];
    case "evacuates":
      return isEvacuating ? [] : note("evacuating");
    case "works":
    case "holds":
    case "awaited": {
      // Each try of a gang in a shortage would otherwise begin the idle time anew.
      const countsOn = fate.kind === "awaited" && isInShortage(plan, machine, now);
      return (isIdle && !countsOn) || isEvacuating ? note("needed") : [];
    }
    case "minimum":
    case "idles":
      if (!isIdle) return note("idle");
      return isEvacuating ? note("needed") : [];
  }
}
