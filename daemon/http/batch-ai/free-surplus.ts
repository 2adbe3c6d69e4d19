import type { Resource } from "../../../model/resource.ts";
import { resultOf } from "../../api/api-context.ts";
import type { ClusterProperties } from "./cluster-body.ts";
import type { AuthorizedRequest } from "./route.ts";

const REASON = "its cluster has fewer nodes now";

/**
 * Empties the machines that a cluster with a smaller target has too many, as its `nodeDeallocationOption` says. The mesh
 * deletes a machine once it is empty. Machines that an earlier call emptied, and that are still there, take jobs again if
 * the target has risen, unless their pool is drained.
 */
export async function freeSurplus(
  { context, store, requestId, holder }: AuthorizedRequest,
  { pool }: Pick<Resource, "pool">,
  { scaleSettings: { manual } }: Pick<ClusterProperties, "scaleSettings">,
): Promise<void> {
  const view = store.view();
  const machines = [...view.cloud.machines.values()].filter(
    (machine) => machine.pool === pool && machine.state.kind === "joined",
  );
  const names = machines.map(({ name }) => name);
  const freed = names.filter((name) => view.nodes.get(name)?.drain?.reason === REASON);
  const isDrained = pool !== undefined && view.cloud.plans.get(pool)?.drained !== undefined;
  if (freed.length > 0 && !isDrained) {
    const again = { at: context.now(), requestId: `${requestId}-resume`, nodes: freed };
    await resultOf(store.propose({ kind: "resumeNodes", ...again }));
  }
  if (manual === undefined || names.length <= manual.targetNodeCount) return;
  const jobs = (name: (typeof names)[number]): number => view.allocationsOf(name).length;
  const nodes = names.toSorted((a, b) => jobs(a) - jobs(b)).slice(0, names.length - manual.targetNodeCount);
  const { nodeDeallocationOption: option } = manual;
  const at = context.now();
  const by = holder.name;
  if (option === "terminate")
    for (const job of new Set(nodes.flatMap((name) => view.allocationsOf(name).map((held) => held.job))))
      await store.propose({ kind: "cancelJob", at, requestId: `${requestId}-${job}`, job, by });
  const deadline = option === "requeue" ? at : null;
  const drain = { at, requestId: `${requestId}-drain`, nodes, by, reason: REASON, deadline } as const;
  await resultOf(store.propose({ kind: "drainNodes", ...drain }));
}
