import { span } from "./span.ts";

/** The time limit of a job of the API, such as `45m`; empty if it has none. */
export function describeTimeLimit({ specJson }: { readonly specJson: string }): string {
  const { maxRunSeconds } = JSON.parse(specJson || "{}") as { readonly maxRunSeconds?: number };
  return maxRunSeconds === undefined ? "" : span(maxRunSeconds * 1_000);
}
