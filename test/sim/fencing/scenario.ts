import { Random } from "../random.ts";
import type { Fault } from "./faults.ts";
import { FAULT_MS_MAX } from "./faults.ts";
import { plotOf } from "./plots.ts";
import { DRIFT, NODE_TIMEOUT_MS_MAX } from "./times.ts";

const PLOTS = 3;
const PLOT_INTERVAL_MS = FAULT_MS_MAX + 6_000;
const FIRST_PLOT_MS = 4_000;
export const FAULTS_END_MS = FIRST_PLOT_MS + PLOTS * PLOT_INTERVAL_MS;

/** What one seed simulates. */
export interface Scenario {
  readonly seed: number;
  /** The speed of each machine's clocks. */
  readonly rates: readonly number[];
  /** This many daemons vote, beginning with the first. */
  readonly voters: number;
  /** This many daemons are the first witnesses. The others join later. */
  readonly initialNodes: number;
  /** The number of nodes of each job. */
  readonly jobs: readonly number[];
  readonly delayMs: number;
  /** How long a leader waits for a lost node. */
  readonly nodeTimeoutMs: number;
  readonly faults: readonly Fault[];
}

export function scenarioOf(seed: number): Scenario {
  const random = new Random(`fencing ${seed}`);
  const size = random.pick([2, 3, 4, 5, 5, 6, 7]);
  const initialNodes = Math.max(2, size - random.below(2));
  return {
    seed,
    rates: Array.from({ length: size }, () => random.pick([1, DRIFT])),
    voters: random.pick([1, 3, 5].filter((count) => count <= initialNodes)),
    initialNodes,
    jobs: jobsOf(random, size),
    delayMs: random.pick([1, 20, 150]),
    faults: Array.from({ length: PLOTS }, (_, nth) =>
      plotOf(random, size, FIRST_PLOT_MS + nth * PLOT_INTERVAL_MS),
    ).flat(),
    nodeTimeoutMs: random.pick([0, 0, 2_000, NODE_TIMEOUT_MS_MAX]),
  };
}

/** The jobs may leave a node free on which a lost attempt can start again. */
function jobsOf(random: Random, nodes: number): readonly number[] {
  const jobs: number[] = [];
  for (let left = nodes - random.below(2); left > 0; left -= jobs.at(-1) ?? 1)
    jobs.push(random.chance(0.7) ? 1 : 1 + random.below(Math.min(3, left)));
  return jobs;
}
