import { found, type AuthorizedRequest, type Reply, type Route } from "./route.ts";

/** As many as Batch AI gave on request. */
export const CLUSTERS_MAX = 200;

export const usageRoutes: readonly Route[] = [
  {
    method: "GET",
    path: "/subscriptions/:subscription/providers/Microsoft.BatchAI/locations/:location/usages",
    action: "locations/usages/read",
    answer: list,
  },
];

export function clusterCount({ store }: Pick<AuthorizedRequest, "store">): number {
  return store
    .view()
    .resources.all()
    .reduce((count, { pool }) => count + (pool === undefined ? 0 : 1), 0);
}

/** The CPUs that the mesh has, and those that it would have with all machines that its pools may get. */
function list(asked: AuthorizedRequest): Reply {
  const { nodes, cloud } = asked.store.view();
  const made = new Set<string>(cloud.machines.keys());
  const cpusOf = (spot: boolean): readonly [number, number] => {
    let [current, limit] = [0, 0];
    for (const { id, facts } of nodes.values())
      if (facts !== null && facts.spot === spot) {
        current += facts.inventory.cpus;
        if (!made.has(id)) limit += facts.inventory.cpus;
      }
    for (const plan of cloud.plans.values())
      limit += (spot ? plan.spot : plan.dedicated).most * (plan.seen ?? plan.machine).cpus;
    return [current, Math.max(current, limit)];
  };
  const usage = (name: string, [currentValue, limit]: readonly [number, number]): object => ({
    unit: "Count",
    currentValue,
    limit,
    name: { value: name, localizedValue: name },
  });
  return found({
    value: [
      usage("Clusters", [clusterCount(asked), CLUSTERS_MAX]),
      usage("Total Cluster Dedicated Regional vCPUs", cpusOf(false)),
      usage("Total Cluster LowPriority Regional vCPUs", cpusOf(true)),
    ],
  });
}
