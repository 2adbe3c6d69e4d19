/** A component's state, with the readiness of a running server in place of `running`. */
export function describeComponentState({
  state,
  isServer,
  readyAtMs,
}: {
  readonly state: string;
  readonly isServer: boolean;
  readonly readyAtMs: number;
}): string {
  if (!isServer || state !== "running") return state;
  return readyAtMs > 0 ? "ready" : "not ready";
}
