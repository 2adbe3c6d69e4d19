import { Random } from "../../sim/random.ts";

/** The project before the user's first edit. A file holds its own path. */
export const PROJECT_FILES = [
  "model.txt",
  "notes.txt",
  "cache",
  "conf/base.txt",
  "data/a.csv",
  "data/b.csv",
  "images/cat.jpg",
  "src/loss.c",
  "src/fused.c",
];
export const HELD_FILE = "status.txt";
const FILES = [
  "model.txt",
  "model.txt",
  "notes.txt",
  "conf/base.txt",
  "data/a.csv",
  "best.txt",
  "runs/log.txt",
];
const FOLDERS = ["data", "runs", "old"];

/** What the nodes have at the path of the user's folder. */
export type NodeFolder = "missing" | "stale" | "mounted";
export type Setup = "variable" | "build" | "clone";

export interface Story {
  readonly seed: number;
  readonly folder: NodeFolder;
  /** The lines of `.gitignore`. If there are any, the project is a git checkout. */
  readonly gitIgnore: readonly string[];
  readonly meshIgnore: readonly string[];
  /** The user has activated a venv beside the project. */
  readonly hasVenv: boolean;
  /** Further options of each submit. */
  readonly options: readonly string[];
  readonly steps: readonly Step[];
}

export type Step =
  /** The job does no work before the next `work` or `wait`. */
  | { readonly kind: "submit"; readonly job: StoryJob }
  /** All submitted jobs do their work, and the last one still runs afterwards. */
  | { readonly kind: "work" }
  /** All submitted jobs end, and the user fetches their files. */
  | { readonly kind: "wait" }
  /** The user types a line in the project, with the functions of story.sh. */
  | { readonly kind: "edit"; readonly line: string }
  /** The user pushes a commit to the repository that a setup clones. */
  | { readonly kind: "push" }
  /** The user undoes all that jobs have done to the folder, because the next job depends on none of them. */
  | { readonly kind: "clean" };

export interface StoryJob {
  readonly name: string;
  readonly command: "run" | "sbatch" | "map";
  readonly shape: "single" | "gang" | "array";
  /** Null leaves the node to the scheduler. */
  readonly node: string | null;
  readonly dependencies: readonly Dependency[];
  readonly setup: Setup | null;
  readonly inContainer: boolean;
  readonly sendsData: boolean;
  /** All tasks of an array or a map write a file of one name. */
  readonly hasOneOutput: boolean;
  /** Each task of an array appends a row to a table. It may then give that its own number, as a map would. */
  readonly table: "none" | "one name" | "numbered";
  readonly turns: readonly Turn[];
  /** A crash or a requeue comes halfway. The others follow a failure before any work. */
  readonly interruption: "none" | "crash" | "requeue" | "retry" | "rerun";
  /** The directory into which it saves halfway. */
  readonly checkpoint: string | null;
  /** It saves before that crash or requeue. Otherwise it starts over. */
  readonly savesInTime: boolean;
  /** Its user submits it as a rerun of that job, with another command. */
  readonly rerunOf: string | null;
  /** The second node has `HELD_FILE` open while the first changes it. */
  readonly heldFile: "none" | "rewritten" | "replaced" | "closed first";
  readonly exitCode: number;
  /** It ends only at the next `wait`. */
  readonly lingers: boolean;
}

export interface Dependency {
  readonly job: string;
  /** `updated` is `inputs`, followed by `job update --after none`. */
  readonly kind: "afterok" | "afternotok" | "afterany" | "inputs" | "updated";
}

/** One rank runs a line, with the functions of story.sh, while the other waits. */
export interface Turn {
  readonly rank: number;
  readonly line: string;
}

/** The same seed gives the same story, apart from its containers. */
export function composeStory(seed: number, hasContainers: boolean): Story {
  const random = new Random(`stories/${seed}`);
  const picked = random.pick(["missing", "missing", "missing", "stale", "mounted"] as const);
  const trap = random.chance(0.06) ? random.pick(["ignored data", "venv"] as const) : null;
  const setup = random.chance(0.2) ? random.pick(["variable", "build", "clone"] as const) : null;
  // A job with a setup or an image brings an environment of its own.
  const hasVenv = trap === "venv" && setup === null;
  const composer = new Composer(random, hasVenv, hasContainers);
  const steps = composer.composeChain(random.pick(setup === null ? [1, 2, 2, 3, 3, 4] : [1, 1, 2]), setup);
  if (setup !== null || random.chance(0.1)) {
    steps.push({ kind: "clean" }, ...composer.composeEdits());
    if (setup === "build")
      steps.push({ kind: "edit", line: "remove src/fused.c; replace src/loss.c edited" });
    if (setup === "clone") steps.push({ kind: "push" });
    steps.push(...composer.composeChain(1, setup));
  }
  const gitIgnore = trap === "ignored data" ? ["b.csv"] : random.chance(0.3) ? ["*.pyc"] : [];
  // In place, each node of a gang would clone into the same folder, and the second one fails.
  const hasGang = steps.some((step) => step.kind === "submit" && step.job.shape === "gang");
  const folder = picked === "mounted" && setup === "clone" && hasGang ? "missing" : picked;
  return { seed, folder, gitIgnore, meshIgnore: [], hasVenv, options: [], steps };
}

export function listJobs({ steps }: Story): readonly StoryJob[] {
  return steps.flatMap((step) => (step.kind === "submit" ? step.job : []));
}

export function changeJobs(story: Story, change: (job: StoryJob) => StoryJob): Story {
  const steps = story.steps.map((step) =>
    step.kind === "submit" ? { ...step, job: change(step.job) } : step,
  );
  return { ...story, steps };
}

/**
 * Each job of a chain depends on the one before, because jobs without a dependency share nothing. The user edits only while no job has
 * work left, so the result on a disk does not depend on timing.
 */
class Composer {
  readonly #random: Random;
  readonly #hasVenv: boolean;
  readonly #hasContainers: boolean;
  /** Setups meet each other's caches only on one node. */
  readonly #setupNode: string;
  /** The user can delete only these, without a shared disk. */
  readonly #usersFiles = new Set(PROJECT_FILES);
  #jobs = 0;
  #writes = 0;

  constructor(random: Random, hasVenv: boolean, hasContainers: boolean) {
    this.#random = random;
    this.#hasVenv = hasVenv;
    this.#hasContainers = hasContainers;
    this.#setupNode = random.pick(["n1", "n2"]);
  }

  composeChain(length: number, setup: Setup | null): Step[] {
    const random = this.#random;
    const earlier: StoryJob[] = [];
    const steps: Step[] = [];
    while (earlier.length < length) {
      const job = this.#composeJob(earlier, earlier.length === 0 ? setup : null);
      const isLast = earlier.push(job) === length;
      const mustEnd = isLast || job.interruption === "rerun";
      const next = mustEnd ? "wait" : random.pick(["submit", "submit", "wait", "work"] as const);
      const lingers = next === "work" && job.shape !== "array";
      steps.push({ kind: "submit", job: { ...job, lingers } });
      if (next !== "submit") steps.push({ kind: lingers ? "work" : "wait" });
      if (next !== "submit" && !isLast) steps.push(...this.composeEdits());
    }
    return steps;
  }

  composeEdits(): Step[] {
    const paths = new Set(this.#random.shuffled(FILES).slice(0, this.#random.below(3)));
    return [...paths].map((path) => {
      if (this.#random.chance(0.3) && this.#usersFiles.delete(path))
        return { kind: "edit", line: `remove ${path}` };
      this.#usersFiles.add(path);
      return { kind: "edit", line: `replace ${path} user-${++this.#writes}` };
    });
  }

  #composeJob(earlier: readonly StoryJob[], setup: Setup | null): StoryJob {
    const random = this.#random;
    const name = String.fromCharCode(97 + this.#jobs++);
    const onlyRun = setup !== null || this.#hasVenv;
    const command = onlyRun
      ? "run"
      : random.pick(["run", "run", "run", "run", "sbatch", "sbatch", "map"] as const);
    const shapes = [
      "single",
      "single",
      "single",
      "gang",
      ...(setup === null ? (["gang", "array"] as const) : []),
    ] as const;
    const shape = command === "map" ? "array" : random.pick(shapes);
    const isPlain = shape !== "array" && setup === null;
    const interruptions = [
      "requeue",
      "rerun",
      ...(command === "run" ? (["crash", "retry"] as const) : []),
    ] as const;
    const interruption = isPlain && random.chance(0.25) ? random.pick(interruptions) : "none";
    const node = setup === null ? random.pick(["n1", "n2", null]) : this.#setupNode;
    const holds = shape === "gang" && random.chance(0.2);
    return {
      name,
      command,
      shape,
      node: shape === "single" ? node : null,
      dependencies: this.#composeDependencies(earlier, command),
      setup,
      inContainer: random.chance(0.15) && this.#hasContainers && command === "run" && !onlyRun,
      sendsData: command === "run" && random.chance(0.12),
      hasOneOutput: random.chance(0.5),
      table: "none",
      turns: Array.from({ length: shape === "array" ? 0 : 2 + random.below(5) }, () => ({
        rank: shape === "gang" ? random.below(2) : 0,
        line: this.#composeLine(name),
      })),
      interruption,
      checkpoint: interruption === "crash" || interruption === "requeue" ? `out-${name}` : null,
      savesInTime: true,
      rerunOf: null,
      heldFile: holds ? (random.chance(0.92) ? "rewritten" : "replaced") : "none",
      exitCode: shape !== "array" && interruption === "none" && random.chance(0.12) ? 3 : 0,
      lingers: false,
    };
  }

  #composeDependencies(earlier: readonly StoryJob[], command: StoryJob["command"]): readonly Dependency[] {
    const random = this.#random;
    const inputs = { run: ["inputs", "inputs", "updated"], map: ["inputs"], sbatch: [] } as const;
    const dependOn = ({ name, exitCode }: StoryJob, more: readonly Dependency["kind"][]): Dependency => ({
      job: name,
      kind: random.pick<Dependency["kind"]>(
        exitCode === 0 ? ["afterok", "afterok", "afterok", "afterany", ...more] : ["afternotok", "afterany"],
      ),
    });
    const [last, ...others] = earlier.toReversed();
    if (last === undefined) return [];
    if (others.length === 0 || random.chance(0.75)) return [dependOn(last, inputs[command])];
    return random.shuffled([dependOn(last, []), dependOn(random.pick(others), [])]);
  }

  #composeLine(job: string): string {
    const random = this.#random;
    const [file, other] = random.shuffled([...new Set([random.pick(FILES), ...FILES])]);
    const [folder, otherFolder] = random.shuffled(FOLDERS);
    const [target, text] = [random.pick(FILES), `${job}-${++this.#writes}`];
    return random.pick([
      `write ${target} ${text}`,
      `write ${target} ${text}`,
      `append ${target} ${text}`,
      `append ${target} ${text}`,
      `replace ${target} ${text}`,
      `copy ${file} ${other}`,
      `copy ${file} ${other}`,
      `rename ${file} ${other}`,
      `rename ${folder} ${otherFolder}`,
      `remove ${target}`,
      `remove ${folder}`,
      `symlink ${file} current.txt`,
      `hard_link ${file} ${other}`,
      `save step-${text}`,
      random.pick([
        `mkdir -p ${folder}/empty`,
        `make_executable ${target}`,
        `remove cache; write cache/entry ${text}`,
      ]),
    ]);
  }
}
