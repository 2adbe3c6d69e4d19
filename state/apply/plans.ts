import { given } from "../../model/defined.ts";
import { updateChoice, withFaults } from "../../model/pool/choice.ts";
import type {
  ChangePool,
  CreatePool,
  DeletePool,
  NoteStrays,
  NoteTrouble,
  SetProvider,
} from "../../model/pool/cloud-command.ts";
import { machineNumber, type Machine } from "../../model/pool/machine.ts";
import { troubleAfter, type PoolPlan, type Problem } from "../../model/pool/pool-plan.ts";
import type { ApplyResult } from "../../model/command.ts";
import type { PoolId } from "../../model/ids.ts";
import { isPersonal } from "../../model/secrets/personal.ts";
import { once } from "../once.ts";
import { APPLIED, refused, stale } from "../refusal.ts";
import type { State } from "../state.ts";
import { forgetFailures } from "../cloud/probation.ts";

/** Machines that have joined the pool by hand, and its set-up task, stay as they are. */
export function createPool(state: State, { requestId, plan }: CreatePool): ApplyResult {
  return once(state, requestId, () => {
    const { pool } = plan;
    const known = state.cloud.plans.get(pool);
    if (known !== undefined)
      return refused(
        "already-exists",
        known.leaving === undefined
          ? `pool ${pool} exists; to change it: gpumesh pool resize ${pool}, or gpumesh pool autoscale ${pool}`
          : `pool ${pool} is being deleted; try again once its machines are gone: gpumesh pool show ${pool}`,
      );
    state.cloud.put({ kind: "plan", plan });
    return APPLIED;
  });
}

export function changePool(state: State, { requestId, pool, change }: ChangePool): ApplyResult {
  return once(state, requestId, () => {
    const known = state.cloud.plans.get(pool);
    if (known === undefined) return noPlan(pool);
    if (known.leaving !== undefined) return refused("impossible", `pool ${pool} is being deleted`);
    // The provider could not find those machines again without their options.
    const isDropped = (name: string): boolean => change.choices?.every((one) => one.name !== name) === true;
    const kept = state.cloud.machines
      .values()
      .find((one) => one.pool === pool && given(one.choice, isDropped));
    if (kept !== undefined)
      return refused(
        "impossible",
        `the choice ${kept.choice} still has the machine ${kept.name}: keep that choice, or first run gpumesh pool drain ${pool}${kept.state.kind === "unwanted" ? `; if its place is gone: gpumesh node remove ${kept.name} --now` : ""}`,
      );
    const { seen, ...rest } = withoutAnyTrouble(known);
    const isSame = change.machine === undefined && seen !== undefined;
    state.cloud.put({ kind: "plan", plan: { ...rest, ...(isSame && { seen }), ...change } });
    forgetFailures(state, pool);
    return APPLIED;
  });
}

export function deletePool(
  state: State,
  { requestId, pool, at, atOnce, awaitsList }: DeletePool,
): ApplyResult {
  return once(state, requestId, () => {
    const known = state.cloud.plans.get(pool);
    if (known === undefined) return noPlan(pool);
    const { since } = known.leaving ?? { since: at };
    // Only the plan knows where to look for strays. A repeated deletion ends the wait.
    const keepsPlaces = known.leaving === undefined && mayHaveOwnStrays(state, known);
    const leaving = {
      since,
      atOnce: atOnce || known.leaving?.atOnce === true,
      ...((awaitsList || keepsPlaces) && { awaitsList: true as const }),
    };
    const { paused: _, ...resumed } = known;
    state.cloud.put({ kind: "plan", plan: { ...resumed, leaving } });
    endPlan(state, pool);
    return APPLIED;
  });
}

/** A pool that is paused since a restore may have ordered machines after the backup. */
function mayHaveOwnStrays(state: State, { paused, strays = [] }: PoolPlan): boolean {
  const isOwn = (name: string): boolean => machineNumber(state.mesh?.id ?? "", name) !== null;
  return paused === true || strays.some(isOwn);
}

/** Removes a deleted pool whose machines are all gone, and its settings if it has no other node. */
export function endPlan(state: State, pool: PoolId): void {
  const { plans, machines } = state.cloud;
  const deletion = plans.get(pool)?.leaving;
  if (deletion === undefined || deletion.awaitsList) return;
  if (machines.values().some((machine) => machine.pool === pool)) return;
  state.cloud.removePlan(pool);
  const { mesh } = state;
  if (mesh === null) return;
  if (state.nodes.values().some(({ facts, leaving }) => facts?.pool === pool && leaving === undefined))
    return;
  const { [pool]: _, ...pools } = mesh.pools ?? {};
  const { [pool]: __, ...queueOrders } = mesh.queueOrders ?? {};
  const priorityPools = mesh.priorityPools?.filter((other) => other !== pool) ?? [];
  state.setMesh({ ...mesh, pools, queueOrders, priorityPools });
}

export function noteStrays(state: State, { pool, strays, isFinal }: NoteStrays): ApplyResult {
  const plan = state.cloud.plans.get(pool);
  if (plan === undefined) return stale(`pool ${pool} has no plan`);
  const { leaving } = plan;
  const confirmed = isFinal && leaving && { leaving: { since: leaving.since, atOnce: leaving.atOnce } };
  const { strayRefusal, ...rest } = plan;
  const standing = strayRefusal && strays.includes(strayRefusal.machine) && { strayRefusal };
  state.cloud.put({ kind: "plan", plan: { ...rest, strays, ...standing, ...confirmed } });
  endPlan(state, pool);
  return APPLIED;
}

export function noteTrouble(state: State, { pool, problem, place, at }: NoteTrouble): ApplyResult {
  const plan = state.cloud.plans.get(pool);
  if (plan === undefined) return stale(`pool ${pool} has no plan`);
  if (place !== undefined) {
    state.cloud.put({
      kind: "plan",
      plan: withFaults(plan, place.choice, { listFailure: problem?.message }),
    });
    return APPLIED;
  }
  state.cloud.put({
    kind: "plan",
    plan: problem === null ? withoutTrouble(plan) : troubled(plan, problem, at),
  });
  return APPLIED;
}

function troubled(plan: PoolPlan, problem: Problem, at: number): PoolPlan {
  return { ...plan, trouble: troubleAfter(plan.trouble, problem, at) };
}

/** A machine has come. That says nothing of a trouble with the other kind, or of a refusal after it was ordered. */
export function relieved(plan: PoolPlan, { spot, askedAt = 0 }: Machine): PoolPlan {
  const { only, at = -1 } = plan.trouble ?? {};
  return only === (spot ? "dedicated" : "spot") || at >= askedAt ? plan : withoutTrouble(plan);
}

export function withoutTrouble(plan: PoolPlan): PoolPlan {
  const { trouble: _, ...rest } = plan;
  return rest;
}

/** After an operator's change, all choices are tried again at once. */
export function withoutAnyTrouble(plan: PoolPlan): PoolPlan {
  return (plan.choices ?? []).reduce(
    (next, { name }) => updateChoice(next, name, withoutTrouble),
    withoutTrouble(plan),
  );
}

/** A provider on which pools rely can be replaced, but not removed. */
export function setProvider(state: State, { requestId, name, provider }: SetProvider): ApplyResult {
  return once(state, requestId, () => {
    const { plans, providers } = state.cloud;
    const kept = new Set(state.mesh?.secrets?.map((secret) => secret.name));
    const missing = provider?.secrets.find(
      (secret) => !kept.has(secret.kept) || isPersonal(secret.kept),
    )?.kept;
    if (missing !== undefined)
      return refused(
        "not-found",
        `the mesh has no secret ${missing}; to create it: gpumesh secret set ${missing}`,
      );
    if (provider !== null) {
      markSecretsOfProvider(state, name);
      state.cloud.put({ kind: "provider", provider });
      for (const plan of plans.values()) if (plan.provider === name) forgetFailures(state, plan.pool);
      return APPLIED;
    }
    if (!providers.has(name)) return refused("not-found", `the mesh has no provider ${name}`);
    const user = plans.values().find((plan) => plan.provider === name)?.pool;
    if (user !== undefined)
      return refused(
        "impossible",
        `cannot remove provider ${name}: pool ${user} gets its machines from it; delete the pool first: gpumesh pool delete ${user}`,
      );
    markSecretsOfProvider(state, name);
    state.cloud.removeProvider(name);
    return APPLIED;
  });
}

/** Keeps the provider's keys from jobs after its record is gone. */
function markSecretsOfProvider(state: State, provider: string): void {
  const { mesh, cloud } = state;
  const used = new Set(cloud.providers.get(provider)?.secrets.map(({ kept }) => kept));
  if (mesh?.secrets === undefined || used.size === 0) return;
  const secrets = mesh.secrets.map((one) =>
    used.has(one.name) ? { ...one, wasForProvider: true as const } : one,
  );
  state.setMesh({ ...mesh, secrets });
}

function noPlan(pool: PoolId): ApplyResult {
  return refused(
    "not-found",
    `pool ${pool} is not autoscaled; to create an autoscaled pool: gpumesh pool create ${pool}`,
  );
}
