import { isInProject } from "../data/project-data.ts";
import type { Feature } from "../format.ts";
import type { JobSpec } from "./job.ts";

/** A use of a property that older daemons would ignore. The mesh refuses it until all of them have the feature. */
export interface FormatNeed {
  readonly feature: Feature;
  /** For the refusal: "a begin time". */
  readonly what: string;
  /** In a job file; by default the property's name. */
  readonly path?: string;
  /** By default, any value of the property needs the feature. */
  readonly when?: (spec: JobSpec) => boolean;
}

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
  readonly needs?: readonly FormatNeed[];
}

/** One row for each property of a job. A printed job has them in this order, and so a pool applies its defaults. */
export const JOB_PROPERTIES = {
  name: { shown: "as it is", kept: "always" },
  toolkit: {
    shown: "translated",
    // A summary has only the beginning of the command, for searches.
    kept: "until removal",
    needs: [
      {
        feature: "frameworks",
        what: "a launcher",
        path: "launcher",
        when: ({ toolkit }) => toolkit.kind === "everyNode" && toolkit.framework !== undefined,
      },
    ],
  },
  nodeCount: { shown: "translated", kept: "always" },
  // The scheduler learns from ended jobs how much of their time limits they use, and which GPUs they ask for.
  maxRunSeconds: { shown: "translated", kept: "until removal", poolDefaults: ["time"] },
  priority: { shown: "translated", kept: "always", poolDefaults: ["priority"] },
  shape: {
    shown: "translated",
    kept: "always",
    poolDefaults: ["gpus", "gpu", "slotsPerNode"],
    needs: [
      { feature: "slotShares", what: "fractional slots", path: "slotsPerNode", when: hasFractionalSlots },
    ],
  },
  gpu: { shown: "translated", kept: "until removal", poolDefaults: ["gpu"] },
  gpuIds: { shown: "as it is" },
  gpuUuids: { shown: "translated" },
  limits: {
    shown: "translated",
    poolDefaults: ["resources"],
    needs: [
      {
        feature: "batchScripts",
        what: "best-effort resource limits",
        path: "resources.bestEffort",
        when: ({ limits }) => limits?.bestEffort === true,
      },
    ],
  },

  // Where and when it runs
  pool: { shown: "translated", kept: "always" },
  workspace: { shown: "translated", kept: "always" },
  experiment: { shown: "translated", kept: "always" },
  nodeLabels: { shown: "translated" },
  nodeNames: { shown: "as it is", needs: [{ feature: "nodeNames", what: "node selection by name" }] },
  sameLabel: { shown: "as it is" },
  spot: {
    shown: "as it is",
    poolDefaults: ["spot"],
    needs: [{ feature: "autoscaling", what: "a choice between spot and dedicated machines" }],
  },
  prefersSpot: { shown: "translated" },
  spread: { shown: "as it is", poolDefaults: ["spread"] },
  alternatives: { shown: { leftOut: "alternatives" } },
  alternative: { shown: "never" },
  moveUpAfterSeconds: { shown: { leftOut: "moveUpAfter" } },
  hold: { shown: "as it is", needs: [{ feature: "heldSubmit", what: "a job submitted on hold" }] },
  begin: { shown: "translated", needs: [{ feature: "jobChanges", what: "a begin time" }] },
  deadline: { shown: "translated" },
  after: {
    shown: "translated",
    needs: [
      {
        feature: "pipelines",
        what: "afterstart",
        when: ({ after = [] }) => after.some(({ rule }) => rule === "afterstart"),
      },
      {
        feature: "taskDependencies",
        what: "aftercorr",
        when: ({ after = [] }) => after.some(({ rule }) => rule === "aftercorr"),
      },
    ],
  },
  singleton: { shown: "as it is", needs: [{ feature: "singletons", what: "a singleton" }] },

  // Its software and its account. Nodes ask which uploads of ended jobs they must still keep.
  code: { shown: { leftOut: "code" }, kept: "until removal" },
  git: { shown: "never" },
  pythonEnvironment: { shown: { leftOut: "pythonEnvironment" } },
  uploadedEnvironment: { shown: { leftOut: "pythonEnvironment" }, kept: "until removal" },
  container: {
    shown: "translated",
    needs: [
      {
        feature: "environments",
        what: "an image's entry point",
        path: "containerSettings.entrypoint",
        when: ({ container }) => container?.entrypoint === true,
      },
      {
        feature: "imageDigests",
        what: "a pull policy",
        path: "containerSettings.pull",
        when: ({ container }) => container?.pull !== undefined,
      },
    ],
  },
  setup: { shown: "as it is", needs: [{ feature: "uploads", what: "a setup command" }] },
  preparation: { shown: "translated" },
  environment: {
    shown: "translated",
    needs: [
      {
        feature: "literalValues",
        what: "a literal $ in a value",
        path: "environmentVariables",
        when: ({ environment }) => environment.some(({ literal }) => literal),
      },
    ],
  },
  secrets: { shown: { leftOut: "secrets" } },
  runAs: { shown: "as it is" },
  account: { shown: "never" },
  confined: { shown: "never" },
  credential: { shown: "never" },

  // Its files
  workingDirectory: { shown: "as it is" },
  shared: {
    shown: "as it is",
    poolDefaults: ["shared"],
    needs: [{ feature: "sharedFolder", what: "the choice of a shared folder" }],
  },
  sharedWorkingDirectory: {
    shown: "translated",
    needs: [{ feature: "batchScripts", what: "a shared working directory" }],
  },
  data: {
    shown: "translated",
    kept: "until removal",
    needs: [
      {
        feature: "projectData",
        what: "a data set at a relative path",
        when: ({ data = [] }) => data.some(isInProject),
      },
    ],
  },
  items: { shown: { leftOut: "items" }, kept: "until removal" },
  inputsFrom: { shown: "translated", needs: [{ feature: "pipelines", what: "inputs from another job" }] },
  volumes: {
    shown: { leftOut: "volumes" },
    needs: [
      { feature: "volumes", what: "volumes" },
      {
        feature: "buckets",
        what: "gs:// or a cloud identity",
        when: ({ volumes = [] }) => volumes.some(({ kind, identity }) => kind === "gcs" || identity),
      },
    ],
  },
  inputDirectories: { shown: "as it is" },
  outputDirectories: { shown: "translated" },
  stdOutErrPathPrefix: { shown: "as it is" },
  outputs: { shown: "as it is", kept: "until removal", poolDefaults: ["outputs"] },
  export: {
    shown: { leftOut: "export" },
    kept: "until removal",
    poolDefaults: ["export"],
    needs: [{ feature: "buckets", what: "an export" }],
  },

  // Checkpoints and restarts
  checkpoint: {
    shown: "translated",
    needs: [
      {
        feature: "trees",
        what: "automatic checkpoints",
        when: ({ checkpoint }) => checkpoint?.automatic === true,
      },
    ],
  },
  checkpointExclude: { shown: "as it is", needs: [{ feature: "snapshots", what: "exclude patterns" }] },
  checkpointMark: { shown: "as it is", needs: [{ feature: "namedMarks", what: "a named mark" }] },
  resumeArgs: { shown: "as it is", needs: [{ feature: "resume", what: "arguments for resuming" }] },
  resumes: {
    shown: { leftOut: "resumeFrom" },
    needs: [
      {
        feature: "snapshots",
        what: "a resume with new code",
        path: "resumeFrom",
        when: ({ resumes }) => resumes?.hasNewCode === true,
      },
    ],
  },
  resumeBucket: { shown: { leftOut: "resumeFrom" } },
  maxRetries: { shown: "translated", kept: "always", poolDefaults: ["maxRetries"] },
  retryOn: { shown: "translated" },
  stopGrace: { shown: "as it is", poolDefaults: ["stopGrace"] },
  onPreempt: { shown: "as it is", needs: [{ feature: "batchScripts", what: "a command for preemption" }] },
  savesOnNotice: { shown: "as it is" },
  onTimeLimit: {
    shown: "as it is",
    poolDefaults: ["onTimeLimit"],
    needs: [{ feature: "timeLimitRequeue", what: "requeue" }],
  },
  hangAfterSeconds: { shown: "translated", poolDefaults: ["hangAfter"] },
  onHang: {
    shown: "as it is",
    poolDefaults: ["onHang"],
    needs: [{ feature: "hangs", what: "an action for hangs" }],
  },
  onNodeLost: { shown: "as it is", poolDefaults: ["onNodeLost"] },
  requeue: { shown: "as it is", needs: [{ feature: "noRequeue", what: "a rule for requeueing" }] },
  nodeTimeout: {
    shown: "as it is",
    poolDefaults: ["nodeTimeout"],
    needs: [{ feature: "pause", what: "a node timeout" }],
  },

  // Where it comes from
  member: { shown: { leftOut: "array" }, kept: "always" },
  trial: { shown: { leftOut: "sweep" }, kept: "always" },
  fromPool: { shown: "never" },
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

function hasFractionalSlots(spec: JobSpec): boolean {
  return [spec, ...(spec.alternatives ?? [])].some(
    ({ shape }) => shape.kind === "share" && shape.slots % 1 > 0,
  );
}
