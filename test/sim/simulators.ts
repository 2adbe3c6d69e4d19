import type { Simulator } from "./simulator.ts";

/** Loaded on demand, because a simulator may replace globals of Node. */
const SIMULATORS = {
  replicas: () => import("./replicas.ts"),
  mesh: () => import("./mesh/mesh.ts"),
  machines: () => import("./mesh/machines.ts"),
  fencing: () => import("./fencing/fencing.ts"),
  waiting: () => import("./waiting/waiting.ts"),
} as const;

/** The simulator with this name on the command line. Throws if there is none. */
export async function simulatorNamed(name: string | undefined): Promise<Simulator> {
  const [, load] = Object.entries(SIMULATORS).find(([known]) => known === name) ?? [];
  if (load === undefined) throw new Error(`there is no simulator ${String(name)}`);
  return (await load()).simulator;
}
