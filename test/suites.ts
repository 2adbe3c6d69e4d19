import { needsOf, parseOptions } from "./chaos/options.ts";
import { PLANTED_BUGS } from "./chaos/planted-bugs.ts";
import type { Need, Program, Stage, Suite, TestSuite } from "./runner/suite.ts";
import { MUTANTS } from "./sim/mutants/mutants.ts";

/** They count all timers of their process, so they cannot share it with what other files have left running. */
const TIMER_FILES = "daemon/**/*.timers.test.ts";
/** Meshes that lose, upgrade or repeat something: they rarely find what the other tests with real daemons do not. */
const CI_FILES = "test/cluster/**/*.ci.test.ts";
const DAMAGE_FILES = "test/cluster/damage/*.long.test.ts";
const POWER_CUT_FILES = "test/journeys/power-cuts.test.ts";
const GLUSTERFS_FILES = "test/journeys/glusterfs.test.ts";
const MPI_FILES = "test/cluster/**/*.mpi.test.ts";
/** The MPI jobs that a new user runs first. */
const EXAMPLE_FILES = "test/cluster/jobs/{demo,examples}.mpi.test.ts";
const TORCH_FILES = "test/cluster/**/*.torch.test.ts";
/** Disks that are full or broken. */
const STORAGE_FILES = "{daemon,test}/**/*.storage.test.ts";
/** Volumes on real servers, which the tests start for themselves. */
const VOLUME_FILES = "{daemon,test}/**/*.volumes.test.ts";
/** Containers of a real Docker, which the tests start for themselves. */
const CONTAINER_FILES = "{daemon,test}/**/*.docker.test.ts";
/** Real processes, deadlines and kills: right beside the code, too slow for every commit. */
const PROCESS_FILES = "daemon/**/*.ci.test.ts";
/** Hundreds of random histories, which have to get everywhere, and plans compared with what then happens: too slow as well. */
const HISTORY_FILES = "scheduler/**/*.{histories,forecast}.test.ts";
/** Processes without cgroups, and a GPU that changes hands five hundred times. */
const LONG_PROCESS_FILES = "daemon/**/*.long.test.ts";

/** Public workloads, and the results that were published for them. */
const TRACE_FILES = "test/conformance/traces.test.ts";

/** As many jobs as a busy mesh runs in months: their folders are real. */
const MANY_JOB_FILES = "test/retention/**/*.long.test.ts";

/** Tests with real daemons for which CI has no time. */
const VARIANT_FILES = "test/{cluster,faults,hosts,install,manual,release,slurm}/**/*.long.test.ts";
/** Its GPUs come from the public samples, which the other variants do not need. */
const POOL_GPU_FILES = "test/cluster/nodes/pool-test-gpus.long.test.ts";
const RELEASED_EXPORT_FILES = "test/release/export.long.test.ts";

/** Debian's Slurm, whose recorded results test/slurm/scripts.long.test.ts expects of gpumesh. */
const REAL_SLURM_FILES = "test/slurm/real-slurm.long.test.ts";
/** Programs with a back end for Slurm. */
const SLURM_TOOL_FILES = "test/slurm/tools.long.test.ts";

/** NVIDIA's real programs, in scenarios that wait for several samples of the GPUs or need a mesh of their own. */
const LONG_NVIDIA_FILES = "test/nvidia/*.long.test.ts";
const CUDA_TORCH_FILES = "test/nvidia/torch.long.test.ts";

/** Static checks of the whole project. */
const PROJECT_FILES = "test/{tidy,docs}.test.ts";
/** A gang loses a node, and resumes from its checkpoint. */
const NODE_LOSS_FILES = "test/cluster/storage/checkpoints.test.ts";
/** They only run jobs, so one mesh serves them all. */
const SHARED_MESH_FILES = "test/cluster/jobs/{bad-commands,jobs,on-hang.ci,rerun.ci,ssh,stacks}.test.ts";
const SOFT_ROCE_FILES = "test/vm/soft-roce.test.ts";

const PROJECTS: readonly Omit<TestSuite, "kind">[] = [
  {
    name: "unit",
    stage: "test",
    include: [
      "{scheduler,daemon,dashboard,cli,proto,runtime,slurm,transfer}/**/*.test.ts",
      "test/*.test.ts",
      "test/{tidy,runner,bench,chaos}/**/*.test.ts",
      "test/pairs/table.test.ts",
    ],
    exclude: [
      PROJECT_FILES,
      PROCESS_FILES,
      LONG_PROCESS_FILES,
      TIMER_FILES,
      HISTORY_FILES,
      STORAGE_FILES,
      VOLUME_FILES,
      CONTAINER_FILES,
    ],
    needs: [],
    workers: "all cores",
    cores: 1.4,
    testTimeoutMs: 300_000,
    limitMinutes: 60,
  },
  {
    name: "meshes",
    stage: "ci",
    include: [CI_FILES],
    exclude: [SHARED_MESH_FILES],
    needs: [],
    workers: 2,
    cores: 0.8,
    testTimeoutMs: 120_000,
    limitMinutes: 30,
  },
  {
    name: "hosts",
    stage: "ci",
    include: ["test/hosts/**/*.test.ts"],
    exclude: [VARIANT_FILES],
    needs: ["root", "network namespaces", "mpi", "torch"],
    workers: 1,
    cores: 0.5,
    testTimeoutMs: 180_000,
    limitMinutes: 20,
  },
  {
    name: "cluster",
    stage: "ci",
    include: ["test/{cluster,harness}/**/*.test.ts", TIMER_FILES],
    exclude: [
      NODE_LOSS_FILES,
      SHARED_MESH_FILES,
      VARIANT_FILES,
      CI_FILES,
      MPI_FILES,
      TORCH_FILES,
      STORAGE_FILES,
      VOLUME_FILES,
      CONTAINER_FILES,
    ],
    needs: [],
    workers: 1,
    cores: 0.4,
    testTimeoutMs: 120_000,
    limitMinutes: 30,
  },
  {
    name: "containers",
    stage: "ci",
    include: [CONTAINER_FILES],
    needs: ["root", "network namespaces", "mpi", "docker"],
    workers: 1,
    cores: 0.4,
    testTimeoutMs: 120_000,
    limitMinutes: 20,
  },
  {
    name: "all pairs",
    stage: "long",
    include: ["test/pairs/*.long.test.ts"],
    needs: ["root", "network namespaces", "loop devices", "debootstrap", "minio", "release"],
    workers: 1,
    testTimeoutMs: 600_000,
    limitMinutes: 43,
  },
  {
    name: "raft cores",
    stage: "ci",
    include: ["test/raft/**/*.test.ts"],
    needs: ["release"],
    workers: 1,
    cores: 1,
    testTimeoutMs: 120_000,
    limitMinutes: 5,
  },
  {
    name: "release",
    stage: "ci",
    include: ["test/release/**/*.test.ts"],
    exclude: [VARIANT_FILES],
    needs: ["release", "mpi"],
    workers: 1,
    cores: 0.6,
    testTimeoutMs: 300_000,
    limitMinutes: 20,
  },
  {
    name: "slurm",
    stage: "ci",
    include: ["test/slurm/*.test.ts"],
    exclude: [VARIANT_FILES],
    needs: ["mpi"],
    workers: 1,
    cores: 0.5,
    testTimeoutMs: 180_000,
    limitMinutes: 20,
  },
  {
    name: "faults",
    stage: "ci",
    include: ["test/faults/**/*.test.ts"],
    exclude: [VARIANT_FILES],
    needs: ["mpi"],
    workers: 1,
    cores: 0.3,
    testTimeoutMs: 120_000,
    limitMinutes: 20,
  },
  {
    name: "nvidia",
    stage: "ci",
    include: ["test/nvidia/*.test.ts"],
    exclude: [LONG_NVIDIA_FILES],
    needs: ["root", "network namespaces", "gcc", "mpi", "nvidia"],
    workers: 1,
    cores: 0.6,
    testTimeoutMs: 120_000,
    limitMinutes: 10,
  },
  {
    name: "long nvidia",
    stage: "long",
    include: [LONG_NVIDIA_FILES],
    exclude: [CUDA_TORCH_FILES],
    needs: ["root", "network namespaces", "gcc", "mpi", "nvidia", "docker"],
    workers: 1,
    testTimeoutMs: 300_000,
    limitMinutes: 15,
  },
  {
    name: "cuda torch",
    stage: "long",
    include: [CUDA_TORCH_FILES],
    needs: ["root", "network namespaces", "gcc", "nvidia", "cuda torch"],
    workers: 1,
    testTimeoutMs: 300_000,
    limitMinutes: 15,
  },
  {
    name: "traces",
    stage: "ci",
    include: [TRACE_FILES],
    needs: ["shared data"],
    workers: 1,
    cores: 0.8,
    testTimeoutMs: 120_000,
    limitMinutes: 5,
  },
  {
    name: "processes",
    stage: "ci",
    include: [PROCESS_FILES],
    needs: [],
    workers: 2,
    cores: 0.5,
    testTimeoutMs: 30_000,
    limitMinutes: 10,
  },
  {
    name: "long processes",
    stage: "long",
    include: [LONG_PROCESS_FILES],
    needs: [],
    workers: 1,
    testTimeoutMs: 560_000,
    limitMinutes: 15,
  },
  {
    name: "sim",
    stage: "ci",
    include: ["test/sim/**/*.test.ts"],
    needs: [],
    workers: "all cores",
    cores: 1,
    testTimeoutMs: 120_000,
    limitMinutes: 6,
  },
  {
    name: "histories",
    stage: "ci",
    include: [HISTORY_FILES],
    needs: [],
    workers: "all cores",
    cores: 1,
    testTimeoutMs: 120_000,
    limitMinutes: 6,
  },
  {
    name: "admission",
    stage: "ci",
    include: ["test/admission/*.test.ts"],
    needs: [],
    workers: 1,
    cores: 0.8,
    testTimeoutMs: 120_000,
    limitMinutes: 6,
  },
  {
    name: "clocks",
    stage: "long",
    include: ["test/clocks/**/*.test.ts"],
    needs: ["gcc"],
    workers: 1,
    testTimeoutMs: 180_000,
    limitMinutes: 10,
  },
  {
    name: "packages",
    stage: "long",
    include: ["test/packages/**/*.test.ts"],
    needs: [],
    workers: 1,
    testTimeoutMs: 180_000,
    limitMinutes: 15,
  },
  {
    name: "journeys",
    stage: "long",
    include: ["test/journeys/**/*.test.ts"],
    exclude: [POWER_CUT_FILES, GLUSTERFS_FILES],
    needs: [
      "root",
      "network namespaces",
      "loop devices",
      "debootstrap",
      "frameworks",
      "open mpi 5",
      "gcc",
      "tools",
    ],
    workers: 1,
    testTimeoutMs: 900_000,
    limitMinutes: 22,
  },
  {
    name: "damaged files",
    stage: "long",
    include: [DAMAGE_FILES],
    needs: [],
    workers: 1,
    testTimeoutMs: 300_000,
    limitMinutes: 20,
  },
  {
    name: "power cuts",
    stage: "long",
    include: [POWER_CUT_FILES],
    needs: ["root", "network namespaces", "loop devices", "debootstrap", "frameworks"],
    workers: 1,
    testTimeoutMs: 900_000,
    limitMinutes: 20,
  },
  {
    name: "glusterfs",
    stage: "long",
    include: [GLUSTERFS_FILES],
    needs: ["root", "network namespaces", "loop devices", "debootstrap", "frameworks"],
    workers: 1,
    testTimeoutMs: 600_000,
    limitMinutes: 15,
  },
  {
    name: "compatibility",
    stage: "long",
    include: ["test/compatibility/*.test.ts"],
    needs: [
      "root",
      "network namespaces",
      "loop devices",
      "debootstrap",
      "frameworks",
      "compatibility",
      "mpi",
      "torch",
      "storage servers",
    ],
    workers: 1,
    testTimeoutMs: 600_000,
    limitMinutes: 28,
  },
  {
    name: "many jobs",
    stage: "long",
    include: [MANY_JOB_FILES],
    needs: [],
    workers: 1,
    testTimeoutMs: 1_600_000,
    limitMinutes: 28,
  },
  {
    name: "endurance",
    stage: "long",
    include: ["test/endurance/**/*.test.ts"],
    needs: ["root", "storage servers"],
    workers: 2,
    testTimeoutMs: 1_200_000,
    limitMinutes: 22,
  },
  {
    name: "monitoring",
    stage: "long",
    include: ["test/monitoring/**/*.test.ts"],
    needs: ["prometheus", "shared data"],
    workers: 1,
    testTimeoutMs: 180_000,
    limitMinutes: 5,
  },
  {
    name: "real slurm",
    stage: "long",
    include: [REAL_SLURM_FILES],
    needs: ["root", "network namespaces", "mpi", "slurm"],
    workers: 1,
    testTimeoutMs: 180_000,
    limitMinutes: 20,
  },
  {
    name: "slurm tools",
    stage: "long",
    include: [SLURM_TOOL_FILES],
    needs: ["root", "network namespaces", "slurm tools"],
    workers: 1,
    testTimeoutMs: 360_000,
    limitMinutes: 20,
  },
  {
    name: "caches",
    stage: "long",
    include: ["test/caches/*.test.ts"],
    needs: ["root", "network namespaces", "docker"],
    workers: 1,
    testTimeoutMs: 900_000,
    limitMinutes: 15,
  },
  {
    name: "tools",
    stage: "long",
    include: ["test/tools/**/*.test.ts"],
    needs: ["root", "network namespaces", "docker", "registry", "tools"],
    workers: 1,
    testTimeoutMs: 300_000,
    limitMinutes: 15,
  },
  {
    name: "browser",
    stage: "ci",
    include: ["test/browser/**/*.test.ts"],
    needs: ["chromium", "shared data"],
    workers: 1,
    cores: 0.7,
    testTimeoutMs: 120_000,
    limitMinutes: 10,
  },
  {
    name: "manual",
    stage: "ci",
    include: ["test/manual/**/*.test.ts"],
    exclude: [VARIANT_FILES],
    needs: ["root", "tmux"],
    workers: 2,
    cores: 0.7,
    testTimeoutMs: 120_000,
    limitMinutes: 10,
  },
  {
    name: "vm",
    stage: "long",
    include: ["test/vm/**/*.test.ts"],
    exclude: [SOFT_ROCE_FILES],
    needs: ["root", "debootstrap", "qemu"],
    workers: 1,
    testTimeoutMs: 1_500_000,
    limitMinutes: 28,
  },
  {
    name: "soft-roce",
    stage: "long",
    include: [SOFT_ROCE_FILES],
    needs: ["root", "debootstrap", "qemu"],
    workers: 1,
    testTimeoutMs: 1_500_000,
    limitMinutes: 28,
  },
  {
    name: "storage",
    stage: "long",
    include: [STORAGE_FILES],
    needs: ["root", "strace"],
    workers: 1,
    testTimeoutMs: 180_000,
    limitMinutes: 10,
  },
  {
    name: "volumes",
    stage: "ci",
    include: [VOLUME_FILES],
    needs: ["root", "storage servers"],
    workers: 2,
    cores: 0.5,
    testTimeoutMs: 120_000,
    limitMinutes: 12,
  },
  {
    name: "buckets",
    stage: "ci",
    include: ["test/buckets/gang.test.ts"],
    needs: ["root", "storage servers", "minio"],
    workers: 1,
    cores: 0.6,
    testTimeoutMs: 240_000,
    limitMinutes: 5,
  },
  {
    name: "long buckets",
    stage: "long",
    include: ["test/buckets/gang.long.test.ts", RELEASED_EXPORT_FILES],
    needs: ["root", "storage servers", "minio", "old rclone", "debian unstable", "release"],
    workers: 1,
    testTimeoutMs: 240_000,
    limitMinutes: 15,
  },
  {
    name: "examples",
    stage: "test",
    include: [EXAMPLE_FILES],
    needs: ["mpi"],
    workers: 1,
    cores: 0.6,
    testTimeoutMs: 600_000,
    limitMinutes: 30,
  },
  {
    name: "mpi",
    stage: "ci",
    include: [MPI_FILES],
    exclude: [EXAMPLE_FILES],
    needs: ["mpi"],
    workers: 2,
    cores: 0.7,
    testTimeoutMs: 180_000,
    limitMinutes: 12,
  },
  {
    name: "torch",
    stage: "ci",
    include: [TORCH_FILES],
    needs: ["torch"],
    // PyTorch listens on all addresses, and the first jobs of two meshes get the same port.
    workers: 1,
    cores: 0.7,
    testTimeoutMs: 180_000,
    limitMinutes: 8,
  },
  {
    name: "networks",
    stage: "long",
    include: ["test/networks/**/*.test.ts"],
    needs: ["root", "network namespaces"],
    workers: 1,
    testTimeoutMs: 170_000,
    limitMinutes: 8,
  },
  {
    name: "variants",
    stage: "long",
    include: [VARIANT_FILES],
    exclude: [DAMAGE_FILES, POOL_GPU_FILES, RELEASED_EXPORT_FILES, REAL_SLURM_FILES, SLURM_TOOL_FILES],
    needs: [
      "root",
      "network namespaces",
      "mpi",
      "torch",
      "docker",
      "loop devices",
      "xfs",
      "gcc",
      "debootstrap",
      "storage servers",
      "release",
    ],
    workers: 1,
    testTimeoutMs: 300_000,
    limitMinutes: 22,
  },
  {
    name: "pool gpus",
    stage: "long",
    include: [POOL_GPU_FILES],
    needs: ["gcc", "shared data"],
    workers: 1,
    testTimeoutMs: 300_000,
    limitMinutes: 10,
  },
  {
    name: "recipes",
    stage: "long",
    include: ["test/recipes/**/*.test.ts"],
    needs: ["root", "network namespaces", "mpi", "docker", "storage servers", "shared data"],
    workers: 1,
    testTimeoutMs: 900_000,
    limitMinutes: 20,
  },
  {
    name: "data",
    stage: "ci",
    include: ["test/{peers,conformance}/**/*.test.ts"],
    exclude: [TRACE_FILES],
    needs: ["shared data"],
    workers: "all cores",
    cores: 0.8,
    testTimeoutMs: 120_000,
    limitMinutes: 10,
  },
  {
    name: "project",
    stage: "ci",
    include: [PROJECT_FILES],
    needs: [],
    workers: 1,
    cores: 0.6,
    testTimeoutMs: 240_000,
    limitMinutes: 6,
  },
  {
    name: "node loss",
    stage: "test",
    include: [NODE_LOSS_FILES],
    needs: ["mpi"],
    workers: 1,
    cores: 0.4,
    testTimeoutMs: 120_000,
    limitMinutes: 15,
  },
  {
    name: "jobs",
    stage: "ci",
    include: [SHARED_MESH_FILES],
    needs: [],
    workers: 1,
    sharesMesh: true,
    cores: 0.3,
    testTimeoutMs: 120_000,
    limitMinutes: 15,
  },
];

/** The suites of vitest, the longest first. vitest.config.ts makes one project out of each. */
export const testSuites: readonly TestSuite[] = PROJECTS.map((suite) => ({ kind: "tests", ...suite }));

const SIMULATORS: readonly (readonly [name: string, script: string, seeds: number])[] = [
  ["simulator", "sim", 5_000],
  ["mesh simulator", "sim:mesh", 5_000],
  ["machines simulator", "sim:machines", 2_000],
  ["fencing model", "sim:fencing", 5_000],
];
/** The machines simulator has its fixed scenarios at 43, 49 and 51 to 56. */
const CI_SEEDS = ["--seeds", "21", "--from", "36"];
const SEEDS_AT_ONCE = 1_000;
/** Random histories begin somewhere else each day. */
const today = Math.floor(Date.now() / 86_400_000) * 10_000;

/** All suites. The first for which cores are free runs next. A limit ends what hangs: on a busy machine a suite may take several times as long as on a quiet one. */
export const suites: readonly Suite[] = [
  { ...program("checks", "ci", "check:static", [], 10), cores: 1.2 },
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
  return { ...program(name, stage, "fuzz:nvidia-smi", args, 8, ["shared data"]), sampleUnit: "fuzz inputs" };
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
