import { needsOf, parseOptions } from "./chaos/options.ts";
import { PLANTED_BUGS } from "./chaos/planted-bugs.ts";
import type { Need, Program, Stage, Suite, TestSuite } from "./runner/suite.ts";
import { MUTANTS } from "./sim/mutants/mutants.ts";

const LONG = "**/*.long.test.ts";
const CI = "**/*.ci.test.ts";
const DOCKER = "{daemon,test}/**/*.docker.test.ts";
const VOLUMES = "{daemon,test}/**/*.volumes.test.ts";
/** Disks that are full or broken. */
const STORAGE = "{daemon,test}/**/*.storage.test.ts";
/** They count all timers of their process, so they cannot share it with what other files have left running. */
const TIMERS = "daemon/**/*.timers.test.ts";
const HISTORIES = "{state,scheduler}/**/*.histories.test.ts";
const PROJECT = "test/{tidy,docs}.test.ts";
const SMOKE = "test/cluster/{jobs/demo,storage/checkpoints}.test.ts";
const LAUNCHERS = "test/cluster/**/*.{mpi,torch}.test.ts";
const STOPS_SAMPLE = "test/stops/**/sample.ci.test.ts";
const OFFLINE = "test/{manual/commands,cluster/storage/hub,browser/*}.long.test.ts";
/** The files that call `borrowMesh`, and need no second node. */
const ON_ONE_NODE = [
  "test/cluster/jobs/bad-commands.test.ts",
  "test/cluster/jobs/component-commands.ci.test.ts",
  "test/cluster/jobs/downloads.ci.test.ts",
  "test/cluster/jobs/rerun.ci.test.ts",
  "test/cluster/jobs/sweep.test.ts",
];
/** The other files that call `borrowMesh`. */
const ON_THREE_NODES = [
  "test/cluster/jobs/checkout.ci.test.ts",
  "test/cluster/jobs/examples.torch.test.ts",
  "test/cluster/jobs/jobs.test.ts",
  "test/cluster/jobs/on-hang.ci.test.ts",
  "test/cluster/jobs/on-preempt.ci.test.ts",
  "test/cluster/jobs/pipeline.test.ts",
  "test/cluster/jobs/run-in.ci.test.ts",
  "test/cluster/jobs/ssh.test.ts",
  "test/cluster/jobs/stacks.test.ts",
];
const SHARED_MESH = [...ON_ONE_NODE, ...ON_THREE_NODES];

const CODE_FOLDERS =
  "{model,state,jobfile,launch,migration,scheduler,daemon,dashboard,cli,package,proto,runtime,slurm,transfer}";
const UNIT_FOLDERS = [
  `${CODE_FOLDERS}/**`,
  "test",
  "test/{tidy,runner,bench,chaos,docs,pairs,scripts,stops}/**",
];
const JOURNEY_FOLDERS =
  "test/{journeys,compatibility,recipes,tools,caches,clocks,packages,monitoring,networks,endurance,retention,vm}/**";

const PROJECTS: readonly Omit<TestSuite, "kind">[] = [
  // The rules of one module, within three seconds a file.
  {
    name: "unit",
    stage: "test",
    include: UNIT_FOLDERS.map((folder) => `${folder}/*.test.ts`),
    exclude: [CI, LONG, PROJECT, TIMERS, HISTORIES, STORAGE, VOLUMES, DOCKER],
    workers: "all cores",
    cores: 1.4,
    testTimeoutMs: 300_000,
    limitMinutes: 60,
  },
  // The demo, and a gang that loses a node.
  {
    name: "smoke",
    stage: "test",
    include: [SMOKE],
    unitsAtOnce: 1,
    cores: 0.6,
    testTimeoutMs: 600_000,
    limitMinutes: 30,
  },

  // Unit tests with real processes, real deadlines or many cases.
  {
    name: "slow-unit",
    stage: "ci",
    include: [
      ...UNIT_FOLDERS.map((folder) => `${folder}/*.ci.test.ts`),
      TIMERS,
      "test/{admission,harness}/**/*.test.ts",
    ],
    exclude: [LONG, STOPS_SAMPLE],
    workers: 2,
    cores: 1.2,
    testTimeoutMs: 300_000,
    limitMinutes: 30,
  },
  // Daemons on hosts with a network, a system or GPUs of their own.
  {
    name: "hosts",
    stage: "ci",
    include: ["test/{hosts,install,nvidia}/**/*.test.ts", `${JOURNEY_FOLDERS}/*.ci.test.ts`],
    exclude: [LONG, DOCKER],
    unitsAtOnce: 1,
    cores: 0.6,
    testTimeoutMs: 900_000,
    limitMinutes: 22,
  },
  // The manual and the dashboard, and gpumesh with Slurm's commands, MPI, PyTorch, buckets and its earlier releases.
  {
    name: "interfaces",
    stage: "ci",
    include: ["test/{manual,browser,slurm,release,buckets}/**/*.test.ts", LAUNCHERS],
    exclude: [LONG, DOCKER, ...SHARED_MESH],
    unitsAtOnce: 1,
    cores: 0.7,
    testTimeoutMs: 600_000,
    limitMinutes: 30,
  },
  // Jobs in a real Docker.
  {
    name: "containers",
    stage: "ci",
    include: [DOCKER],
    unitsAtOnce: 1,
    cores: 0.4,
    testTimeoutMs: 300_000,
    limitMinutes: 22,
  },
  // Tests that only run jobs, so that one mesh serves them all.
  {
    name: "jobs",
    stage: "ci",
    include: ON_THREE_NODES,
    sharedMesh: { daemons: 3, slots: 2 },
    cores: 0.3,
    testTimeoutMs: 300_000,
    limitMinutes: 30,
  },
  // The same on a single daemon, where a job costs least.
  {
    name: "one-node",
    stage: "ci",
    include: ON_ONE_NODE,
    sharedMesh: { daemons: 1, slots: 4 },
    cores: 0.3,
    testTimeoutMs: 300_000,
    limitMinutes: 30,
  },
  // Features and faults on a mesh of the file's own, on loopback.
  {
    name: "cluster",
    stage: "ci",
    include: ["test/{cluster,faults}/**/*.test.ts", VOLUMES, STOPS_SAMPLE],
    exclude: [LONG, SMOKE, LAUNCHERS, STORAGE, DOCKER, ...SHARED_MESH],
    unitsAtOnce: 4,
    cores: 0.4,
    testTimeoutMs: 300_000,
    limitMinutes: 30,
  },
  // Random histories in virtual time.
  {
    name: "simulation",
    stage: "ci",
    include: ["test/sim/**/*.test.ts", HISTORIES],
    exclude: [LONG],
    workers: "all cores",
    cores: 1,
    testTimeoutMs: 600_000,
    limitMinutes: 12,
  },
  // Other projects' published inputs and results.
  {
    name: "conformance",
    stage: "ci",
    include: ["test/{peers,conformance}/**/*.test.ts"],
    exclude: [LONG],
    workers: "all cores",
    cores: 0.8,
    testTimeoutMs: 120_000,
    limitMinutes: 15,
  },
  // Layers, vocabulary, generated code and the manual's links.
  {
    name: "project",
    stage: "ci",
    include: [PROJECT],
    cores: 0.6,
    testTimeoutMs: 240_000,
    limitMinutes: 6,
  },

  // One training under each two options and events. It comes first, because a file may take a whole slice.
  {
    name: "pairs",
    stage: "long",
    include: ["test/pairs/*.long.test.ts"],
    unitsAtOnce: 1,
    testTimeoutMs: 600_000,
    limitMinutes: 43,
  },
  // Real frameworks, tools and networks, VMs, and months of jobs.
  {
    name: "journeys",
    stage: "long",
    include: [`${JOURNEY_FOLDERS}/*.test.ts`],
    exclude: [CI, DOCKER],
    unitsAtOnce: 1,
    testTimeoutMs: 1_600_000,
    limitMinutes: 28,
  },
  // Further cases of the features and faults that CI shows once.
  {
    name: "variants",
    stage: "long",
    include: [`${CODE_FOLDERS}/${LONG}`, `test/${LONG}`, STORAGE],
    exclude: ["test/pairs/**", JOURNEY_FOLDERS, OFFLINE],
    unitsAtOnce: 1,
    testTimeoutMs: 600_000,
    limitMinutes: 22,
  },
  // Variants in which a bug or the browser could reach a real server. With `cores`, a unit of root gets a network that leads nowhere.
  {
    name: "offline",
    stage: "long",
    include: [OFFLINE],
    unitsAtOnce: 1,
    cores: 1,
    testTimeoutMs: 600_000,
    limitMinutes: 30,
  },
];

/** The suites of vitest. vitest.config.ts makes one project out of each. */
export const testSuites: readonly TestSuite[] = PROJECTS.map((suite) => ({ kind: "tests", ...suite }));

const SIMULATORS: readonly (readonly [name: string, script: string, seeds: number])[] = [
  ["simulator", "sim", 5_000],
  ["mesh simulator", "sim:mesh", 5_000],
  ["machines simulator", "sim:machines", 2_000],
  ["waiting simulator", "sim:waiting", 2_000],
  ["fencing model", "sim:fencing", 5_000],
];
/** The machines simulator has its fixed scenarios at 43, 49 and 51 to 56. */
const CI_SEEDS = ["--seeds", "21", "--from", "36"];
const SEEDS_AT_ONCE = 1_000;
/** Random histories begin somewhere else each day. */
const today = Math.floor(Date.now() / 86_400_000) * 10_000;

/** All suites. The first for which cores are free runs next. A limit ends what hangs: on a busy machine a suite may take several times as long as on a quiet one. */
export const suites: readonly Suite[] = [
  { ...program("checks", "ci", "check:static", [], 20), cores: 1.2 },
  ...testSuites,
  { ...chaos("chaos", "ci", 1, 1), cores: 1.6 },
  { ...program("scripts", "ci", "check:scripts", [], 3, ["linters"]), cores: 0.6 },
  ...SIMULATORS.map(([name, script]) => seeded(program(name, "ci", script, CI_SEEDS, 10))),
  fuzzer("nvidia-smi", "ci", 20_000),
  ...SIMULATORS.flatMap(([name, script, seeds]) =>
    Array.from({ length: seeds / SEEDS_AT_ONCE }, (_, run) => {
      const args = ["--seeds", String(SEEDS_AT_ONCE), "--from", String(today + run * SEEDS_AT_ONCE)];
      return seeded(program(`long ${name} ${run + 1}`, "long", script, args, 20));
    }),
  ),
  fuzzer("long nvidia-smi", "long", 100_000),
  program("slow machine", "long", "test:slow", [], 28, ["root", "gcc"]),
  program("commands through the agent", "long", "test:agent", [], 10),
  program("newest docker", "long", "test:newest-docker", [], 20, [
    "root",
    "network namespaces",
    "mpi",
    "docker",
    "debian unstable",
  ]),
  program("a year", "long", "bench", ["year"], 28),
  program("soak", "long", "bench", ["soak", "--minutes", "20"], 28, ["root"]),
  program("plans", "long", "test:plans", [], 28),
  ...Object.values(MUTANTS)
    .flat()
    .map(({ bug }) => program(`planted bug ${bug}`, "long", "sim:mutants", ["--only", bug], 15)),
  ...PLANTED_BUGS.map(({ bug }) => chaos(`chaos with ${bug}`, "long", 1.5, 1, "--plant", bug)),
  ...Array.from({ length: 10 }, (_, run) => chaos(`chaos ${run + 1}`, "long", 3, today + run)),
  chaos("chaos with power cuts", "long", 2, today + 11, "--power-cuts"),
  chaos("chaos on XFS", "long", 2, today + 12, "--power-cuts", "--xfs"),
  chaos("chaos with scratch disks", "long", 2, today + 13, "--power-cuts", "--scratch"),
  chaos("chaos with doctor", "long", 1, 1, "--doctor"),
  chaos("long chaos", "long", 20, today + 10),
];

function chaos(
  name: string,
  stage: Stage,
  minutes: number,
  seed: number,
  ...more: readonly string[]
): Program {
  const args = ["--minutes", String(minutes), "--seed", String(seed), ...more];
  return program(name, stage, "chaos", args, Math.min(28, minutes + 15), needsOf(parseOptions(args)));
}

function fuzzer(name: string, stage: Stage, runs: number): Program {
  const args = ["--runs", String(runs), "--from", "1"];
  return {
    ...program(name, stage, "fuzz:nvidia-smi", args, 8, ["shared data", "prepared data"]),
    sampleUnit: "fuzz inputs",
  };
}

function seeded(simulator: Program): Program {
  return { ...simulator, sampleUnit: "seeds", cores: 1 };
}

export function program(
  name: string,
  stage: Stage,
  script: string,
  args: readonly string[],
  limitMinutes: number,
  needs: readonly Need[] = [],
): Program {
  return { kind: "program", name, stage, script, args, limitMinutes, needs };
}
