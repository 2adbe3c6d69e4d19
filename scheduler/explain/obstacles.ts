import type { JobRecord } from "../../model/job/job.ts";
import type { Filter } from "../placement/filter.ts";
import { describeUse, shape } from "../placement/filters/shape.ts";
import type { NodeGroup } from "../../state/indexes/node-index.ts";
import type { FreeCapacity } from "../../state/planning/free-capacity.ts";
import type { StateView } from "../../state/state-view.ts";

const CAUSES_MAX = 4;
const NODES_NAMED_MAX = 3;
/** Only so many nodes of a cause are looked at, so that a large pool costs no more than a small one. */
const SAMPLE_MAX = 20;

interface Obstacle {
  readonly filter: Filter;
  /** The first of the `count` nodes that have it. */
  readonly sample: FreeCapacity[];
  count: number;
}

/** Says why the job cannot run on these groups of nodes. Each cause appears once, after the nodes that have it. */
export function describeObstacles(
  view: StateView,
  job: JobRecord,
  groups: readonly { readonly group: NodeGroup; readonly objection: Filter | null }[],
): string {
  const obstacles = new Map<string, Obstacle>();
  for (const { group, objection: filter } of groups) {
    if (filter === null) continue;
    const nodes = Iterator.from(group.nodes());
    for (const alike of filter.isPerNode ? nodes.map((node) => [node]) : [nodes.take(SAMPLE_MAX).toArray()]) {
      const [first] = alike;
      if (first === undefined) continue;
      const cause = filter.cause?.(first, job) ?? filter.explain(first, job, view);
      const obstacle = obstacles.get(cause) ?? { filter, sample: [], count: 0 };
      obstacle.sample.push(...alike.slice(0, SAMPLE_MAX - obstacle.sample.length));
      obstacle.count += filter.isPerNode ? 1 : group.size;
      obstacles.set(cause, obstacle);
    }
  }
  const all = [...obstacles];
  const clauses = all
    .slice(0, CAUSES_MAX)
    .map(([cause, obstacle]) => `${nameNodes(obstacle)}: ${describeObstacle(view, job, cause, obstacle)}`);
  const more = all.slice(CAUSES_MAX).reduce((sum, [, { count }]) => sum + count, 0);
  return [...clauses, ...(more > 0 ? [`and ${more} more`] : [])].join("; ");
}

function nameNodes({ sample, count }: Obstacle): string {
  const names = sample.slice(0, NODES_NAMED_MAX).map(({ record }) => record.id);
  return `${names.join(", ")}${count > names.length ? ` and ${count - names.length} more` : ""}`;
}

/** With all details, if these are the same on each node. */
function describeObstacle(
  view: StateView,
  job: JobRecord,
  cause: string,
  { filter, sample, count }: Obstacle,
): string {
  const isAll = sample.length === count;
  const [reason, ...others] = isAll ? new Set(sample.map((node) => filter.explain(node, job, view))) : [];
  if (reason !== undefined && others.length === 0) return reason;
  const use = filter === shape ? describeUse(sample, job.spec, isAll, view) : "";
  return use === "" ? cause : `${cause}, ${use}`;
}
