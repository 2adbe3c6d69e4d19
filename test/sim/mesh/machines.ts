import { Random } from "../random.ts";
import { simulatorOf } from "../simulator.ts";
import { faultsOf, scenarioOf, type Scenario } from "./scenario.ts";
import { ZONES } from "./shortage.ts";
import { simulate } from "./simulation.ts";
import { DEFECTS } from "./cloud.ts";

/** The mesh simulator, with all jobs in a pool whose provider lies, lags and fails, and takes machines away. */
export const simulator = simulatorOf({
  script: "sim:machines",
  scenarioOf: (seed) =>
    seed % 10 === 0
      ? evictionOf(seed)
      : seed % 50 === 1
        ? defectOf(seed)
        : seed % 50 === 2
          ? shortageOf(seed)
          : troubleOf(seed),
  simulate,
  marks: [
    "deletion forgotten",
    "gang saved on notice",
    "leader change",
    "list failed",
    "machine evicted",
    "machine made, and failure reported",
    "machine made after its leader had gone",
    "machine refused",
    "part of a gang given back",
    "results moved",
    ...DEFECTS.map((defect) => `pool stopped: a machine ${defect}`),
  ],
});

/** The faults strike the three voters, which run no job. */
function troubleOf(seed: number): Scenario {
  const random = new Random(`machines ${seed}`);
  const usual = scenarioOf(seed);
  const chaosMs = random.between(30_000, 60_000);
  // The time that machines get to join, and the time in which lists may miss them, go by the wall clock.
  const faults = faultsOf(random, 3, chaosMs).filter(({ kind }) => kind !== "wall jump");
  const jobs = usual.jobs.slice(0, 4).map((job) => ({ ...job, nodes: Math.min(job.nodes, 3), ranks: null }));
  const cloud = {
    failures: random.pick([0, 0.2, 0.5]),
    callMs: random.pick([100, 3_000]),
    evictions: Array.from({ length: random.below(3) }, () => random.between(5_000, chaosMs)),
    isCalm: false,
  };
  return { ...usual, nodes: 3, voters: 3, chaosMs, faults, jobs, cloud };
}

/** Nothing goes wrong but one eviction, under a gang of four nodes that takes 25 s to save. */
function evictionOf(seed: number): Scenario {
  const random = new Random(`eviction ${seed}`);
  const usual = troubleOf(seed);
  const gang = {
    atMs: 0,
    priority: "normal",
    nodes: 4,
    gpus: null,
    gpuThousandths: null,
    ranks: 4,
    runsMs: 60_000,
    failures: 0,
    ignoresTerm: false,
    savesForMs: 25_000,
    killAfterMs: null,
    maxRetries: 0,
    onNodeLost: null,
    cancelAfterMs: null,
    array: null,
    isFollower: false,
  } as const;
  const cloud = { failures: 0, callMs: 100, evictions: [random.between(22_000, 28_000)], isCalm: true };
  const disk = { ...usual.disk, slowFsync: 0, fsyncErrors: 0 };
  const kernel = { ...usual.kernel, lateShare: 0 };
  return { ...usual, chaosMs: 30_000, faults: [], jobs: [gang], disk, kernel, cloud };
}

/** All machines have one defect, while a gang waits for GPUs and the faults strike the voters. */
function defectOf(seed: number): Scenario {
  const nodes = 1 + new Random(`defect ${seed}`).below(4);
  const jobs = evictionOf(seed).jobs.map((gang) => ({
    ...gang,
    nodes,
    ranks: nodes,
    gpus: 1,
    runsMs: 1_000,
  }));
  const defect = DEFECTS[seed % DEFECTS.length] ?? DEFECTS[0];
  return {
    ...troubleOf(seed),
    jobs,
    cloud: { failures: 0, callMs: 100, evictions: [], isCalm: false, defect },
  };
}

/** For 30 to 60 minutes, no zone has enough machines for a gang. */
function shortageOf(seed: number): Scenario {
  const random = new Random(`shortage ${seed}`);
  const calm = evictionOf(seed);
  const nodes = 2 + random.below(3);
  const stock = Array.from({ length: 3 + random.below(4) }, () => ZONES.map(() => random.below(nodes)));
  const shortage = { stock, relief: random.below(ZONES.length) };
  return {
    ...calm,
    jobs: calm.jobs.map((gang) => ({ ...gang, nodes, ranks: nodes, runsMs: 1_000 })),
    cloud: { failures: 0, callMs: 3_000, evictions: [], isCalm: false, shortage },
  };
}
