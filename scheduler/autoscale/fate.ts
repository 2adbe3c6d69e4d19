import type { JobId, NodeId } from "../../model/ids.ts";
import { isReady } from "../../model/node/node.ts";
import type { GiveUpMachine } from "../../model/pool/cloud-command.ts";
import { JOIN_MS_MAX, type Machine } from "../../model/pool/machine.ts";
import type { PoolPlan } from "../../model/pool/pool-plan.ts";
import { decideDeletion } from "../../state/artifacts/gate.ts";
import { CatalogueLookup } from "../../state/artifacts/lookup.ts";
import { findDeadEngine } from "../../state/cloud/engine-outage.ts";
import type { PlanView } from "../../state/planning/what-if.ts";
import type { Demand } from "./demand.ts";
import { idleLimitSeconds, isPartOfRefusedGang } from "./shortage.ts";
import { lastHolders, neededExporters } from "./spared.ts";
import { findDefect, unservedJob } from "./verdicts.ts";

type Cause = Omit<GiveUpMachine, "kind" | "at" | "machine">;

/** Why a machine goes or stays. `autoscale` acts on it, and `explainStays` tells users. */
export type Fate =
  | { readonly kind: "works" | "joins" | "votes" | "paused" | "minimum" | "evacuates" | "givenUp" }
  | { readonly kind: "awaited" | "holds"; readonly job: JobId }
  | { readonly kind: "idles"; readonly until: number }
  | { readonly kind: "goes"; readonly cause: Cause };

export interface Decision {
  readonly plan: PoolPlan;
  readonly machine: Machine;
  readonly fate: Fate;
}

interface Claims extends Demand {
  readonly holders: ReadonlyMap<NodeId, JobId>;
  readonly exporters: ReadonlyMap<NodeId, JobId>;
  readonly lookup: CatalogueLookup;
  /** The machines of all pools that this call has retired so far. */
  readonly retired: Set<NodeId>;
}

/** The fate of each machine. Among those of one pool and kind, the one that is idle for longest goes first. */
export function* decideFates(view: PlanView, demand: Demand, now: number): Generator<Decision> {
  const lookup = new CatalogueLookup(view.committed, now);
  const exporters = new Map(neededExporters(view.committed));
  const claims = { ...demand, holders: lastHolders(view), exporters, lookup, retired: new Set<NodeId>() };
  const all = [...view.cloud.machines.values()].toSorted(
    (a, b) => (a.idleSince ?? Infinity) - (b.idleSince ?? Infinity) || 0,
  );
  for (const plan of view.cloud.plans.values())
    for (const spot of [false, true]) {
      const machines = all.filter((one) => one.pool === plan.pool && one.spot === spot);
      let left = machines.filter(({ state }) => state.kind !== "unwanted").length;
      for (const machine of machines) {
        const fate = decideFate(view, plan, machine, left, claims);
        if (fate.kind === "goes" || fate.kind === "evacuates") left -= 1;
        yield { plan, machine, fate };
      }
    }
}

/** @param left how many machines of its pool and kind are not going so far */
function decideFate(view: PlanView, plan: PoolPlan, machine: Machine, left: number, claims: Claims): Fate {
  const { name, state } = machine;
  const node = view.nodes.get(name);
  if (plan.paused === true) return { kind: "paused" };
  if (state.kind === "unwanted") return { kind: "givenUp" };
  if (node !== undefined && node.vote !== "barred") return { kind: "votes" };
  if (state.kind !== "joined" && node?.facts) return { kind: "joins" };

  const isBusy = view.allocationsOf(name).length > 0;
  const [reader, waiter] = [claims.holders.get(name), claims.needed.get(name)];
  const unexported = claims.exporters.get(name);
  // Even through an outage of the bucket: a deleted pool gets no other machine that could write to it.
  if (plan.leaving?.atOnce === false && !isBusy && unexported !== undefined)
    return { kind: "holds", job: unexported };
  if (plan.leaving !== undefined && (!isBusy || plan.leaving.atOnce))
    return retire(claims, machine, { reason: "its pool is deleted", atOnce: true });
  if (plan.drained !== undefined && !isBusy && reader === undefined)
    return retire(claims, machine, { reason: "its pool is drained" });
  if (state.kind === "joined" && node === undefined)
    return { kind: "goes", cause: { reason: "its node has left the mesh" } };
  if (state.kind === "made" && claims.lookup.now - state.since >= JOIN_MS_MAX)
    return retire(claims, machine, missedJoin(machine));

  if (isBusy) return { kind: "works" };
  if (reader !== undefined) return { kind: "holds", job: reader };
  // The job's retries would keep such a machine from ever being idle.
  const deadEngine = findDeadEngine(machine, claims.lookup.now);
  if (deadEngine !== null && isNewOrSpare(plan, machine, left))
    return retire(claims, machine, { reason: deadEngine, failed: true });
  if (waiter !== undefined) return { kind: "awaited", job: waiter };
  return decideUnneeded(view, plan, machine, left, claims);
}

/** A proven machine of the minimum is left for an operator to repair: its cloud may have no other. */
function isNewOrSpare(plan: PoolPlan, { spot, probation }: Machine, left: number): boolean {
  const { least } = spot ? plan.spot : plan.dedicated;
  return probation !== undefined || left > least;
}

function decideUnneeded(
  view: PlanView,
  plan: PoolPlan,
  machine: Machine,
  left: number,
  claims: Claims,
): Fate {
  const { now } = claims.lookup;
  const { least, most } = machine.spot ? plan.spot : plan.dedicated;
  if (left > most) return retire(claims, machine, { reason: "its pool has more machines than its maximum" });
  const idleSeconds = idleLimitSeconds(view, plan, machine, claims, now);
  const expiry = idleExpiry(view, { ...plan, idleSeconds }, machine, left > least, now);
  if (expiry !== null) return retire(claims, machine, expiry);
  return left > least
    ? { kind: "idles", until: (machine.idleSince ?? now) + idleSeconds * 1_000 }
    : { kind: "minimum" };
}

function retire(claims: Claims, machine: Machine, cause: Cause): Fate {
  claims.retired.add(machine.name);
  return mustEvacuate(claims, machine) ? { kind: "evacuates" } : { kind: "goes", cause };
}

function missedJoin({ name, probation }: Machine): Cause {
  const reason = "it did not join";
  const message = `machine ${name} was created, but did not join within ${JOIN_MS_MAX / 60_000} min`;
  return probation ? { reason, failed: true } : { reason, problem: { kind: "passing", message } };
}

/** Why an idle machine goes now; null if it stays. One that is of no use goes even if it is not spare. */
function idleExpiry(
  view: PlanView,
  plan: PoolPlan,
  machine: Machine,
  isSpare: boolean,
  now: number,
): Cause | null {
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

/** A machine stays until its last copies have moved. */
function mustEvacuate({ lookup, retired }: Claims, { name, pool }: Machine): boolean {
  if (lookup.view.cloud.plans.get(pool)?.leaving?.atOnce === true) return false;
  return decideDeletion(lookup, name, { kind: "scaleDown", goesWith: retired }).kind === "keep";
}
