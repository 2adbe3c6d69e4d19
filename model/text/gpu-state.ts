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
