import type { JobSpec } from "./job.ts";

export interface Property {
  /**
   * How a job that is printed as a job file shows it. "translated" demands an entry in to-job-file.ts. With `leftOut`, a
   * comment names it by that word. "never" is for what the mesh or the command line derives anew at each submit.
   */
  readonly shown: "as it is" | "translated" | "never" | { readonly leftOut: string };
  /** Voters keep it in memory after the job's end. Absent if they then have it only on disk. */
  readonly kept?: "until removal" | "always";
  /** The names in a job file by which a pool may give it a default. An upload must not depend on it, unless the CLI asks the pool first. */
  readonly poolDefaults?: readonly string[];
  /** Each component of a job has it for itself, as `componentProperties` says. */
  readonly own?: true;
  /** In a job with components, only the main one has it. Sidecars inherit all else that is not `own`. */
  readonly mainOnly?: true;
}

/** One row for each property of a job. A printed job has them in this order, and so a pool applies its defaults. */
export const JOB_PROPERTIES = {
  name: { shown: "as it is", kept: "always" },
  toolkit: {
    shown: "translated",
    // A summary has only the beginning of the command, for searches.
    kept: "until removal",
    own: true,
  },
  failFast: { shown: "translated", own: true },
  detectBash: { shown: "translated", own: true },
  commandShell: { shown: "translated", own: true },
  nodeCount: { shown: "translated", kept: "always", own: true },
  // The scheduler learns from ended jobs how much of their time limits they use, and which GPUs they ask for.
  maxRunSeconds: { shown: "translated", kept: "until removal", poolDefaults: ["time"] },
  priority: { shown: "translated", kept: "always", poolDefaults: ["priority"] },
  shape: { shown: "translated", kept: "always", poolDefaults: ["gpus", "gpu", "slotsPerNode"], own: true },
  gpu: { shown: "translated", kept: "until removal", poolDefaults: ["gpu"], own: true },
  gpuIds: { shown: "as it is", own: true },
  gpuUuids: { shown: "translated", own: true },
  limits: { shown: "translated", poolDefaults: ["resources"], own: true },

  // Where and when it runs
  pool: { shown: "translated", kept: "always", own: true },
  workspace: { shown: "translated", kept: "always" },
  experiment: { shown: "translated", kept: "always" },
  nodeLabels: { shown: "translated", own: true },
  nodeNames: { shown: "translated", own: true },
  sameLabel: { shown: "as it is", own: true },
  spot: { shown: "as it is", poolDefaults: ["spot"], own: true },
  prefersSpot: { shown: "translated", mainOnly: true },
  spread: { shown: "as it is", poolDefaults: ["spread"], own: true },
  alternatives: { shown: { leftOut: "alternatives" }, mainOnly: true },
  alternative: { shown: "never", mainOnly: true },
  moveUpAfterSeconds: { shown: { leftOut: "moveUpAfter" }, mainOnly: true },
  hold: { shown: "as it is", mainOnly: true },
  begin: { shown: "translated", mainOnly: true },
  deadline: { shown: "translated", mainOnly: true },
  after: { shown: "translated", mainOnly: true },
  // Later jobs find their chain by these.
  singleton: { shown: "as it is", kept: "until removal", mainOnly: true },
  orderOnly: { shown: "as it is", kept: "always", mainOnly: true },
  mergesInputs: { shown: "never", mainOnly: true },
  follows: { shown: "never", kept: "always", mainOnly: true },
  rerunOf: { shown: "never", kept: "always", mainOnly: true },

  // Its software and its account. Nodes ask which uploads of ended jobs they must still keep.
  code: { shown: { leftOut: "code" }, kept: "until removal" },
  copiedFrom: { shown: "never", kept: "always", mainOnly: true },
  copied: { shown: "never", kept: "always", mainOnly: true },
  git: { shown: "never" },
  pythonEnvironment: { shown: { leftOut: "pythonEnvironment" }, own: true },
  uploadedEnvironment: { shown: { leftOut: "pythonEnvironment" }, kept: "until removal", own: true },
  container: { shown: "translated", own: true },
  setup: { shown: "as it is", kept: "until removal", own: true },
  preparation: { shown: "translated", own: true },
  environment: { shown: "translated", own: true },
  secrets: { shown: { leftOut: "secrets" }, own: true },
  runAs: { shown: "as it is" },
  account: { shown: "never" },
  confined: { shown: "never" },
  credential: { shown: "never" },
  expose: { shown: "as it is" },
  ready: { shown: "as it is", own: true },
  readyTimeout: { shown: "as it is", own: true },

  // Its files
  workingDirectory: { shown: "translated" },
  shared: { shown: "as it is", poolDefaults: ["shared"] },
  sharedWorkingDirectory: { shown: "translated" },
  onOneMachine: { shown: "never" },
  hubToken: { shown: "never", mainOnly: true },
  data: { shown: "translated", kept: "until removal" },
  items: { shown: { leftOut: "items" }, kept: "until removal", mainOnly: true },
  inputsFrom: { shown: "translated", kept: "until removal" },
  volumes: { shown: { leftOut: "volumes" } },
  inputDirectories: { shown: "as it is" },
  outputDirectories: { shown: "translated" },
  stdOutErrPathPrefix: { shown: "as it is" },
  outputs: { shown: "as it is", kept: "until removal", poolDefaults: ["outputs"] },
  export: { shown: { leftOut: "export" }, kept: "until removal", poolDefaults: ["export"], mainOnly: true },

  // Checkpoints and restarts
  checkpoint: { shown: "translated", mainOnly: true },
  keepsCopy: { shown: "never", mainOnly: true },
  restartsFresh: { shown: "never", mainOnly: true },
  // A chain passes on the saves that a resumed checkpoint has left out.
  checkpointExclude: { shown: "as it is", kept: "until removal", mainOnly: true },
  checkpointMark: { shown: "as it is", mainOnly: true },
  resumeArgs: { shown: "as it is", mainOnly: true },
  resumes: { shown: { leftOut: "resumeFrom" }, mainOnly: true },
  resumeBucket: { shown: { leftOut: "resumeFrom" }, mainOnly: true },
  maxRetries: { shown: "translated", kept: "always", poolDefaults: ["maxRetries"] },
  retryOn: { shown: "translated" },
  maxFailures: { shown: "as it is", kept: "always", mainOnly: true },
  countsFailedItems: { shown: "never", kept: "always", mainOnly: true },
  stopGrace: { shown: "as it is", poolDefaults: ["stopGrace"] },
  onPreempt: { shown: "as it is", mainOnly: true },
  savesOnNotice: { shown: "as it is", mainOnly: true },
  onTimeLimit: { shown: "as it is", poolDefaults: ["onTimeLimit"] },
  hangAfterSeconds: { shown: "translated", poolDefaults: ["hangAfter"], own: true },
  onHang: { shown: "as it is", poolDefaults: ["onHang"], own: true },
  onNodeLost: { shown: "as it is", poolDefaults: ["onNodeLost"] },
  requeue: { shown: "as it is" },
  nodeTimeout: { shown: "as it is", poolDefaults: ["nodeTimeout"] },

  // Where it comes from
  member: { shown: { leftOut: "array" }, kept: "always", mainOnly: true },
  trial: { shown: { leftOut: "sweep" }, kept: "always", mainOnly: true },
  fromPool: { shown: "never" },
  component: { shown: "never", kept: "always" },
  sidecars: { shown: "translated", mainOnly: true },
} as const satisfies Record<keyof JobSpec, Property>;

type Rows = typeof JOB_PROPERTIES;

/** The properties whose rows have these values. */
export type PropertyWith<Values> = {
  [Name in keyof Rows]: Rows[Name] extends Values ? Name : never;
}[keyof Rows];

export type PoolDefault = Rows[PropertyWith<{ poolDefaults: unknown }>]["poolDefaults"][number];

export const PROPERTY_ROWS = Object.entries(JOB_PROPERTIES) as readonly (readonly [
  keyof JobSpec,
  Property,
])[];
