const NAMED_MAX = 20;

/** Refuses a node that is none of the nodes of a running job. */
export function describeWrongNode(job: number | string, node: string, nodes: readonly string[]): string {
  const named = nodes.slice(0, NAMED_MAX).join(", ") + (nodes.length > NAMED_MAX ? ", ..." : "");
  return `job ${job} is not running on node ${node}: choose one of ${named}`;
}
