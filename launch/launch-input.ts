import type { JobId } from "../model/ids.ts";
import type { Attempt, JobSpec } from "../model/job/job.ts";
import type { Gpu, NetworkInterface } from "../model/node/inventory.ts";
import type { RdmaLink } from "./rdma.ts";

/** One node's part of a placed gang, and the paths on that node. */
export interface LaunchInput {
  readonly job: JobId;
  readonly spec: JobSpec;
  /** The values of the job's secrets. No path of the launch depends on them, see `revealForPaths`. */
  readonly secrets?: Readonly<Record<string, string>>;
  readonly attempt: Attempt;
  /** As in `Attempt`, of the one in `previousDir`. */
  readonly previousStartsInAttemptFolder?: boolean;
  /** Counts from 0, which is the head. */
  readonly partIndex: number;
  readonly paths: NodePaths;
  /** Only the node knows these: how many GPUs it has, and CUDA's numbers of the part's, unless they must go by UUID. */
  readonly gpus?: { readonly count: number; readonly indexes: readonly number[] | undefined };
  /** The node's GPUs, as `node show` lists them. */
  readonly nodeGpus?: readonly Gpu[];
  /** The node's current addresses. They matter only if the part's own has a label, such as `eth0:1`. */
  readonly addresses?: readonly NetworkInterface[];
}

/** All paths are absolute. */
export interface NodePaths {
  /** Names the runs of this mesh. */
  readonly meshId?: string;
  /** This attempt's own folder on this node. */
  readonly attemptDir: string;
  /**
   * A short path of the same folder without special characters, for programs that create sockets in it or split
   * paths. Default: `attemptDir`.
   */
  readonly shortAttemptDir?: string;
  /** Where all nodes of a job with a shared folder have the attempt folder of the first. */
  readonly sharedDir?: string;
  /** The folder of the attempt from which this one may continue, whether or not that attempt ran here; null for none. */
  readonly previousDir: string | null;
  /** Where the job's volumes are mounted; absent for a job without volumes. */
  readonly mountRoot?: string;
  /** Where those of its pool are mounted; absent for a pool without volumes. */
  readonly poolMountRoot?: string;
  /** The remote shell with which MPI starts its daemons: a path without special characters. */
  readonly rshProgram: string;
  /** The PATH of commands. Commands in a container use the image's PATH and HOME instead. */
  readonly path: string;
  readonly home: string;
  /** A folder of the account that outlasts its jobs. */
  readonly compileCache?: string;
  /** The folder with gpumesh.py. */
  readonly pythonModules?: string;
  /** The folder with the data sets of the node, for all jobs. */
  readonly dataSets?: string;
  /** The folder with the mount points of private data sets; absent if the node cannot mount. */
  readonly dataMounts?: string;
  /** The URL at which the node answers for the job's repositories of the hub; undefined for a job without any. */
  readonly hubEndpoint?: string | undefined;
  /** A file that tells NCCL how GPUs and network adapters are linked; undefined if the node has none. */
  readonly topologyFile?: string | undefined;
  /** The variables in the node's /etc/nccl.conf. */
  readonly ncclConf?: ReadonlyMap<string, string>;
  /** The node's active RDMA ports. */
  readonly rdmaLinks?: readonly RdmaLink[];
}

/** What one node needs to start its part. */
export interface PartLaunch {
  readonly kind: "launch";
  /** Empty on a node that only serves mpirun's remote shell. */
  readonly tasks: readonly TaskLaunch[];
  /** Sets up what the job's code needs, before the preparation; null if the job has no set-up. */
  readonly setup: TaskLaunch | null;
  /** Runs on each node before any task starts; null if the job has no preparation. */
  readonly preparation: TaskLaunch | null;
  /**
   * The programs that the tasks run, as names for PATH or as paths. Each node must have all of them after its
   * preparation.
   */
  readonly programs: readonly string[];
  /**
   * A shell line that each node runs after its preparation. If it calls `exit` with a code other than 0, the job cannot run,
   * and the line's output says why. Null for none.
   */
  readonly check: string | null;
  /** The ports on which this node's tasks listen. Other nodes already know them, so they must be free. */
  readonly ports: readonly number[];
  /** The node's environment. Commands that start here through the remote shell have exactly this one. */
  readonly environment: Readonly<Record<string, string>>;
  /** The variables in whose values `$` is plain text. */
  readonly literals: readonly string[];
  /** The variables whose values are the job's secrets. */
  readonly hidden: readonly string[];
  /** Words in front of every command, which adapt its environment to the node's files; empty if variables suffice. */
  readonly activation: readonly string[];
  /** Folders to create before the start, with their parents, in this order. */
  readonly directories: readonly string[];
  readonly files: readonly LaunchFile[];
  /** The folders of the node that the job names: its inputs and outputs, and the outputs of the previous attempt. */
  readonly folders: readonly string[];
  /** The folder for the files of standard output and error. */
  readonly logDirectory: string;
  /** The folder in which every command starts, including those of the remote shell. */
  readonly workingDirectory: string;
  /** Null for a job without a checkpoint directory. */
  readonly checkpoint: CheckpointFolder | null;
}

export interface CheckpointFolder {
  /** A shared one outlasts the attempt and its nodes, so the mesh neither copies nor restores it. */
  readonly kind: "replicated" | "shared";
  readonly path: string;
}

export interface TaskLaunch {
  /** `task-<index>`, `setup-<index>` or `preparation`. */
  readonly name: string;
  readonly index: number;
  /** `mpirun`, `rank 3`, `worker 0`, `ps 0`, `main`, `set-up` or `preparation`. */
  readonly label: string;
  /** The task never ends by itself, and gpumesh ends it with the job; absent for all others. */
  readonly serves?: true;
  /** The first word is looked up in the environment's PATH. */
  readonly argv: readonly string[];
  /** The whole environment: the node's variables and the task's own. */
  readonly environment: Readonly<Record<string, string>>;
  readonly stdoutName: string;
  readonly stderrName: string;
}

export interface LaunchFile {
  readonly path: string;
  readonly content: string;
  readonly mode: number;
}

/** The part cannot be prepared, and the whole gang is refused with this reason. */
export interface LaunchRefused {
  readonly kind: "refused";
  readonly reason: string;
}
