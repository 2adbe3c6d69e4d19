import type { Machine } from "../../model/pool/machine.ts";
import type { PoolPlan } from "../../model/pool/pool-plan.ts";
import type { NodeId, PoolId } from "../../model/ids.ts";
import type { State } from "../state.ts";
import type { NodeFacts } from "../../model/node/node.ts";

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

/** Counts a machine on probation against its pool, once. */
export function failMachine(state: State, machine: Machine, failure: string, at: number): void {
  const { name, pool, probation, askedAt = at } = machine;
  const plan = state.cloud.plans.get(pool);
  if (plan === undefined || probation === undefined || probation.failure !== undefined) return;
  state.cloud.put({ kind: "machine", machine: { ...machine, probation: { ...probation, failure } } });
  if (plan.failures !== undefined && askedAt <= plan.failures.at) return;
  const failures = {
    rounds: (plan.failures?.rounds ?? 0) + 1,
    at,
    cause: `machine ${name} failed: ${failure}`,
  };
  state.cloud.put({ kind: "plan", plan: { ...plan, failures } });
}

/** Does nothing for a node that is no machine on probation. */
export function passProbation(state: State, name: NodeId): void {
  const known = state.cloud.machines.get(name);
  if (known?.probation === undefined) return;
  const { probation: _, ...machine } = known;
  state.cloud.put({ kind: "machine", machine });
  forgetFailures(state, machine.pool);
}

/** Lets the pool order machines again. */
export function forgetFailures(state: State, pool: PoolId): void {
  const known = state.cloud.plans.get(pool);
  if (known?.failures === undefined) return;
  const { failures: _, ...plan } = known;
  state.cloud.put({ kind: "plan", plan });
}
