import type { StateView } from "../state-view.ts";

/** The pools that have nodes, settings or a plan, sorted. */
export function listPoolNames({ mesh, nodes, cloud }: Pick<StateView, "mesh" | "nodes" | "cloud">): string[] {
  const ofNodes = [...nodes.values()].flatMap(({ facts }) => facts?.pool ?? []);
  return [...new Set([...ofNodes, ...Object.keys(mesh?.pools ?? {}), ...cloud.plans.keys()])].toSorted();
}
