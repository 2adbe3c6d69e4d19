/** Something that a machine must have before a test file or a program can run there; test/machine.ts knows how to find out. */
export type Need =
  | "root"
  | "network namespaces"
  | "loop devices"
  | "xfs"
  | "python"
  | "mpi"
  | "open mpi 5"
  | "torch"
  | "nvidia"
  | "cuda torch"
  | "frameworks"
  | "compatibility"
  | "tools"
  | "linters"
  | "site"
  | "strace"
  | "prometheus"
  | "slurm"
  | "slurm tools"
  | "chromium"
  | "tmux"
  | "storage servers"
  | "minio"
  | "registry"
  | "old rclone"
  | "debian unstable"
  | "gcc"
  | "docker"
  | "debootstrap"
  | "qemu"
  | "shared data"
  | "prepared data"
  | "release";

/**
 * Which command runs a suite: `npm test`, which developers run; `.ci/run`, which runs those too; or `npm run test:long`, for what finds
 * a fault only now and then.
 */
export type Stage = "test" | "ci" | "long";

export type Suite = TestSuite | Program;

/** The part of a suite that runs in one process, with a time limit and an outcome of its own. A program has no files. */
export type Unit = { readonly name: string; readonly suite: Suite; readonly files: readonly string[] };

type Demand = {
  /** How many cores a unit keeps busy on average. Units run side by side while there are cores left. By default each runs alone. */
  readonly cores?: number;
};

/** Test files that vitest runs. Each states its own needs: see `readNeeds`. */
export type TestSuite = Demand & {
  readonly kind: "tests";
  readonly name: string;
  readonly stage: Stage;
  /** The test files, as globs relative to the repository root. Every test file belongs to exactly one suite. */
  readonly include: readonly string[];
  readonly exclude?: readonly string[];
  /** Each file is a unit, and at most so many run at a time. By default all files are one unit. */
  readonly unitsAtOnce?: number;
  /**
   * How many files of a unit run at a time; one by default. Those of "all cores" share their processes too, so that the code is
   * loaded once for each core: a test there puts back what it changes of its process.
   */
  readonly workers?: "all cores" | 2;
  readonly testTimeoutMs: number;
  /** A unit is stopped, and has failed, after this long. */
  readonly limitMinutes: number;
  /** Its files take turns on one mesh, with so many slots on each daemon: see `borrowMesh`. */
  readonly sharedMesh?: { readonly daemons: number; readonly slots: number };
};

/**
 * An npm script that passes when it exits with 0. It counts as one test, unless its last line is a JSON object with the
 * counts `passed` and `failed`.
 */
export type Program = Demand & {
  readonly kind: "program";
  readonly name: string;
  readonly stage: Stage;
  /** The counts are of these, and the script stays one test. */
  readonly sampleUnit?: "seeds" | "fuzz inputs";
  readonly script: string;
  readonly args: readonly string[];
  readonly needs: readonly Need[];
  readonly limitMinutes: number;
};
