import { Random } from "../random.ts";
import { PROGRAM_KINDS, RISKY_KINDS, type Program } from "./programs.ts";
import { faultsOf, PLAIN_JOB, scenarioOf, type PlannedJob, type Scenario } from "./scenario.ts";

/** One seed in so many has a pool with `preemption: fair`. */
export const FAIR_EVERY = 7;

const HOUR_MS = 3_600_000;
const NODES = 3;
const GPUS = 4;
/** The nodes have registered by then, and the pool has its switch. */
const BEGIN_MS = 4_000;
/** The first jobs run by then, and have saved. */
const LATER_MS = 12_000;
const CHAOS_MS = 35_000;
const USERS = ["alice", "bob", "carol"];
const DECLARATIONS = ["marks", "savesOnNotice"] as const;

type Plot = (random: Random) => readonly Partial<PlannedJob>[];

/** One user fills the pool with each risky program, undeclared and declared. Two others want their share. */
const hog: Plot = (random) => [
  ...random
    .shuffled([
      ...RISKY_KINDS.map((kind): Program => ({ kind, declares: "nothing" })),
      ...RISKY_KINDS.map((kind) => declared(random, kind)),
    ])
    .map((program) => ({ program, runsMs: 18_000 })),
  ...times(NODES * GPUS - 2 * RISKY_KINDS.length, () => ({ runsMs: 18_000 })),
  ...times(4, (nth) => ({
    atMs: LATER_MS + random.below(3_000),
    user: nth % 2 === 0 ? "bob" : "carol",
    runsMs: 8_000,
  })),
];

/** Every other job ends early, so half of each node is free. Then a job wants a whole node. */
const fragments: Plot = (random) => [
  ...times(2 * NODES, (nth) => {
    const runsMs = nth % 2 === 0 ? 30_000 : 3_500;
    return { atMs: BEGIN_MS + 500 * nth, gpus: GPUS / 2, runsMs, program: declared(random, "resumes") };
  }),
  { atMs: LATER_MS + 6_000, gpus: random.pick([GPUS, null]), runsMs: 5_000 },
];

/** A gang waits for one small job, and resumable jobs use its reservation meanwhile. */
const idleReservation: Plot = (random) => [
  { runsMs: 18_000 },
  { atMs: LATER_MS - 3_000, user: "bob", nodes: NODES, gpus: GPUS, runsMs: 3_000 },
  ...times(2, () => ({
    atMs: LATER_MS,
    user: "carol",
    gpus: 1 + random.below(GPUS),
    program: { kind: "resumes", declares: "savesOnNotice" },
  })),
];

/** Two users have gangs that each need the whole pool. Neither holds more than the other would. */
const equals: Plot = (random) =>
  times(2, (nth) => {
    const user = nth === 0 ? "alice" : "bob";
    return { user, nodes: NODES, gpus: GPUS, runsMs: 12_000, program: declared(random, "resumes") };
  });

/** The only job that can be preempted starts from scratch each time. Another user keeps coming until it has ended. */
const restarts: Plot = () => [
  { gpus: GPUS, runsMs: 20_000, program: { kind: "discards", declares: "marks" }, waitedMs: 100 * HOUR_MS },
  { atMs: BEGIN_MS + 1_000, nodes: NODES - 1, gpus: GPUS, runsMs: HOUR_MS, endsWithFirstJob: true },
  {
    atMs: LATER_MS,
    user: "bob",
    gpus: GPUS,
    runsMs: 500,
    array: { members: 30, atOnce: 1 },
    endsWithFirstJob: true,
  },
];

/** Null stands for jobs that are drawn as in other seeds. */
const PLOTS = [hog, fragments, idleReservation, equals, restarts, null, null] as const;

/** Several users share a pool with `preemption: fair`. Plots and drawn jobs take turns. */
export function drawFairScenario(seed: number): Scenario {
  const random = new Random(`fair ${seed}`);
  const usual = scenarioOf(seed);
  const plot = PLOTS[(Math.ceil(seed / FAIR_EVERY) - 1) % PLOTS.length] ?? null;
  if (plot === null) {
    const waitedMs = random.pick([50_000, HOUR_MS, HOUR_MS]);
    const jobs = usual.jobs.map((job) => ({ ...drawSharing(random, job), waitedMs }));
    return { ...usual, jobs, minRunSeconds: random.pick([0, 5]) };
  }
  const common = { ...PLAIN_JOB, atMs: BEGIN_MS, runsMs: 30_000, waitedMs: HOUR_MS };
  const jobs = plot(random).map((job) => ({ ...common, savesForMs: random.pick([0, 1_000, 3_000]), ...job }));
  // Earlier faults would keep most plots from coming about, and many faults would excuse every preemption.
  const lastSubmitMs = Math.max(...jobs.map(({ atMs }) => atMs));
  const later = faultsOf(random, NODES, CHAOS_MS).filter(({ atMs }) => atMs > lastSubmitMs);
  const faults = random.shuffled(later).slice(0, random.pick([0, 1, later.length]));
  return {
    ...usual,
    nodes: NODES,
    voters: NODES,
    gpus: GPUS,
    chaosMs: CHAOS_MS,
    jobs,
    faults,
    minRunSeconds: 0,
  };
}

function drawSharing(random: Random, job: PlannedJob): PlannedJob {
  return {
    ...job,
    user: random.pick(USERS),
    priority: random.pick([job.priority, "normal"]),
    runsMs: Math.max(job.runsMs, random.between(0, 15_000) / (job.array?.members ?? 1)),
    ...(random.chance(0.8) && { program: drawProgram(random) }),
  };
}

function drawProgram(random: Random): Program {
  const kind = random.pick(PROGRAM_KINDS);
  return random.chance(0.25) ? { kind, declares: "nothing" } : declared(random, kind);
}

/** A program without any checkpoint has nothing to declare. */
function declared(random: Random, kind: Program["kind"]): Program {
  return { kind, declares: kind === "appends to its output" ? "nothing" : random.pick(DECLARATIONS) };
}

function times(count: number, job: (nth: number) => Partial<PlannedJob>): readonly Partial<PlannedJob>[] {
  return Array.from({ length: count }, (_, nth) => job(nth));
}
