import type { NodeLossRule, Priority } from "../../../model/job/job.ts";
import { Random } from "../random.ts";
import type { CloudRates } from "./cloud.ts";
import type { FileDiskRates } from "./file-disk.ts";
import type { KernelRates } from "./kernel.ts";
import type { Program } from "./programs.ts";

/** A node's number, or 0 for the node that leads when the fault strikes. */
type Target = number;
type Ways = "both" | "in" | "out";

/** A fault at `atMs`. Most of them end after `ms`. */
export type Fault = { readonly atMs: number } & (
  | { readonly kind: "kill"; readonly target: Target; readonly ms: number }
  | {
      readonly kind: "power";
      readonly target: Target;
      /** Somebody sees that the machine is off, and reports it to the mesh. */
      readonly isConfirmed: boolean;
      readonly ms: number;
    }
  /** The daemon is stopped. Its machine and the ranks on it continue. */
  | { readonly kind: "pause"; readonly target: Target; readonly ms: number }
  | { readonly kind: "isolate"; readonly target: Target; readonly ways: Ways; readonly ms: number }
  /** Only the link between the node and the leader is cut. All others reach both. */
  | { readonly kind: "cut off leader"; readonly target: Target; readonly ways: Ways; readonly ms: number }
  | { readonly kind: "split"; readonly group: readonly number[]; readonly ms: number }
  | { readonly kind: "lag"; readonly target: Target; readonly byMs: number; readonly ms: number }
  /** Messages to and from the node are late for a while, then all are lost. */
  | {
      readonly kind: "fade";
      readonly target: Target;
      readonly byMs: number;
      readonly fadingMs: number;
      readonly ms: number;
    }
  /**
   * A daemon with work, the target if possible, is stopped while answers to it are in transit. It is cut off before it
   * continues and finds them.
   */
  | {
      readonly kind: "doze";
      readonly target: Target;
      readonly byMs: number;
      readonly stoppedMs: number;
      readonly ms: number;
    }
  /**
   * A worker cannot reach the leader, and reaches just as many witnesses as it needs. Now and then these change. One of
   * them may restart when the leader asks about the worker.
   */
  | { readonly kind: "shift"; readonly target: Target; readonly restarts: boolean; readonly ms: number }
  /** A worker reaches only the leader. The leader reaches no other node, and runs only for a moment now and then. */
  | { readonly kind: "stutter"; readonly target: Target; readonly ms: number }
  /** Somebody needs the node for something else: at once, after a while, or when its jobs have ended (null). */
  | {
      readonly kind: "drain";
      readonly target: Target;
      readonly deadlineMs: number | null;
      readonly ms: number;
    }
  | { readonly kind: "reset"; readonly target: Target }
  | { readonly kind: "wall jump"; readonly target: Target; readonly byMs: number }
  | { readonly kind: "hand over" }
  /** Strikes the next elected leader, a little after the election. */
  | {
      readonly kind: "ambush";
      readonly how: "kill" | "isolate" | "pause";
      readonly delayMs: number;
      readonly ms: number;
    }
);

type FaultKind = Fault["kind"];

/** One job that a user submits, and what its ranks do. */
export interface PlannedJob {
  readonly atMs: number;
  readonly priority: Priority;
  readonly nodes: number;
  /** GPUs on each node; null for whole nodes. */
  readonly gpus: number | null;
  /** The thousandths of one GPU that the job gets, on one node; null for whole GPUs. */
  readonly gpuThousandths: number | null;
  /** Ranks on all nodes together; null for one command on the first node. */
  readonly ranks: number | null;
  readonly runsMs: number;
  /** The fraction of its ranks that fail. */
  readonly failures: number;
  readonly ignoresTerm: boolean;
  /** How long its ranks save their work after TERM; 0 if they have none to save. */
  readonly savesForMs: number;
  /** How long after the cancellation somebody wants the job killed at once; null for never. */
  readonly killAfterMs: number | null;
  readonly maxRetries: number;
  readonly onNodeLost: NodeLossRule | null;
  /** Absent for the default. */
  readonly nodeTimeout?: string;
  readonly cancelAfterMs: number | null;
  /** Once it runs, it saves a checkpoint, and is requeued and held for this time. */
  readonly heldMs?: number;
  /** Null for a single job. */
  readonly array: { readonly members: number; readonly atOnce: number | null } | null;
  /** The job begins after the end of the last acknowledged job. */
  readonly isFollower: boolean;
  /** Absent for alice. */
  readonly user?: string;
  /** Its submit is dated back by this much, because a long wait is slow to simulate. It stays behind earlier submits. */
  readonly waitedMs?: number;
  /** Absent for one that writes nothing. */
  readonly program?: Program;
  /** Its user cancels it when the first planned job has ended. */
  readonly endsWithFirstJob?: boolean;
}

/** A job with one GPU, to which nothing happens. */
export const PLAIN_JOB: PlannedJob = {
  atMs: 0,
  priority: "normal",
  nodes: 1,
  gpus: 1,
  gpuThousandths: null,
  ranks: null,
  runsMs: 60_000,
  failures: 0,
  ignoresTerm: false,
  savesForMs: 0,
  killAfterMs: null,
  maxRetries: 0,
  onNodeLost: null,
  cancelAfterMs: null,
  array: null,
  isFollower: false,
};

/**
 * Everything about a run that does not come from the product. It is plain data, so that some of the faults can be left
 * out.
 */
export interface Scenario {
  readonly seed: number;
  readonly nodes: number;
  readonly voters: number;
  readonly gpus: number;
  /** The mean time in ms that a message takes between two machines. */
  readonly delayMs: number;
  /** How far a machine's clock may differ from true time, as a fraction. */
  readonly clockDrift: number;
  readonly kernel: KernelRates;
  readonly disk: FileDiskRates;
  /** Whether members forward each other's calls to the leader. */
  readonly relays: boolean;
  /** The probability that a user does not get the answer. */
  readonly answerLoss: number;
  /** For how many virtual ms faults strike. */
  readonly chaosMs: number;
  readonly faults: readonly Fault[];
  readonly jobs: readonly PlannedJob[];
  /** If it is there, all jobs run in a pool whose machines the mesh makes. */
  readonly cloud?: CloudRates;
  /** If it is there, the pool has `preemption: fair`. */
  readonly minRunSeconds?: number;
}

const FAULT_KINDS: readonly FaultKind[] = [
  "kill",
  "kill",
  "power",
  "pause",
  "pause",
  "isolate",
  "isolate",
  "cut off leader",
  "split",
  "fade",
  "lag",
  "drain",
  "reset",
  "wall jump",
  "hand over",
  "ambush",
];

/**
 * Faults that make each other worse. Half of the seeds use one of these sets instead of a random choice of all kinds.
 */
const THEMES: readonly (readonly FaultKind[])[] = [
  ["pause", "isolate", "split"],
  ["fade", "fade", "isolate", "pause"],
  ["cut off leader", "hand over", "ambush"],
  ["kill", "power", "isolate"],
  ["split", "ambush", "pause"],
  ["lag", "reset", "kill", "hand over"],
  ["drain", "kill", "isolate", "pause"],
];

/** A node that is away for such a time loses its lease. */
const LEASE_LOST_MS = [8_000, 20_000] as const;

/** The longest job. A run waits for all its jobs. */
const RUN_MS_MAX = 40_000;
/** A leader needs about ten seconds to declare a node lost. */
const PLOT_MS = 18_000;
const REBOOT_MS_MIN = 2_000;

/** Nothing fails before the nodes have had time to register. */
const QUIET_MS = 1_500;

/** Draws a scenario by the swarm method: each seed has some kinds of faults, each at its own rate. */
export function scenarioOf(seed: number): Scenario {
  const random = new Random(`mesh ${seed}`);
  const isPlot = random.chance(0.3);
  const nodes = random.pick(isPlot ? [3, 4, 5, 6] : [2, 3, 3, 4, 5, 6]);
  const gpus = random.pick([2, 4]);
  const chaosMs = isPlot ? 55_000 : random.between(15_000, 40_000);
  const faults = isPlot ? plotsOf(random, nodes, chaosMs) : faultsOf(random, nodes, chaosMs);
  // A short job ends before anybody knows that its node is lost.
  const meanRunsMs = isPlot ? [RUN_MS_MAX] : [500, 4_000, 10_000];
  const ignoringTerm = random.pick([0, 0.3, 1]);
  const jobs = Array.from({ length: 3 + random.below(10) }, (_, nth) => {
    const job = jobOf(random, { nodes, gpus, chaosMs, meanRunsMs, ignoringTerm });
    const relations = relationsOf(random.fork(`job ${nth}`));
    const stopping = stoppingOf(random.fork(`stopping ${nth}`));
    // The jobs of an array run one after another if only one fits.
    const runsMs = job.runsMs / (relations.array?.members ?? 1);
    const alone = relations.gpuThousandths === null ? {} : { nodes: 1, ranks: null };
    const timeout = random
      .fork(`timeout ${nth}`)
      .pick([{}, {}, { nodeTimeout: "0s" }, { nodeTimeout: "3s" }]);
    return { ...job, ...relations, ...stopping, ...alone, ...timeout, runsMs };
  });
  return {
    seed,
    nodes,
    voters: nodes < 3 ? 1 : 3,
    gpus,
    delayMs: random.pick([0.3, 2, 10, 40]),
    clockDrift: random.pick([0, 0.01, 0.01]),
    kernel: { forkMs: random.pick([1, 10, 100]), lateShare: random.pick([0, 0.1, 0.5, 1]) },
    disk: {
      fsyncMs: random.pick([0.2, 2, 20]),
      slowFsync: random.pick([0, 0.02]),
      fsyncErrors: random.pick([0, 0, 0.02]),
    },
    relays: random.chance(isPlot ? 0.3 : 0.8),
    answerLoss: random.pick([0, 0.2]),
    chaosMs,
    faults,
    jobs: jobs.toSorted((a, b) => a.atMs - b.atMs),
  };
}

function relationsOf(random: Random): Pick<PlannedJob, "array" | "isFollower" | "gpuThousandths"> {
  const atOnce = random.pick([null, 1, 2]);
  const array = random.chance(0.15) ? { members: 2 + random.below(3), atOnce } : null;
  const isFollower = random.chance(0.15);
  return { array, isFollower, gpuThousandths: random.pick([null, null, 300, 500, 700]) };
}

export function faultsOf(random: Random, nodes: number, chaosMs: number): readonly Fault[] {
  const kinds = random.chance(0.5) ? random.pick(THEMES) : FAULT_KINDS.filter(() => random.chance(0.4));
  const meanGapMs = random.pick([1_500, 4_000, 8_000]);
  const meanMs = random.pick([500, 4_000, 9_000]);
  const faults: Fault[] = [];
  let atMs = QUIET_MS + random.around(meanGapMs / 2);
  while (kinds.length > 0 && atMs < chaosMs) {
    const ms = Math.round(random.chance(0.4) ? random.between(...LEASE_LOST_MS) : random.around(meanMs));
    faults.push(faultOf(random, random.pick(kinds), Math.round(atMs), ms, nodes));
    atMs += random.around(meanGapMs);
  }
  return faults;
}

/** The only faults of the run, because a plot succeeds only if all of its steps do. */
function plotsOf(random: Random, nodes: number, chaosMs: number): readonly Fault[] {
  const kind = random.pick(["doze", "shift", "shift", "stutter"] as const);
  // The witnesses change when machines that were off join, some of them during a plot.
  const late = random.chance(0.5) ? Array.from({ length: nodes - 3 }, (_, at) => at + 4) : [];
  const faults = late.map((target): Fault => {
    return {
      atMs: 1,
      kind: "power",
      target,
      isConfirmed: false,
      ms: Math.round(random.between(10_000, 16_000)),
    };
  });
  for (let atMs = random.between(8_000, 12_000); atMs + PLOT_MS < chaosMs; atMs += PLOT_MS + 2_000)
    faults.push(faultOf(random, kind, Math.round(atMs), 0, nodes));
  return faults;
}

type Stopping = Pick<PlannedJob, "savesForMs" | "killAfterMs">;

function stoppingOf(random: Random): Stopping {
  return {
    savesForMs: random.pick([0, 0, 3_000, 20_000]),
    killAfterMs: random.chance(0.5) ? Math.round(random.around(2_000)) : null,
  };
}

function jobOf(
  random: Random,
  of: Pick<Scenario, "nodes" | "gpus" | "chaosMs"> & {
    readonly meanRunsMs: readonly number[];
    /** The fraction of jobs that TERM does not end. */
    readonly ignoringTerm: number;
  },
): Omit<PlannedJob, "array" | "isFollower" | "gpuThousandths" | keyof Stopping> {
  const { nodes, gpus, chaosMs, meanRunsMs, ignoringTerm } = of;
  const wanted = 1 + random.below(random.chance(0.5) ? nodes : 2);
  const nodeCount = Math.min(nodes, wanted);
  return {
    atMs: Math.round(random.next() * chaosMs),
    priority: random.pick(["high", "normal", "normal", "low"]),
    nodes: nodeCount,
    gpus: random.chance(0.3) ? null : 1 + random.below(gpus),
    ranks: random.chance(0.3) ? null : nodeCount * (1 + random.below(2)),
    runsMs: Math.round(Math.min(RUN_MS_MAX, random.around(random.pick(meanRunsMs)))),
    failures: random.pick([0, 0, 0, 0.3]),
    ignoresTerm: random.chance(ignoringTerm),
    maxRetries: random.below(3),
    onNodeLost: random.pick([null, "restart", "restart", "fail", "wait"]),
    cancelAfterMs: random.chance(0.2) ? Math.round(random.around(4_000)) : null,
  };
}

function faultOf(random: Random, kind: FaultKind, atMs: number, ms: number, nodes: number): Fault {
  const target = random.chance(0.4) ? 0 : 1 + random.below(nodes);
  const ways = random.pick(["both", "both", "in", "out"] as const);
  switch (kind) {
    case "power":
      return { atMs, kind, target, isConfirmed: random.chance(0.5), ms: Math.max(REBOOT_MS_MIN, ms) };
    case "kill":
    case "pause":
      return { atMs, kind, target, ms };
    case "isolate":
    case "cut off leader":
      return { atMs, kind, target, ways, ms };
    case "split": {
      const all = Array.from({ length: nodes }, (_, at) => at + 1);
      return { atMs, kind, group: all.filter(() => random.chance(0.5)), ms };
    }
    case "lag":
      return { atMs, kind, target, byMs: Math.round(random.around(1_000)), ms };
    case "fade":
      return { atMs, kind, target, byMs: Math.round(random.between(200, 1_500)), fadingMs: 4_000, ms };
    case "doze": {
      const byMs = Math.round(random.between(250, 450));
      // If the lease ended before the daemon continues, the answers that it finds would not prolong it.
      const stoppedMs = Math.round(random.between(2_000, 3_500));
      return { atMs, kind, target, byMs, stoppedMs, ms: 10_000 };
    }
    case "shift":
      return { atMs, kind, target, restarts: random.chance(0.5), ms: PLOT_MS };
    case "stutter":
      return { atMs, kind, target, ms: PLOT_MS };
    case "drain":
      return { atMs, kind, target, deadlineMs: random.pick([null, 0, 3_000]), ms };
    case "reset":
      return { atMs, kind, target };
    case "wall jump":
      return { atMs, kind, target, byMs: random.pick([-3_600_000, -5_000, 5_000, 3_600_000]) };
    case "hand over":
      return { atMs, kind };
    case "ambush":
      return {
        atMs,
        kind,
        how: random.pick(["kill", "isolate", "pause"]),
        delayMs: Math.round(random.around(random.pick([5, 500, 3_000]))),
        ms,
      };
  }
}
