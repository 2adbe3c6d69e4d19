import { nodeId, type JobId, type NodeId } from "../../model/ids.ts";
import type { Finding } from "../../model/node/finding.ts";
import { machinePrice, planFor } from "../../model/pool/choice.ts";
import type { Machine } from "../../model/pool/machine.ts";
import type { PoolPlan } from "../../model/pool/pool-plan.ts";
import { formatInstant } from "../../model/text/instant.ts";
import { decideDeletion, hasUnreadableOn, mayHaveUnknownFiles } from "../../state/artifacts/gate.ts";
import { CatalogueLookup } from "../../state/artifacts/lookup.ts";
import { findDeadEngine } from "../../state/cloud/engine-outage.ts";
import type { PlanView } from "../../state/planning/what-if.ts";
import { demandOf } from "./demand.ts";
import { decideFates, type Decision } from "./fate.ts";

/** Why a machine is there, or goes. */
interface Stay {
  readonly reason: string;
  /** How to end that; absent if there is nothing to end. */
  readonly cure?: string;
  /** Only for a fault. */
  readonly grade?: "warning" | "error";
}

interface Wording {
  /** Only for users who may see all workspaces. */
  readonly namesFiles?: boolean;
  readonly nameJob?: (job: JobId) => string;
}

/** A finding for each paid machine that has had no job for its pool's idle time, or that a fault keeps. */
export function explainStays(view: PlanView, now: number, namesFiles = false): ReadonlyMap<NodeId, Finding> {
  const { plans, machines } = view.cloud;
  const lookup = new CatalogueLookup(view.committed, now);
  const isOverdue = ({ pool, unusedSince = now, deleteRefusal }: Machine): boolean =>
    deleteRefusal !== undefined || now - unusedSince > (plans.get(pool)?.idleSeconds ?? 0) * 1_000;
  const due = new Set(
    machines
      .values()
      .filter(
        (one) =>
          isOverdue(one) || findDeadEngine(one, now) !== null || describeStuckFiles(lookup, one) !== null,
      ),
  );
  const findings = new Map(explainStrays(view));
  if (due.size === 0) return findings;
  for (const decision of decideFates(view, demandOf(view, now), now)) {
    const { plan, machine } = decision;
    if (!due.has(machine)) continue;
    const { reason, cure, grade = "note" } = describeFate(lookup, decision, { namesFiles });
    if (cure === undefined) continue;
    const price = machinePrice(plan, machine);
    findings.set(machine.name, {
      grade,
      what: `machine ${machine.name} stays${decision.fate.kind === "works" ? "" : " without a job"}: ${reason}`,
      why: price === null ? "it is still paid for" : `it costs ${price.toFixed(2)} an hour`,
      cure,
    });
  }
  return findings;
}

function* explainStrays({ cloud, nodes }: PlanView): Generator<readonly [NodeId, Finding]> {
  for (const { provider, strays = [] } of cloud.plans.values())
    for (const name of strays.map(nodeId)) {
      const what = `machine ${name} stays: ${provider} lists it for this mesh, which has no record of it`;
      const cure = nodes.get(name)
        ? `gpumesh node remove ${name}; or, to keep it, remove the mesh's tag from it`
        : "delete it with the cloud's own tools, or remove the mesh's tag from it";
      yield [name, { grade: "warning", what, why: "it is still paid for", cure }];
    }
}

/** The words of `pool show`, `pool plan`, `doctor` and the dashboard. */
export function describeFate(
  lookup: CatalogueLookup,
  { plan, machine, fate }: Decision,
  { namesFiles, nameJob = (job) => `job ${job}` }: Wording,
): Stay {
  const { pool } = plan;
  const stuck = describeStuckFiles(lookup, machine, namesFiles);
  if (stuck !== null && fate.kind !== "goes") return stuck;
  const deadEngine = findDeadEngine(machine, lookup.now);
  if (deadEngine !== null && ["awaited", "minimum"].includes(fate.kind))
    return {
      reason: `it refused its last container (${deadEngine})`,
      cure: `start its container engine; or, to replace it: gpumesh node remove ${machine.name}`,
      grade: "warning",
    };
  switch (fate.kind) {
    case "works": {
      const [first] = lookup.view.allocationsOf(machine.name);
      return { reason: `${first ? nameJob(first.job) : "a job"} needs it` };
    }
    case "joins":
      return { reason: "it is joining" };
    case "goes":
      return { reason: fate.cause.reason };
    case "paused":
      return { reason: "its pool is paused since a restore", cure: `gpumesh pool resume ${pool}` };
    case "votes":
      return { reason: "it may vote", cure: `gpumesh mesh demote ${machine.name}` };
    case "awaited":
      return {
        reason: `${nameJob(fate.job)} waits to start on it`,
        cure: `wait, or run: gpumesh job hold ${fate.job}`,
      };
    case "holds":
      return {
        reason: `${nameJob(fate.job)} needs it for its checkpoint, inputs or export`,
        cure: `let a permanent node take them; or, to lose them with the pool: gpumesh pool delete ${pool} --now`,
      };
    case "evacuates":
      if (lookup.heldBy(machine.name).some((artifact) => hasUnreadableOn(artifact, machine.name)))
        return {
          reason: "it has results that their job's user cannot read, and that no copy has",
          cure: `fetch them from it; to give it up with them: gpumesh node remove ${machine.name} --now`,
          grade: "warning",
        };
      return {
        reason: "it has the last copies of files",
        cure: `let a permanent node take them; or, to lose them with the pool: gpumesh pool delete ${pool} --now`,
      };
    case "minimum": {
      const kind = machine.spot ? "spot" : "dedicated";
      const { least, most } = plan[kind];
      return {
        reason: `its pool's minimum size is ${least}`,
        cure: `gpumesh pool autoscale ${pool} --${kind} 0-${most}`,
      };
    }
    case "idles":
      return {
        reason: `it waits for jobs until ${formatInstant(fate.until)}`,
        cure: `wait, or run: gpumesh pool drain ${pool}`,
      };
    case "givenUp":
      return describeDeletion(plan, machine);
  }
}

/** The files of a lost or unaudited machine cannot move by themselves. Null if it has none that keep it. */
function describeStuckFiles(
  lookup: CatalogueLookup,
  { name, state }: Machine,
  namesFiles = false,
): Stay | null {
  const { view } = lookup;
  const isLost = view.nodes.get(name)?.state.kind === "lost";
  if (state.kind === "unwanted" || !(isLost || mayHaveUnknownFiles(view, name))) return null;
  const verdict = decideDeletion(lookup, name, { kind: "eviction" });
  if (verdict.kind !== "keep") return null;
  const files = namesFiles ? verdict.why : "may have the last copies of files";
  const rescue = isLost ? "start the machine" : "move those folders off it, and restart its daemon";
  return {
    reason: `it ${isLost ? "is lost and " : ""}${files}`,
    cure: `${rescue}; to give it up with its files: gpumesh node remove ${name} --now`,
    grade: namesFiles ? "error" : "warning",
  };
}

function describeDeletion(plan: PoolPlan, { choice, deleteRefusal }: Machine): Stay {
  const { provider, trouble } = plan;
  // A trouble with `at` is a refused order.
  const outage = trouble?.at === undefined ? trouble?.message : undefined;
  const fault = outage ?? planFor(plan, choice).listFailure ?? deleteRefusal;
  const byHand = "delete it with the cloud's own tools";
  return fault === undefined
    ? { reason: `${provider} has yet to confirm its deletion`, cure: `wait, or ${byHand}` }
    : {
        reason: `${provider} cannot delete it (${fault})`,
        cure: `fix the cause, or ${byHand}`,
        grade: "warning",
      };
}
