/** A GPU's state in one word: unknown, unhealthy, foreign, quarantined or healthy. */
export function describeGpuState({
  unknown,
  healthy,
  withheld,
}: {
  readonly unknown?: boolean;
  readonly healthy: boolean;
  readonly withheld: string;
}): string {
  if (unknown === true) return "unknown";
  return healthy ? withheld || "healthy" : "unhealthy";
}

/** The state of a node's network interface or RDMA port: up, down, or unknown on a lost node. */
export function describeLinkState(
  node: { readonly state: string },
  { up }: { readonly up: boolean },
): string {
  if (node.state === "lost") return "unknown";
  return up ? "up" : "down";
}
