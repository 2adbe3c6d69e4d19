/** How the job's processes start; the names are Batch AI's. */
export type Toolkit =
  /** `commandLine` runs once, on the first node. */
  | { readonly kind: "customToolkit"; readonly commandLine: string }
  /** Every rank of an MPI job runs `commandLine`; gpumesh calls `mpirun`. */
  | { readonly kind: "customMpi"; readonly commandLine: string; readonly processCount: number }
  | { readonly kind: "horovod" | "chainer"; readonly script: PythonScript; readonly processCount: number }
  | {
      readonly kind: "cntk" | "caffe";
      readonly program: PythonScript | ConfigFile;
      readonly processCount: number;
    }
  | {
      readonly kind: "pyTorch";
      readonly script: PythonScript;
      readonly processCount: number;
      readonly backend: PyTorchBackend;
    }
  /** One process on each node. */
  | { readonly kind: "caffe2"; readonly script: PythonScript }
  | TensorFlow
  | NodeLauncher;

/** Runs once on each node, and starts the node's processes itself: one for each GPU if their number is null. */
export type NodeLauncher = { readonly processesPerNode: number | null } & (
  | { readonly kind: (typeof FRAMEWORK_LAUNCHERS)[number]; readonly script: PythonScript }
  | { readonly kind: "everyNode"; readonly commandLine: string; readonly framework?: ClusterFramework }
);

/** Frameworks whose cluster gpumesh sets up around any command line. */
export const CLUSTER_FRAMEWORKS = ["tensorflow", "jax", "ray"] as const;
export type ClusterFramework = (typeof CLUSTER_FRAMEWORKS)[number];

/** The values of `launcher` and `--launcher`. */
export const COMMAND_LAUNCHERS = [...CLUSTER_FRAMEWORKS, "horovod"] as const;
export type CommandLauncher = (typeof COMMAND_LAUNCHERS)[number];

export function usesFramework(toolkit: Toolkit, framework: ClusterFramework): boolean {
  return (toolkit.kind === "everyNode" ? toolkit.framework : toolkit.kind) === framework;
}

export const FRAMEWORK_LAUNCHERS = ["torchrun", "accelerate", "deepspeed", "jax", "ray"] as const;

/** Each process has the arguments of its role; the first worker is the master. */
export interface TensorFlow {
  readonly kind: "tensorFlow";
  readonly script: Omit<PythonScript, "arguments">;
  readonly masterArguments: string;
  readonly workerArguments: string;
  readonly serverArguments: string;
  readonly workerCount: number;
  /** Parameter servers, at most one on each node. */
  readonly serverCount: number;
}

/** How the ranks of a PyTorch job find and talk to each other. MPI starts them with mpirun. */
export const PYTORCH_BACKENDS = ["gloo", "nccl", "tcp", "mpi"] as const;
export type PyTorchBackend = (typeof PYTORCH_BACKENDS)[number];

export interface PythonScript {
  readonly interpreter: string;
  readonly path: string;
  /** Shell words, expanded on the node: they may contain `$AZ_BATCHAI_OUTPUT_MODEL` and the like. */
  readonly arguments: string;
}

/** A file in the toolkit's own language, which the toolkit's program runs. */
export interface ConfigFile {
  readonly configFile: string;
  /** As the arguments of a script. */
  readonly arguments: string;
}
