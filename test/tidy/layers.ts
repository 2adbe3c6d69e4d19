/**
 * Who may import whom. This table is the only place that says it: test/tidy.test.ts checks it on the resolved path of
 * every import, and oxlint.config.ts derives from it what an editor can show while typing.
 */
export type Layer = {
  /** The folder of the layer, or a file without its extension. The longest name that fits a path is its layer. */
  readonly name: string;
  /** The layers it may import besides itself. */
  readonly mayImport: readonly string[];
  /** Further layers that the tests of a pure layer may import. */
  readonly testsMayImport?: readonly string[];
  /** A pure layer computes values from values: no clock, randomness, input, output or waiting. */
  readonly pure: boolean;
};

/** The part of `runtime/` that pure layers may import. All other layers may import all of it. */
export const PURE_RUNTIME: readonly string[] = [
  "runtime/backoff",
  "runtime/byte-size",
  "runtime/errors",
  "runtime/failure-reason",
];

const schedulerLayers: readonly Layer[] = [
  pure("model", []),
  pure("state", ["model"]),
  pure("scheduler/placement", ["model", "state"]),
  pure("scheduler/queue", ["model", "state", "scheduler/placement"]),
  {
    ...pure("scheduler/preempt", ["migration", "model", "state", "scheduler/placement"]),
    testsMayImport: ["scheduler/cycle", "scheduler/explain"],
  },
  pure("scheduler/autoscale", [
    "model",
    "state",
    "scheduler/placement",
    "scheduler/queue",
    "scheduler/preempt",
  ]),
  pure("scheduler/prefetch", [
    "model",
    "state",
    "scheduler/placement",
    "scheduler/queue",
    "scheduler/preempt",
    "scheduler/autoscale",
  ]),
  pure("scheduler/explain", [
    "model",
    "jobfile",
    "state",
    "scheduler/placement",
    "scheduler/queue",
    "scheduler/preempt",
  ]),
  pure("jobfile", ["model", "launch"]),
  pure("scheduler/admission", ["migration", "model", "state", "scheduler/explain", "jobfile", "launch"]),
  pure("launch", ["model"]),
];
const belowCycle = schedulerLayers.map((layer) => layer.name);
const wholeScheduler = [...belowCycle, "scheduler/cycle", "scheduler/simulate"];
const VIEW_OF_THE_SCHEDULER = ["model", "jobfile", "scheduler/explain"];

const BELOW_ARTIFACTS = [
  "daemon/hub",
  "daemon/executor",
  "daemon/guarded-fs",
  "daemon/mesh",
  "daemon/security",
  "daemon/workers",
  "proto",
  "model",
  "transfer",
];

const daemonLayers: readonly Layer[] = [
  layer("daemon/guarded-fs", ["package"]),
  { name: "daemon/raft/consensus", mayImport: [], pure: true },
  pure("daemon/hardware/nvidia-smi-parser", ["model"]),
  layer("daemon/raft", ["daemon/raft/consensus", "daemon/mesh", "proto"]),
  layer("daemon/mesh", ["daemon/security", "proto", "transfer", "model"]),
  pure("daemon/voters", ["model", "state"]),
  layer("daemon/state-store", ["migration", "daemon/raft", "daemon/voters", "model", "state"]),
  layer("daemon/backup", ["migration", "daemon/guarded-fs", "daemon/state-store", "model", "state"]),
  layer("daemon/cloud", ["daemon/hardware", "daemon/setup", "model"]),
  layer("daemon/notify", ["daemon/executor", "daemon/security", "daemon/state-store", "model", "state"]),
  layer("daemon/leader", [
    "daemon/orders",
    "daemon/backup",
    "daemon/notify",
    "daemon/cloud",
    "daemon/state-store",
    "daemon/voters",
    "daemon/mesh",
    "daemon/security",
    "proto",
    ...wholeScheduler,
  ]),
  layer("daemon/executor", ["daemon/guarded-fs", "model"]),
  layer("daemon/executor/fork-server/main", ["daemon/executor", "package"]),
  layer("daemon/hardware", ["daemon/guarded-fs", "model", "daemon/hardware/nvidia-smi-parser"]),
  layer("daemon/agent", [
    "daemon/hub",
    "migration",
    "daemon/artifacts",
    "transfer",
    "daemon/mesh",
    "daemon/guarded-fs",
    "daemon/executor",
    "daemon/hardware",
    "proto",
    "model",
    "launch",
  ]),
  layer("daemon/hub", ["model", "transfer"]),
  layer("daemon/api", [
    "daemon/hub",
    "migration",
    "daemon/orders",
    "daemon/backup",
    "daemon/installer",
    "daemon/state-store",
    "daemon/voters",
    "daemon/mesh",
    "daemon/security",
    "proto",
    "scheduler/admission",
    "state",
    ...VIEW_OF_THE_SCHEDULER,
  ]),
  layer("daemon/workers", ["transfer"]),
  layer("daemon/workers/worker-main", [
    "daemon/buckets",
    "daemon/workers",
    "daemon/artifacts",
    "daemon/checkpoints",
    "daemon/volumes",
    "package",
    "transfer",
  ]),
  layer("daemon/artifacts", BELOW_ARTIFACTS),
  layer("daemon/checkpoints", [
    "daemon/buckets",
    "daemon/agent",
    "daemon/artifacts",
    "launch",
    ...BELOW_ARTIFACTS,
  ]),
  layer("daemon/checkpoints/snapshots/lane-main", ["daemon/checkpoints", "package"]),
  layer("daemon/volumes", ["daemon/buckets", "daemon/agent", "launch", ...BELOW_ARTIFACTS]),
  layer("daemon/buckets", ["daemon/artifacts", ...BELOW_ARTIFACTS]),
  layer("daemon/orders", ["daemon/mesh", "daemon/security", "proto", "model", "state"]),
  layer("daemon/security", ["model"]),
  layer("daemon/installer", ["daemon/security", "package"]),
  layer("daemon/http", [
    "daemon/api",
    "daemon/installer",
    "daemon/mesh",
    "daemon/security",
    "daemon/setup",
    "daemon/state-store",
    "package",
    "proto",
    "scheduler/admission",
    "state",
    ...VIEW_OF_THE_SCHEDULER,
  ]),
  layer("daemon/disk-space", [
    "daemon/artifacts",
    "daemon/checkpoints",
    "daemon/workers",
    "daemon/agent",
    "daemon/executor",
    "daemon/guarded-fs",
    "daemon/hardware",
    "daemon/mesh",
    "daemon/setup",
    "proto",
    "launch",
    "model",
  ]),
  layer("daemon/node", [
    "daemon/disk-space",
    "daemon/workers",
    "daemon/buckets",
    "daemon/agent",
    "daemon/api",
    "daemon/cloud",
    "daemon/executor",
    "daemon/guarded-fs",
    "daemon/hardware",
    "daemon/hardware/nvidia-smi-parser",
    "daemon/mesh",
    "daemon/security",
    "daemon/setup",
    "daemon/artifacts",
    "daemon/checkpoints",
    "daemon/volumes",
    "transfer",
    "daemon/state-store",
    "proto",
    "model",
  ]),
  layer("daemon/setup", [
    "migration",
    "daemon/installer",
    "daemon/mesh",
    "daemon/security",
    "proto",
    "model",
  ]),
];

const codeOfTheProject: readonly Layer[] = [
  ...schedulerLayers,
  pure("migration", ["model", "state"]),
  pure("scheduler/cycle", belowCycle),
  pure("scheduler/simulate", [...belowCycle, "scheduler/cycle"]),
  ...daemonLayers,
  layer("daemon/main", [
    "slurm/node",
    "package",
    ...daemonLayers.map(({ name }) => name),
    "model",
    "scheduler/simulate",
    "proto",
  ]),
  layer("daemon/commands", [
    "daemon/main",
    "package",
    ...daemonLayers.map(({ name }) => name),
    "model",
    "scheduler/simulate",
    "proto",
  ]),
  { name: "runtime", mayImport: PURE_RUNTIME, pure: false },
  ...PURE_RUNTIME.map((name) => ({ name, mayImport: [], pure: true })),
  layer("proto", []),
  layer("transfer", ["model"]),
  layer("package", []),
  { name: "site", mayImport: [], pure: false },
  // Its code runs in browsers: of the wire it may take only types, and of the model only the reader of metrics.
  { name: "dashboard", mayImport: ["proto", "model"], pure: false },
  layer("cli", [
    "migration",
    "package",
    ...VIEW_OF_THE_SCHEDULER,
    "launch",
    "scheduler/simulate",
    "proto",
    "transfer",
    "slurm/model",
  ]),
  layer("slurm/model", ["proto", "model", "jobfile", "launch"]),
  layer("slurm/node", [
    "daemon/artifacts",
    "slurm/model",
    "daemon/agent",
    "daemon/executor",
    "daemon/guarded-fs",
    "daemon/mesh",
    "proto",
    "launch",
    "model",
  ]),
];

export const layers: readonly Layer[] = [
  ...codeOfTheProject,
  layer(
    "test",
    codeOfTheProject.map(({ name }) => name),
  ),
  layer("oxlint.config", ["test"]),
  layer("vitest.config", ["test"]),
];

/** The layer that the file at `path` stands in, if any. */
export function layerOf(path: string, table: readonly Layer[] = layers): Layer | undefined {
  return table
    .filter(({ name }) => path.startsWith(`${name}/`) || path.startsWith(`${name}.`))
    .reduce<Layer | undefined>(
      (best, layer) => (best && best.name.length > layer.name.length ? best : layer),
      undefined,
    );
}

/** Packages without a clock, randomness, input or output of their own; a pure layer may import no others. */
export const PURE_PACKAGES: readonly string[] = [
  "fast-xml-parser",
  "minimatch/raw",
  "sorted-btree",
  "unbash",
  "yaml",
  "zod",
];

/** Globals whose value or effect depends on more than their arguments, or that wait. */
export const IMPURE_GLOBALS: readonly string[] = [
  "Date",
  "Intl",
  "Promise",
  "clearImmediate",
  "clearInterval",
  "clearTimeout",
  "console",
  "crypto",
  "fetch",
  "globalThis",
  "performance",
  "process",
  "queueMicrotask",
  "require",
  "setImmediate",
  "setInterval",
  "setTimeout",
];

/** Methods whose answer depends on the machine's language settings, so two voters could disagree. */
export const IMPURE_METHODS: readonly string[] = [
  "localeCompare",
  "toLocaleLowerCase",
  "toLocaleString",
  "toLocaleUpperCase",
];

function layer(name: string, mayImport: readonly string[]): Layer {
  return { name, mayImport: [...mayImport, "runtime", ...PURE_RUNTIME], pure: false };
}

function pure(name: string, mayImport: readonly string[]): Layer {
  return { name, mayImport: [...mayImport, ...PURE_RUNTIME], pure: true };
}
