import type { Priority } from "../../../model/job/job.ts";
import { Random } from "../random.ts";

export const MINUTE_MS = 60_000;
export const HOUR_MS = 60 * MINUTE_MS;
export const RUN_MS = 24 * HOUR_MS;
export const GPUS_PER_NODE = 8;
/** So sizes read as per cent of a disk. */
export const DISK_BYTES = 100;
export const USERS = ["ada", "bob", "carol"];

/** `outage`: its registry is down for an hour. `down`: for good. `broken`: its setup fails. */
export type Preparation = "quick" | "slow" | "endless" | "outage" | "down" | "broken";

export interface Submit {
  readonly kind: "submit";
  readonly user: string;
  readonly nodeCount: number;
  readonly gpus: number;
  readonly priority: Priority;
  readonly isResumable: boolean;
  readonly limitMinutes: number | null;
  /** Null for a job that never ends by itself. */
  readonly runMinutes: number | null;
  readonly copyBytes: number;
  readonly preparation: Preparation;
  /** More than one make an array. */
  readonly tasks: number;
  /** The other components of the job. */
  readonly sidecars?: readonly Sidecar[];
}

export interface Sidecar extends Pick<
  Submit,
  "nodeCount" | "gpus" | "copyBytes" | "preparation" | "runMinutes"
> {
  /** When a server gets ready; Infinity for never, and null for a component that is no server. */
  readonly readyMinutes: number | null;
}

/** `node` counts round the pool's nodes of that moment. */
export type Operation = { readonly node: number; readonly forMinutes: number } & (
  | { readonly kind: "drain"; readonly deadlineMinutes: number | null }
  | { readonly kind: "reserve"; readonly user: string; readonly inMinutes: number }
  | { readonly kind: "fill"; readonly bytes: number }
);

export interface Scenario {
  readonly seed: number;
  /** The bytes of other files on each node that the pool owns. */
  readonly ownDisks: readonly number[];
  /** Null for a pool that rents nothing. */
  readonly rented: { readonly least: number; readonly most: number; readonly usedBytes: number } | null;
  /** Null for a pool without `preemption: fair`. */
  readonly minRunSeconds: number | null;
  /** The quota of one user; absent for none. */
  readonly quota?: { readonly user: string; readonly gpus: number; readonly jobs: number | null };
  /** Submits are among them, so that a failed run is reduced to the jobs that it needs. */
  readonly faults: readonly ((Submit | Operation) & { readonly atMinute: number })[];
}

export function drawScenario(seed: number): Scenario {
  const random = new Random(`waiting ${seed}`);
  const size = 2 + random.below(3);
  const ownNodes = random.pick([0, 1, size, size]);
  const most = size - ownNodes;
  const rented = { least: random.pick([0, 0, 1]), most, usedBytes: random.pick([0, 0, 0, 50, 80]) };
  const gang: Submit = {
    ...drawSubmit(random, size),
    nodeCount: random.pick([size, size, size - 1]),
    gpus: GPUS_PER_NODE,
    ...({ isResumable: true, limitMinutes: null, runMinutes: null, copyBytes: 2, tasks: 1 } as const),
    preparation: "quick",
  };
  const drawShortJob = (): Submit => ({
    ...drawSubmit(random, 1),
    nodeCount: 1,
    gpus: 1,
    priority: "normal",
    limitMinutes: random.pick([1, 30, 60]),
  });
  const drawMinute = (): number => random.below(random.pick([2, 6, 12]) * 60);
  const faults = [
    ...(random.chance(0.7) ? [{ ...gang, atMinute: 0 }] : []),
    ...Array.from({ length: random.below(9) }, () => ({
      ...drawSubmit(random, size),
      atMinute: drawMinute(),
    })),
    ...Array.from({ length: random.below(3) }, () => ({ ...drawShortJob(), atMinute: drawMinute() })),
    ...Array.from({ length: random.below(4) }, () => ({ ...drawOperation(random), atMinute: drawMinute() })),
  ];
  const scenario = {
    seed,
    ownDisks: Array.from({ length: ownNodes }, () => random.pick([0, 0, 50, 80])),
    rented: most === 0 ? null : rented,
    minRunSeconds: random.pick([null, 0, 300, 1_800, 1_800]),
    faults: faults.toSorted((a, b) => a.atMinute - b.atMinute),
  };
  return seed % 2 === 0 ? scenario : withComponents(scenario, size);
}

/** Adds jobs with components, and maybe a quota. */
function withComponents(scenario: Scenario, poolSize: number): Scenario {
  const random = new Random(`components ${scenario.seed}`);
  const added = Array.from({ length: 1 + random.below(4) }, () => {
    const submit = {
      ...drawSubmit(random, 2),
      ...(random.chance(0.5) && ({ preparation: "quick", copyBytes: 2 } as const)),
      tasks: 1,
      atMinute: random.below(random.pick([1, 4, 12]) * 60),
    };
    const sidecars = Array.from({ length: 1 + random.below(3) }, () => drawSidecar(random));
    const fitting = sidecars.filter((_, last) =>
      fitsOn(Array<number>(poolSize).fill(GPUS_PER_NODE), [submit, ...sidecars.slice(0, last + 1)]),
    );
    return {
      ...submit,
      sidecars: fitting.length > 0 ? fitting : [{ ...drawSidecar(random), nodeCount: 1, gpus: 0 }],
    };
  });
  // Small jobs that fill the pool, and may be preempted or go ahead one by one.
  const crowd = {
    ...drawSubmit(random, 1),
    ...({
      nodeCount: 1,
      priority: "normal",
      limitMinutes: null,
      copyBytes: 0,
      preparation: "quick",
    } as const),
    gpus: random.pick([2, 4]),
    runMinutes: random.pick([null, 45]),
    tasks: 24,
    atMinute: 0,
  };
  const others = random.chance(0.4)
    ? [crowd, ...scenario.faults.filter(({ atMinute }) => atMinute > 0)]
    : scenario.faults;
  const quota = { user: random.pick(USERS), gpus: random.pick([8, 12, 16]), jobs: random.pick([null, 1, 2]) };
  return {
    ...scenario,
    ...(random.chance(0.3) && { quota }),
    faults: [...others, ...added].toSorted((a, b) => a.atMinute - b.atMinute),
  };
}

function drawSidecar(random: Random): Sidecar {
  const readyMinutes = random.pick([null, 0.1, 0.1, 5, 5, 5, 5, Infinity]);
  return {
    nodeCount: random.pick([1, 1, 1, 2]),
    gpus: random.pick([0, 1, 2, 3, 4, 4, 8]),
    copyBytes: random.pick([0, 0, 0, 2, 2, 2, 30, 120]),
    preparation: random.chance(0.85) ? "quick" : random.pick(["slow", "outage", "down", "broken"] as const),
    readyMinutes,
    runMinutes:
      readyMinutes === null ? random.pick([0.5, 20, 180]) : random.pick([null, null, null, null, 10]),
  };
}

/** Whether the gangs fit together on nodes with so many free GPUs. It tries every way. */
export function fitsOn(
  freeGpus: readonly number[],
  gangs: readonly Pick<Submit, "nodeCount" | "gpus">[],
  from = 0,
): boolean {
  const [gang, ...others] = gangs;
  if (gang === undefined) return true;
  const { nodeCount, gpus } = gang;
  if (nodeCount === 0) return fitsOn(freeGpus, others);
  const rest = [{ nodeCount: nodeCount - 1, gpus }, ...others];
  return freeGpus.some(
    (free, node) => node >= from && free >= gpus && fitsOn(freeGpus.with(node, free - gpus), rest, node + 1),
  );
}

function drawSubmit(random: Random, poolSize: number): Submit {
  const limitMinutes = random.pick([null, null, null, 1, 5, 30, 60, 240]);
  const nodeCount = random.pick([1, 1, 1, 1, 2, poolSize]);
  const unusual = ["slow", "endless", "outage", "down", "broken"] as const;
  return {
    kind: "submit",
    user: random.pick(USERS),
    nodeCount,
    gpus: nodeCount > 1 ? random.pick([4, 8]) : random.pick([1, 1, 2, 4, 8]),
    priority: random.pick(["normal", "normal", "normal", "normal", "high", "low"] as const),
    isResumable: random.chance(0.5),
    limitMinutes,
    runMinutes: random.pick([null, 0.5, 20, 20, 180]),
    copyBytes: random.pick([0, 2, 2, 2, 30, 30, 60, 120]),
    preparation: random.chance(0.65) ? "quick" : random.pick(unusual),
    tasks: random.pick([1, 1, 1, 1, 6]),
  };
}

function drawOperation(random: Random): Operation {
  const common = { node: random.below(12), forMinutes: random.pick([20, 180, 2_000]) };
  return random.pick<Operation>([
    { kind: "drain", ...common, deadlineMinutes: random.pick([null, null, 15]) },
    { kind: "reserve", ...common, user: random.pick(USERS), inMinutes: random.pick([0, 20, 90]) },
    { kind: "fill", ...common, bytes: random.pick([20, 45]) },
  ]);
}
