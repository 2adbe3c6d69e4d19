import type { Choice } from "../../../model/pool/choice.ts";
import { PROBLEM_KINDS } from "../../../model/pool/pool-plan.ts";
import { Random } from "../random.ts";
import { simulatorOf } from "../simulator.ts";
import { CALLS, type Outage } from "./outages.ts";
import { faultsOf, PLAIN_JOB, scenarioOf, type PlannedJob, type Scenario } from "./scenario.ts";
import { ZONES } from "./shortage.ts";
import { simulate } from "./simulation.ts";
import { DEFECTS } from "./cloud.ts";

/** Faults for gangs of two nodes, in a pool with a choice for each zone. */
interface Plot {
  readonly outages: readonly Outage[];
  readonly gangs?: readonly Pick<PlannedJob, "atMs" | "heldMs">[];
  readonly reserved?: string | undefined;
  readonly most?: number;
  readonly idleSeconds?: number;
  readonly chaosMs?: number;
}

const PLOT_MS = 120_000;
const THROUGHOUT = { zone: "a", kind: "passing", fromMs: 0, toMs: PLOT_MS, hangsMs: 0 } as const;

/** Costly situations that chance seldom makes. Each fifty seeds begin with them. */
const PLOTS: readonly Plot[] = [
  { outages: [{ ...THROUGHOUT, call: "delete" }] },
  {
    outages: [{ ...THROUGHOUT, call: "list", zone: "b", fromMs: 20_000 }],
    gangs: [{ atMs: 0, heldMs: PLOT_MS }],
  },
  { outages: [{ ...THROUGHOUT, call: "list", zone: "b", fromMs: 20_000 }], reserved: "b" },
  { outages: [{ ...THROUGHOUT, call: "boot" }] },
  { outages: [{ ...THROUGHOUT, call: "grow" }], idleSeconds: 45 },
  { outages: [{ ...THROUGHOUT, call: "create", toMs: 20_000 }], gangs: [{ atMs: 0 }, { atMs: 100_000 }] },
];

/** The mesh simulator, with all jobs in a pool whose provider lies, lags and fails, and takes machines away. */
export const simulator = simulatorOf({
  script: "sim:machines",
  scenarioOf(seed) {
    if (seed % 10 === 0) return evictionOf(seed);
    // These two take longest, so a hunt for a planted bug meets them late.
    if (seed % 50 === 43) return shortageOf(seed);
    if (seed % 50 === 49) return defectOf(seed);
    const plot = PLOTS[(seed - 1) % 50];
    if (plot !== undefined) return outagesOf(seed, plot);
    return seed % 3 === 0 ? outagesOf(seed, plotOf(seed)) : troubleOf(seed);
  },
  simulate,
  marks: [
    "checkpoint moved",
    "deletion forgotten",
    "gang saved on notice",
    "held job released",
    "leader change",
    "list failed",
    "machine evicted",
    "machine made, and failure reported",
    "machine made after its leader had gone",
    "machine refused",
    "part of a gang given back",
    "reservation used",
    "results moved",
    "stay explained",
    ...CALLS.map((call) => `${call} failed in a zone`),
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
  const gang = { ...PLAIN_JOB, nodes: 4, gpus: null, ranks: 4, savesForMs: 25_000 };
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

/** Any call fails, in any zone, with any kind of error, for any time. */
function plotOf(seed: number): Plot {
  const random = new Random(`plot ${seed}`);
  const chaosMs = random.chance(0.05) ? 900_000 : PLOT_MS;
  const reserved = random.chance(0.25) ? random.pick(ZONES) : undefined;
  const outages = Array.from({ length: 1 + random.below(3) }, (): readonly Outage[] => {
    const call = random.pick(CALLS);
    const kind = random.pick(PROBLEM_KINDS);
    // Most outages begin in time to meet a machine, in the zone that is tried first.
    const inTimeMs = call === "list" ? 20_000 : 0;
    const fromMs = random.chance(0.7) ? inTimeMs : random.between(0, chaosMs / 2);
    const toMs = random.chance(0.7) ? chaosMs : random.between(fromMs, chaosMs);
    const likely = random.chance(0.5) ? (reserved ?? ZONES[0]) : random.pick(ZONES);
    const zones = random.chance(0.1) ? ZONES : [likely];
    const hangsMs = random.chance(0.2) ? random.between(0, 60_000) : 0;
    return zones.map((zone) => ({ call, zone, kind, fromMs, toMs, hangsMs }));
  }).flat();
  const arrivals = random.pick([[0], [0, random.between(0, chaosMs)]]);
  const gangs = arrivals.map((atMs) =>
    random.pick([{ atMs }, { atMs, heldMs: random.between(0, chaosMs - atMs) }]),
  );
  return { outages, gangs, reserved, chaosMs, most: random.pick([2, 4]), idleSeconds: random.pick([10, 45]) };
}

/** The bill is checked between the faults of the voters, so a drawn plot has few, and one of `PLOTS` none. */
function outagesOf(seed: number, plot: Plot): Scenario {
  const { outages, reserved, gangs = [{ atMs: 0 }], most = 2, idleSeconds = 10, chaosMs = PLOT_MS } = plot;
  const random = new Random(`outages ${seed}`);
  const calm = evictionOf(seed);
  const pair = { nodes: 2, ranks: 2, runsMs: 5_000, savesForMs: 0 };
  const jobs = calm.jobs.flatMap((job) => gangs.map((gang) => ({ ...job, ...pair, ...gang })));
  const plan = {
    choices: choicesOf(reserved),
    dedicated: { least: 0, most },
    spot: { least: 0, most: reserved === undefined ? 0 : 2 },
    idleSeconds,
  };
  const faults = faultsOf(random, 3, chaosMs).filter(({ kind }) => kind !== "wall jump");
  return {
    ...calm,
    chaosMs,
    jobs,
    faults: random.shuffled(faults).slice(0, PLOTS.includes(plot) ? 0 : random.below(6)),
    cloud: {
      failures: 0,
      callMs: 100,
      evictions: [],
      isCalm: false,
      outages,
      plan,
      ...(reserved && { reserved }),
    },
  };
}

function choicesOf(reserved?: string): readonly Choice[] {
  return ZONES.map((zone) => ({
    name: zone,
    machine: {},
    options: { zone, ...(zone === reserved && { reservation: "r" }) },
  }));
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
    cloud: {
      failures: 0,
      callMs: 3_000,
      evictions: [],
      isCalm: false,
      shortage,
      plan: { choices: choicesOf(), idleSeconds: 300 },
    },
  };
}
