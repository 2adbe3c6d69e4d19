import type { Resource } from "../../../model/resource.ts";
import { conditionOf } from "../../../model/node/node-condition.ts";
import { propertiesIn } from "./body.ts";
import { instant, presentName } from "./resource-id.ts";
import type { AuthorizedRequest } from "./route.ts";

type NodeCount = "idle" | "running" | "preparing" | "unusable" | "leaving";

/** The cluster as it was put, with the nodes of its pool. */
export function presentCluster({ store }: Pick<AuthorizedRequest, "store">, resource: Resource): object {
  const { id, body, madeAt, changedAt, pool } = resource;
  if (pool === undefined) throw new Error(`${id} is not a cluster`);
  const view = store.view();
  const machines = view.cloud.machines
    .values()
    .filter((machine) => machine.pool === pool)
    .toArray();
  const states = new Map<string, NodeCount>(machines.map(({ name }) => [name, "preparing"]));
  for (const node of view.nodes.values())
    if (node.facts?.pool === pool)
      states.set(node.id, COUNT_OF[conditionOf(node, view.allocationsOf(node.id).length > 0).state]);
  for (const { name, state } of machines) if (state.kind === "unwanted") states.set(name, "leaving");
  const count = (wanted: NodeCount): number =>
    states
      .values()
      .filter((state) => state === wanted)
      .toArray().length;

  const plan = view.cloud.plans.get(pool);
  const sum = (end: "least" | "most"): number => (plan?.dedicated[end] ?? 0) + (plan?.spot[end] ?? 0);
  const isMoving =
    machines.some(({ state }) => state.kind !== "joined") ||
    machines.length < sum("least") ||
    machines.length > sum("most");
  const failures = [plan, ...(plan?.choices ?? [])].find((one) => one?.failures)?.failures;
  const trouble = plan?.trouble ?? (failures && { kind: "invalid" as const, message: failures.cause });
  const movedAt = Math.max(changedAt, ...machines.map(({ state }) => state.since));
  return {
    ...presentName(id, "workspaces/clusters"),
    properties: {
      ...propertiesIn(body),
      creationTime: instant(madeAt),
      provisioningState: "succeeded",
      provisioningStateTransitionTime: instant(madeAt),
      allocationState: isMoving && trouble === undefined ? "resizing" : "steady",
      allocationStateTransitionTime: instant(movedAt),
      ...(trouble && {
        errors: [{ code: TROUBLE_CODES[trouble.kind], message: trouble.message, details: [] }],
      }),
      currentNodeCount: states.size,
      nodeStateCounts: {
        idleNodeCount: count("idle"),
        runningNodeCount: count("running"),
        preparingNodeCount: count("preparing"),
        unusableNodeCount: count("unusable"),
        leavingNodeCount: count("leaving"),
      },
    },
    gpumesh: { pool },
  };
}

const COUNT_OF = {
  joining: "preparing",
  preparing: "preparing",
  idle: "idle",
  busy: "running",
  draining: "leaving",
  unhealthy: "unusable",
  lost: "unusable",
} as const satisfies Record<ReturnType<typeof conditionOf>["state"], NodeCount>;

const TROUBLE_CODES = {
  quota: "ClusterQuotaReached",
  capacity: "AllocationFailed",
  invalid: "AllocationFailed",
  passing: "AllocationFailed",
} as const;
