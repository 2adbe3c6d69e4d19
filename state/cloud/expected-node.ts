import { defined } from "../../model/defined.ts";
import { findPlan, listChoices, type ChosenPlan } from "../../model/pool/choice.ts";
import { takesPlace, type Machine } from "../../model/pool/machine.ts";
import type { MachineShape, PoolPlan } from "../../model/pool/pool-plan.ts";
import { nodeId, session, type NodeId } from "../../model/ids.ts";
import type { Gpu } from "../../model/node/inventory.ts";
import { isReady, type NodeFacts, type NodeRecord } from "../../model/node/node.ts";
import type { PlanView } from "../planning/what-if.ts";
import { expectedGpus, workingGpus } from "./probation.ts";

/** What a machine of the pool really has. It counts from then on, because the plan may promise more. */
export function shapeSeen(
  { machine }: PoolPlan,
  { inventory, architecture, canMount }: NodeFacts,
): MachineShape {
  const { gpus, slots: cpus, memoryMiB } = inventory;
  const seen = { ...machine, gpus: gpus.length, gpuName: gpus[0]?.name ?? machine.gpuName, cpus, memoryMiB };
  return { ...seen, platform: defined({ architecture, canMount }) };
}

/** The node that a machine of the pool will be once it has joined and is ready. */
export function expectedNode(plan: ChosenPlan, id: NodeId, spot: boolean): NodeRecord {
  const { gpus, gpuName: name, cpus, memoryMiB, platform } = plan.seen ?? plan.machine;
  const gpu = (index: number): Gpu => ({
    uuid: `${id}-${index}`,
    index,
    name,
    memoryMiB: null,
    pciBusId: String(index),
    minorNumber: index,
    healthy: true,
    reasons: [],
    withheld: null,
  });
  const facts: NodeFacts = {
    id,
    address: "",
    network: null,
    pool: plan.pool,
    spot,
    failureDomain: null,
    ...(plan.choice && { choice: plan.choice.name }),
    ...platform,
    ...defined({ volumes: plan.missingTools }),
    bootId: "",
    version: "",
    inventory: {
      hostname: id,
      cpus,
      memoryMiB,
      slots: cpus,
      gpus: Array.from({ length: gpus }, (_, index) => gpu(index)),
      interfaces: [],
      driver: null,
    },
  };
  return {
    id,
    number: 0,
    session: session(0),
    placeable: 0,
    vote: "barred",
    drain: null,
    leftBehindAt: null,
    state: { kind: "ready", since: 0, silence: null },
    facts,
  };
}

/** The node is not there yet, or not ready for its first job. */
export function isOnItsWay(machine: Machine, view: Pick<PlanView, "nodes" | "cloud">): boolean {
  const { name, state, probation } = machine;
  if (state.kind === "unwanted") return false;
  const node = view.nodes.get(name);
  if (node === undefined) return state.kind !== "joined";
  if (node.leaving !== undefined || node.drain !== null) return false;
  const { awaitsSetup, lacksVolumes: _, ...rest } = node;
  const plan =
    probation === undefined || probation.failure !== undefined
      ? undefined
      : findPlan(view.cloud.plans, machine);
  const awaitsGpus =
    plan !== undefined && node.facts !== null && workingGpus(node.facts) < expectedGpus(plan);
  return node.state.kind === "joining" || ((awaitsSetup === true || awaitsGpus) && isReady(rest));
}

/** How many further machines of each kind the pool may have. Machines that the provider still has count. */
export function machineHeadroom(
  plan: PoolPlan,
  view: Pick<PlanView, "cloud">,
): { dedicated: number; spot: number } {
  if (plan.leaving !== undefined) return { dedicated: 0, spot: 0 };
  const own = [...view.cloud.machines.values()].filter((one) => one.pool === plan.pool && takesPlace(one));
  const spot = own.filter((machine) => machine.spot).length;
  return {
    dedicated: Math.max(0, plan.dedicated.most - (own.length - spot)),
    spot: Math.max(0, plan.spot.most - spot),
  };
}

/** The nodes that the pool could have besides those that have registered. */
export function possibleNodes(
  plan: PoolPlan,
  view: Pick<PlanView, "cloud" | "nodes">,
): readonly NodeRecord[] {
  const own = [...view.cloud.machines.values()].filter((one) => one.pool === plan.pool && takesPlace(one));
  const { dedicated, spot } = machineHeadroom(plan, view);
  const name = nodeId(`a machine of pool ${plan.pool}`);
  return listChoices(plan).flatMap((chosen) => [
    // The machines of other choices may be replaced.
    ...own
      .filter((one) => one.choice !== chosen.choice?.name || !view.nodes.get(one.name)?.facts)
      .map((one) => expectedNode(chosen, name, one.spot)),
    ...Array.from({ length: dedicated + spot }, (_, nth) => expectedNode(chosen, name, nth < spot)),
  ]);
}

/** The facts with the choice from which the mesh has ordered the node's machine. */
export function withChoice({ cloud }: Pick<PlanView, "cloud">, facts: NodeFacts): NodeFacts {
  const choice = cloud.machines.get(facts.id)?.choice;
  return choice === undefined ? facts : { ...facts, choice };
}
