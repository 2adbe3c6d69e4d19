import { defined } from "../../model/defined.ts";
import {
  findPlan,
  isReserved,
  isShortage,
  listChoices,
  planFor,
  recentTrouble,
  updateChoice,
} from "../../model/pool/choice.ts";
import type {
  AskMachine,
  ForgetMachine,
  GiveUpMachine,
  NoteMachine,
} from "../../model/pool/cloud-command.ts";
import { machineName, takesPlace, type Machine } from "../../model/pool/machine.ts";
import {
  isFirstStrayRefusal,
  JOINS_REMEMBERED_MAX,
  troubleAfter,
  withGangBackOff,
  type PoolPlan,
} from "../../model/pool/pool-plan.ts";
import type { ApplyResult } from "../../model/command.ts";
import { poolId, type NodeId } from "../../model/ids.ts";
import { decideDeletion } from "../artifacts/gate.ts";
import { CatalogueLookup } from "../artifacts/lookup.ts";
import { shapeSeen } from "../cloud/expected-node.ts";
import { endIdleTime } from "../cloud/idle-cost.ts";
import { APPLIED, stale } from "../refusal.ts";
import type { State } from "../state.ts";
import { lose } from "./nodes.ts";
import { endPlan, relieved } from "./plans.ts";
import { beginLeaving } from "./node-removal.ts";
import {
  expectedGpus,
  failMachine,
  failsByVanishing,
  noteMissingTools,
  passProbation,
} from "../cloud/probation.ts";

export function askMachine(state: State, { pool, spot, choice, job, at }: AskMachine): ApplyResult {
  const { mesh, cloud, nodes } = state;
  const plan = cloud.plans.get(pool);
  if (mesh === null || plan === undefined || plan.leaving !== undefined)
    return stale(`pool ${pool} is not autoscaled`);
  if (!listChoices(plan).some((one) => one.choice?.name === choice))
    return stale(`the choices of pool ${pool} have changed`);
  const { most } = spot ? plan.spot : plan.dedicated;
  const has = cloud.machines
    .values()
    .filter((one) => one.pool === pool && one.spot === spot && takesPlace(one));
  if (has.toArray().length >= most) return stale(`pool ${pool} is at its limit of machines`);
  // Google Cloud refuses a name that begins with a digit.
  const stem = /^[^a-z]*\d/i.test(pool) ? poolId(`pool-${pool}`) : pool;
  let number = (mesh.newestMachine ?? 0) + 1;
  // A user may have given a node such a name.
  while (nodes.has(machineName(mesh.id, stem, number))) number += 1;
  state.setMesh({ ...mesh, newestMachine: number });
  const name = machineName(mesh.id, stem, number);
  cloud.put({
    kind: "machine",
    machine: {
      name,
      pool,
      spot,
      ...defined({ choice }),
      state: { kind: "asked", since: at },
      askedAt: at,
      unusedSince: at,
      idleSince: null,
      isUnused: true,
      probation: job === undefined ? {} : { job },
    },
  });
  return APPLIED;
}

export function noteMachine(
  state: State,
  { machine: name, is, cause = "", audit, missingTools, at }: NoteMachine,
): ApplyResult {
  const machine = state.cloud.machines.get(name);
  if (machine === undefined && is === "undeleted") return noteStrayRefusal(state, name, cause);
  if (machine === undefined || (machine.state.kind === "unwanted" && is !== "undeleted"))
    return stale(`${name} is not wanted`);
  const put = (change: Partial<Machine>): ApplyResult => {
    state.cloud.put({ kind: "machine", machine: { ...machine, ...change } });
    return APPLIED;
  };
  switch (is) {
    case "idle":
      return put({ idleSince: machine.idleSince ?? at });
    case "needed": {
      const { evacuatingSince: _, ...rest } = machine;
      state.cloud.put({ kind: "machine", machine: { ...rest, idleSince: null } });
      return APPLIED;
    }
    case "evacuating":
      return put({ evacuatingSince: machine.evacuatingSince ?? at });
    case "undeleted":
      return put({ deleteRefusal: cause });
    case "audited":
      return put(audit ? { audit } : {});
    case "proven":
      passProbation(state, name);
      return APPLIED;
    case "failed":
      if (missingTools === undefined) failMachine(state, machine, cause, at);
      else noteMissingTools(state, machine, cause, missingTools);
      return APPLIED;
    case "made":
      if (machine.state.kind !== "asked") return stale(`${name} is already made`);
      return put({ state: { kind: "made", since: at } });
    case "joined": {
      const facts = state.nodes.get(name)?.facts ?? null;
      const plan = state.cloud.plans.get(machine.pool);
      if (machine.state.kind === "joined" || facts === null) return stale(`${name} has not just joined`);
      if (plan !== undefined) {
        const { joinedAfterMs = [] } = plan;
        const took = machine.askedAt === undefined ? [] : [Math.max(0, at - machine.askedAt)];
        const learnt = updateChoice(plan, machine.choice, (chosen) => {
          const lacksGpus = facts.inventory.gpus.length < expectedGpus(chosen);
          return {
            ...relieved(chosen, machine),
            ...(!lacksGpus && { seen: shapeSeen(chosen, facts) }),
          };
        });
        const joins = [...joinedAfterMs, ...took].slice(-JOINS_REMEMBERED_MAX);
        state.cloud.put({ kind: "plan", plan: { ...learnt, joinedAfterMs: joins } });
      }
      return put({ state: { kind: "joined", since: at } });
    }
  }
}

function noteStrayRefusal({ cloud }: State, machine: NodeId, cause: string): ApplyResult {
  const plans = [...cloud.plans.values()].filter((plan) => isFirstStrayRefusal(plan, machine));
  if (plans.length === 0) return stale(`${machine} is not wanted`);
  for (const plan of plans) cloud.put({ kind: "plan", plan: { ...plan, strayRefusal: { machine, cause } } });
  return APPLIED;
}

export function giveUpMachine(state: State, command: GiveUpMachine): ApplyResult {
  const { machine: name, reason, at, atOnce, problem } = command;
  const machine = state.cloud.machines.get(name);
  if (machine === undefined || machine.state.kind === "unwanted") return stale(`${name} is not wanted`);
  const node = state.nodes.get(name);
  if (node !== undefined && node.vote !== "barred") return stale(`node ${name} may vote`);
  const [held] = state.allocationsOf(name);
  if (held !== undefined && atOnce !== true) return stale(`job ${held.job} runs on ${name}`);
  // The gate's own reason names one of an artifact's owners, whose order differs between voters.
  if (isKeptByGate(state, machine, command)) return stale(`${name} may have the last copy of stored files`);
  if (command.failed === true) failMachine(state, machine, reason, at);
  const isUnlisted = problem !== undefined && findPlan(state.cloud.plans, machine)?.listFailure !== undefined;
  const refused = machine.state.kind === "asked" && (isShortage(problem) || isUnlisted);
  const { unusedSince: _, ...unpaid } = machine;
  state.cloud.put({
    kind: "machine",
    machine: {
      ...(problem && machine.state.kind === "asked" ? unpaid : machine),
      state: { kind: "unwanted", since: at, reason, ...(refused && { refused }) },
    },
  });
  revokeTokens(state, name);
  if (node !== undefined && node.leaving === undefined) beginLeaving(state, node, { at, by: "gpumesh" });
  const plan = state.cloud.plans.get(machine.pool);
  if (command.partial && plan)
    state.cloud.put({ kind: "plan", plan: updateChoice(plan, machine.choice, withGangBackOff) });
  if (problem === undefined || plan === undefined) return APPLIED;
  const withTrouble = (chosen: PoolPlan): PoolPlan => ({
    ...chosen,
    trouble: {
      ...troubleAfter(recentTrouble(chosen, at), problem, at, machine.spot),
      at,
      ...defined({ gangsUntil: chosen.trouble?.gangsUntil }),
    },
  });
  state.cloud.put({ kind: "plan", plan: updateChoice(plan, machine.choice, withTrouble) });
  return APPLIED;
}

/** Another holder may have gone since the leader asked. */
function isKeptByGate(state: State, { name, pool }: Machine, { at, evicted }: GiveUpMachine): boolean {
  const isLossAccepted = state.cloud.plans.get(pool)?.leaving?.atOnce === true;
  if (isLossAccepted || evicted === "deleting") return false;
  const kind = evicted ? "eviction" : "scaleDown";
  return decideDeletion(new CatalogueLookup(state, at), name, { kind }).kind === "keep";
}

/** Refused while the node answers: then the provider's list is wrong, and jobs may run there. */
export function forgetMachine(state: State, { machine: name, at }: ForgetMachine): ApplyResult {
  const machine = state.cloud.machines.get(name);
  if (machine === undefined) return stale(`the mesh has no machine ${name}`);
  const node = state.nodes.get(name);
  if (node?.state.kind === "ready" && node.state.silence === null) return stale(`node ${name} still answers`);
  if (failsByVanishing(machine)) failMachine(state, machine, "its provider no longer has it", at);
  if (node !== undefined && node.state.kind !== "joining")
    lose(state, node, { at, reason: "its provider no longer has the machine" }, "dead");
  const left = state.nodes.get(name);
  if (left !== undefined && left.leaving === undefined) beginLeaving(state, left, { at, by: "gpumesh" });
  revokeTokens(state, name);
  endIdleTime(state, [name], at);
  state.cloud.removeMachine(name);
  reopenReservation(state, machine, at);
  endPlan(state, machine.pool);
  return APPLIED;
}

/** A machine that has served frees capacity in its reservation, which ends the back-off. */
function reopenReservation(state: State, { pool, choice, spot, probation }: Machine, at: number): void {
  const plan = state.cloud.plans.get(pool);
  if (plan === undefined || spot || probation !== undefined) return;
  const chosen = planFor(plan, choice);
  if (!isReserved(chosen) || chosen.trouble?.kind !== "capacity" || chosen.trouble.until <= at) return;
  const trouble = { ...chosen.trouble, until: at };
  state.cloud.put({ kind: "plan", plan: updateChoice(plan, choice, (one) => ({ ...one, trouble })) });
}

/** A machine that comes late must not join any more. */
function revokeTokens(state: State, name: NodeId): void {
  for (const token of state.tokens.values()) if (token.node === name) state.removeToken(token.id);
}
