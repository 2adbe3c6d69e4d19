import { planFor, withFaults } from "../../model/pool/choice.ts";
import type { Machine } from "../../model/pool/machine.ts";
import type { PoolPlan } from "../../model/pool/pool-plan.ts";
import type { NodeId, PoolId } from "../../model/ids.ts";
import type { State } from "../state.ts";
import type { NodeFacts } from "../../model/node/node.ts";
import type { MissingTool } from "../../model/job/needed-tools.ts";
import { kindOf } from "../nodes/node-kind.ts";

/** A machine with fewer has a fault, such as a missing driver, and says nothing about the pool's shape. */
export function expectedGpus({ seen, machine }: PoolPlan): number {
  return seen?.gpus || machine.gpus;
}

/** The daemon may start before NVIDIA's services, so a new machine has this long for its GPUs. */
export const GPU_START_MS = 180_000;

export function workingGpus({ inventory }: NodeFacts): number {
  return inventory.gpus.filter(({ healthy }) => healthy).length;
}

/** A spot machine that disappears after it has joined was taken back by its cloud, and has not failed. */
export function failsByVanishing({ probation, spot, state }: Machine): boolean {
  return probation !== undefined && (state.kind === "made" || (state.kind === "joined" && !spot));
}

/** Counts a machine on probation against its choice, once. */
export function failMachine(state: State, machine: Machine, failure: string, at: number): void {
  const { name, pool, choice, probation, askedAt = at } = machine;
  const plan = state.cloud.plans.get(pool);
  if (plan === undefined || probation === undefined || probation.failure !== undefined) return;
  state.cloud.put({ kind: "machine", machine: { ...machine, probation: { ...probation, failure } } });
  const before = planFor(plan, choice).failures;
  if (before !== undefined && askedAt <= before.at) return;
  const failures = {
    rounds: (before?.rounds ?? 0) + 1,
    at,
    cause: `machine ${name} failed: ${failure}`,
  };
  state.cloud.put({ kind: "plan", plan: withFaults(plan, choice, { failures }) });
}

/** Fails a machine on probation, and lets its choice expect the same of further machines. Other jobs still get machines. */
export function noteMissingTools(
  state: State,
  machine: Machine,
  failure: string,
  tools: readonly MissingTool[],
): void {
  const { pool, choice, probation } = machine;
  const plan = state.cloud.plans.get(pool);
  if (plan === undefined || probation === undefined) return;
  state.cloud.put({ kind: "machine", machine: { ...machine, probation: { ...probation, failure } } });
  const known = planFor(plan, choice).missingTools ?? [];
  const added = tools.filter(({ kind }) => known.every((tool) => tool.kind !== kind));
  state.cloud.put({ kind: "plan", plan: withFaults(plan, choice, { missingTools: [...known, ...added] }) });
}

/** Does nothing for a node that is no machine on probation. */
export function passProbation(state: State, name: NodeId): void {
  const known = state.cloud.machines.get(name);
  if (known?.probation === undefined) return;
  const { probation: _, ...machine } = known;
  state.cloud.put({ kind: "machine", machine });
  forgetFailures(state, machine.pool, [machine.choice]);
  forgetFoundTools(state, machine);
}

/** Does nothing for a node that is no machine of a pool. */
export function noteMachineUsed(state: State, name: NodeId): void {
  const known = state.cloud.machines.get(name);
  if (known?.isUnused === undefined) return;
  const { isUnused: _, ...machine } = known;
  state.cloud.put({ kind: "machine", machine });
}

/** A machine that has a tool shows that the machines of its choice can get it. */
function forgetFoundTools(state: State, { name, pool, choice }: Machine): void {
  const plan = state.cloud.plans.get(pool);
  const known = plan && planFor(plan, choice).missingTools;
  const facts = state.nodes.get(name)?.facts;
  if (plan === undefined || known === undefined || !facts) return;
  const left = known.filter(({ kind }) => kindOf(facts).missing.has(kind));
  const missingTools = left.length === 0 ? undefined : left;
  state.cloud.put({ kind: "plan", plan: withFaults(plan, choice, { missingTools }) });
}

/** Lets the pool order machines again: with these choices, or else with all, and then also for jobs whose tools were missing. */
export function forgetFailures(state: State, pool: PoolId, only?: readonly Machine["choice"][]): void {
  const choices = only ?? state.cloud.plans.get(pool)?.choices?.map(({ name }) => name) ?? [];
  for (const choice of [undefined, ...choices]) {
    const plan = state.cloud.plans.get(pool);
    if (plan === undefined) return;
    const { failures, missingTools } = planFor(plan, choice);
    const faults = { failures: undefined, ...(only === undefined && { missingTools: undefined }) };
    if (failures !== undefined || missingTools !== undefined)
      state.cloud.put({ kind: "plan", plan: withFaults(plan, choice, faults) });
  }
}
