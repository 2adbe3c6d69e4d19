import { z } from "zod";
import type { ContainerImage } from "./container-image.ts";
import type { GpuKind } from "./gpu-kind.ts";
import { WHOLE_GPU, type GpuPart } from "./gpu-part.ts";
import { jobId, poolId } from "../ids.ts";
import { DEPENDENCY_RULES, NODE_LOSS_RULES, PRIORITIES, PRIORITY_POINTS_MAX } from "./job.ts";
import type {
  ArrayMember,
  Code,
  Dependency,
  ExitCodeRule,
  InputDirectory,
  JobData,
  NamedValue,
  NodeLimits,
  NodeShape,
  OutputDirectory,
} from "./job.ts";
import {
  count,
  GANG_NODES_MAX,
  LIST_ENTRIES_MAX,
  name,
  RESULT_COPIES_MAX,
  slotCount,
  text,
  time,
} from "../schema-words.ts";
import type { Secret, SecretValue } from "../secrets/secret.ts";
import type { Trial } from "./sweep.ts";
import { volume } from "./volume.ts";
import { CHECKPOINT_SAVERS } from "./checkpoint.ts";
import { CLUSTER_FRAMEWORKS, FRAMEWORK_LAUNCHERS, PYTORCH_BACKENDS, type Toolkit } from "./toolkit.ts";
import type { Account } from "../users/account.ts";
import { earlyStopping, metric } from "../metrics/metric.ts";
import { credentialSchema } from "../users/principal.ts";
import { ITEMS_MAX } from "./items.ts";

const jobNumber = z.int().min(1).transform(jobId);
const pythonScript = z.object({ interpreter: text, path: text, arguments: text });

const configFile = z.object({ configFile: text, arguments: text });

const toolkit: z.ZodType<Toolkit> = z.discriminatedUnion("kind", [
  z.object({ kind: z.literal("customToolkit"), commandLine: text }),
  z.object({ kind: z.literal("customMpi"), commandLine: text, processCount: count }),
  z.object({ kind: z.enum(["horovod", "chainer"]), script: pythonScript, processCount: count }),
  z.object({
    kind: z.enum(["cntk", "caffe"]),
    program: z.union([pythonScript, configFile]),
    processCount: count,
  }),
  z.object({ kind: z.literal("caffe2"), script: pythonScript }),
  z.object({
    kind: z.enum(FRAMEWORK_LAUNCHERS),
    script: pythonScript,
    processesPerNode: count.nullable(),
  }),
  z.object({
    kind: z.literal("everyNode"),
    commandLine: text,
    framework: z.enum(CLUSTER_FRAMEWORKS).exactOptional(),
    processesPerNode: count.nullable(),
  }),
  z.object({
    kind: z.literal("tensorFlow"),
    script: pythonScript.omit({ arguments: true }),
    masterArguments: text,
    workerArguments: text,
    serverArguments: text,
    workerCount: z.int().min(1),
    serverCount: count,
  }),
  z.object({
    kind: z.literal("pyTorch"),
    script: pythonScript,
    processCount: count,
    backend: z.enum(PYTORCH_BACKENDS),
  }),
]);

const gpuPart: z.ZodType<GpuPart> = z.discriminatedUnion("kind", [
  z.object({
    kind: z.literal("fraction"),
    thousandths: z
      .int()
      .min(1)
      .max(WHOLE_GPU - 1),
  }),
  z.object({ kind: z.literal("mig"), profile: name }),
]);

const memoryMiB = z.int().min(1).exactOptional();
const shape: z.ZodType<NodeShape> = z.discriminatedUnion("kind", [
  z.object({ kind: z.literal("wholeNode"), gpusAtLeast: count, memoryMiB }),
  z.object({
    kind: z.literal("share"),
    gpus: count,
    slots: slotCount,
    memoryMiB,
    part: gpuPart.exactOptional(),
  }),
]);

const gpuKind: z.ZodType<GpuKind> = z.discriminatedUnion("kind", [
  z.object({ kind: z.literal("name"), name: z.string().min(1).max(1_024) }),
  z.object({ kind: z.literal("memory"), leastGB: count, mostGB: count.nullable() }),
]);

const nodeLimits: z.ZodType<NodeLimits> = z.object({
  memoryMiB: z.int().min(1).exactOptional(),
  cpus: z.number().positive().exactOptional(),
  processes: z.int().min(1).exactOptional(),
  bestEffort: z.literal(true).exactOptional(),
  allowOomKills: z.literal(true).exactOptional(),
});

const namedValue: z.ZodType<NamedValue> = z.object({
  name: text,
  value: text,
  literal: z.literal(true).exactOptional(),
});

const [sealed, kept] = [z.object({ sealed: text }), z.object({ kept: text })];
const secretValue: z.ZodType<SecretValue> = z.union([sealed, kept]);
const secretVariable = { name: text, expand: z.literal(true).exactOptional() };
const secrets: z.ZodType<readonly Secret[]> = z
  .array(z.union([sealed.extend(secretVariable), kept.extend(secretVariable)]))
  .max(LIST_ENTRIES_MAX);

const codes = z.array(z.int()).max(LIST_ENTRIES_MAX);
const exitCodeRule: z.ZodType<ExitCodeRule> = z.discriminatedUnion("kind", [
  z.object({ kind: z.literal("any") }),
  z.object({ kind: z.literal("only"), codes }),
  z.object({ kind: z.literal("except"), codes }),
]);

const arrayMember: z.ZodType<ArrayMember> = z.object({
  array: jobNumber,
  index: count,
});

function listOf<T>(entry: z.ZodType<T>): z.ZodType<readonly T[]> {
  return z.array(entry).max(LIST_ENTRIES_MAX);
}

const container: z.ZodType<ContainerImage> = z.object({
  image: text,
  pull: z.literal("always").exactOptional(),
  checksTag: z.literal(true).exactOptional(),
  allowsOwnBuilds: z.literal(true).exactOptional(),
  shmBytes: z.int().min(1).exactOptional(),
  entrypoint: z.literal(true).exactOptional(),
  login: z.object({ username: text, password: secretValue }).exactOptional(),
});

const inputDirectory: z.ZodType<InputDirectory> = z.object({ id: name, path: text });

const outputDirectory: z.ZodType<OutputDirectory> = z.object({
  id: name,
  pathPrefix: text,
  pathSuffix: text,
  createNew: z.literal(false).exactOptional(),
});

const stored = z.object({
  id: z.string().regex(/^[0-9a-f]{64}$/),
  bytes: count,
  nodes: z.array(name).min(1).max(LIST_ENTRIES_MAX),
});
const code: z.ZodType<Code> = stored.extend({ tree: z.literal(true).exactOptional() });

const account: z.ZodType<Account> = z.discriminatedUnion("kind", [
  z.object({ kind: z.literal("mesh"), name, uid: z.int() }),
  z.object({ kind: z.literal("node"), name, system: z.literal(true).exactOptional() }),
]);

const jobData: z.ZodType<JobData> = z.object({
  name,
  path: text.exactOptional(),
  upload: z.literal(true).exactOptional(),
  isFile: z.literal(true).exactOptional(),
  from: text.exactOptional(),
  origin: z
    .object({
      job: z.int(),
      source: text,
      hasSecrets: z.literal(true).exactOptional(),
    })
    .exactOptional(),
  include: z.array(text).readonly().exactOptional(),
  exclude: z.array(text).readonly().exactOptional(),
  hub: z.object({ endpoint: text, commit: text, key: text, files: z.int(), bytes: z.int() }).exactOptional(),
  content: code.exactOptional(),
  isPrivate: z.literal(true).exactOptional(),
});

/** A job's uploaded Python environment. */
export const uploadedEnvironment = z.object({
  /** The user who submitted the job. Nodes refuse folders that another user has uploaded. */
  owner: name,
  /** Of the machine that it comes from, as Node names it: `x64`, `arm64`. */
  architecture: name,
  /** The environment itself, a venv's base interpreter, and editable installs. Each is mounted at its own path. */
  folders: z
    .array(
      z.object({
        path: text.regex(/^(?:\/(?!\.\.?(?:\/|$))[^/\p{Cc}]+)+$/u, "give a normalized absolute path"),
        content: stored,
      }),
    )
    .min(1)
    .max(64),
  /** The import roots of editable installs that are in the job's code, relative to it. */
  importPaths: listOf(text),
  /** The submitter's working directory. */
  submittedFrom: text.exactOptional(),
});

const dependency: z.ZodType<Dependency> = z.object({
  rule: z.enum(DEPENDENCY_RULES),
  job: jobNumber,
  member: arrayMember.exactOptional(),
});

const trial: z.ZodType<Trial> = z.object({
  sweep: jobNumber,
  index: count,
  parameters: z.record(name, z.union([text, z.number()])),
  metric: metric.exactOptional(),
  earlyStopping: earlyStopping.exactOptional(),
});

/** Everything in which the alternatives of one job may differ: what it runs on, and the processes that fit there. */
export const alternative = z.object({
  pool: name.transform(poolId),
  nodeCount: z.int().min(1).max(GANG_NODES_MAX),
  shape,
  /** The kind of every GPU on its nodes; absent for any kind. */
  gpu: gpuKind.exactOptional(),
  /** `CUDA_VISIBLE_DEVICES` names the GPUs by index; absent for UUIDs. */
  gpuIds: z.literal("index").exactOptional(),
  /** The job wants UUIDs, whatever its pool and packages suggest. */
  gpuUuids: z.literal(true).exactOptional(),
  /** Labels that each of its nodes must have: `key=value`, sorted; absent for any. */
  nodeLabels: listOf(name).exactOptional(),
  nodeNames: z
    .object({ only: listOf(name).exactOptional(), except: listOf(name).exactOptional() })
    .exactOptional(),
  /** Only in a submit, which turns it into the job's hold. */
  hold: z.literal(true).exactOptional(),
  /** The key of a label that has the same value on all of its nodes; absent if any nodes will do. */
  sameLabel: name.exactOptional(),
  /** Only machines that their cloud may take away, or only others; absent for any. */
  spot: z.enum(["only", "never"]).exactOptional(),
  /** The job goes to the emptiest nodes; absent if it goes to the fullest that have capacity. */
  spread: z.literal(true).exactOptional(),
  limits: nodeLimits.exactOptional(),
  toolkit,
});

/** All of a job but its components. */
const oneProgram = z.object({
  name,
  workspace: name,
  experiment: name,
  priority: z.union([z.enum(PRIORITIES), z.int().min(-PRIORITY_POINTS_MAX).max(PRIORITY_POINTS_MAX)]),
  ...alternative.shape,
  /** All ways in which the job may run, by preference, the preferred one first. Absent if there is only one. */
  alternatives: listOf(alternative).exactOptional(),
  /**
   * The alternatives on dedicated machines come last, in the same order as those on spot machines. They count only once
   * the job has left spot machines: see `LeaveSpot`.
   */
  prefersSpot: z.literal(true).exactOptional(),
  /** The number of the alternative that this spec goes by; absent for the preferred one. */
  alternative: count.exactOptional(),
  /** The user on each node that runs the job's commands; absent if each node decides. */
  runAs: name.exactOptional(),
  /** The job never runs as root or as the daemon's user: whoever submitted it has no rights on the machines. */
  confined: z.literal(true).exactOptional(),
  /** The submitter's account, for a job without `runAs`; absent if each node decides. */
  account: account.exactOptional(),
  /** The submitter's, by which admission has set `confined` and `account`. */
  credential: credentialSchema.exactOptional(),
  container: container.exactOptional(),
  /** A command line that sets up what the code needs, once for all jobs of a node that need the same. */
  setup: text.exactOptional(),
  /** The command and the preparation end at their first failed step, and pipes count, also in `setup`. Absent if `mayHideFailure` is false. */
  failFast: z.literal(true).exactOptional(),
  /** A line with syntax that only bash has runs in bash. Absent if `hasBashLine` is false. */
  detectBash: z.literal(true).exactOptional(),
  /**
   * The shell for all other lines, where the node has it. With this field, `failFast` also checks `wait` and names the failed
   * step. Admission sets it. Absent in a job from before format 11 and in its reruns, which have /bin/sh.
   */
  commandShell: z.enum(["bash", "sh"]).exactOptional(),
  /** A command line that runs on each node before any rank starts. */
  preparation: text.exactOptional(),
  environment: listOf(namedValue),
  secrets: secrets.exactOptional(),
  /** What each node mounts before any rank starts. */
  volumes: listOf(volume).exactOptional(),
  inputDirectories: listOf(inputDirectory),
  outputDirectories: listOf(outputDirectory),
  /** Where stdout and stderr files go; null keeps them in the attempt's own folder on each node. */
  stdOutErrPathPrefix: text.nullable(),
  /** Absolute folder in which every command starts; null is the copy of `code`, else the attempt's own folder. */
  workingDirectory: text.nullable(),
  /** All nodes use the first node's copy of the working directory. */
  sharedWorkingDirectory: z.literal(true).exactOptional(),
  /** The user's choice, or admission's for a gang. True comes with the field above, and gives the folder one path on all nodes. */
  shared: z.boolean().exactOptional(),
  /** At the submit, all nodes of its pools were on one machine, so they share that folder although they lack sshfs. */
  onOneMachine: z.literal(true).exactOptional(),
  /** The job's uploaded code; absent if the job uses only what its nodes have. */
  code: code.exactOptional(),
  /** The real path of the folder that `code` is a copy of, on the submitter's machine. Without `code`, the folder of the submit, if the job starts empty. */
  copiedFrom: text.exactOptional(),
  /** Who has submitted that copy first, and when. Reruns keep it. */
  copied: z.object({ by: name, at: time }).exactOptional(),
  /** The submitter's token for the job's `hf://` data sets. Only the node that downloads them gets it. */
  hubToken: z.object({ sealed: z.string() }).exactOptional(),
  /** The data sets that the job reads. */
  data: listOf(jobData).exactOptional(),
  /** On how many nodes the job's results are when it has ended; absent for the one that made them. */
  outputs: z.object({ keep: z.int().min(1).max(RESULT_COPIES_MAX) }).exactOptional(),
  /** How often a failed attempt is tried again. An attempt that its nodes interrupted does not count. */
  maxRetries: count,
  retryOn: exitCodeRule,
  /** Null leaves it to the mesh: `wait` while it has two nodes, because neither can tell which is cut off; else `restart`. */
  onNodeLost: z.enum(NODE_LOSS_RULES).nullable(),
  /** With false, the mesh never repeats an attempt that has started; see `forbidsRequeue`. */
  requeue: z.boolean().exactOptional(),
  /** The job fails when an attempt runs for longer; absent for no limit. */
  maxRunSeconds: z.int().min(1).exactOptional(),
  /** The job is not placed while this is set. `beginDue` removes it at this time (Unix ms). */
  begin: time.exactOptional(),
  /** By when the job must have ended (Unix ms); absent for no limit. */
  deadline: time.exactOptional(),
  /** An attempt by a later alternative ends after this time, once an earlier alternative fits. Absent for never. */
  moveUpAfterSeconds: count.exactOptional(),
  /** The grace period, as the text of a duration; absent for 30 s. */
  stopGrace: name.exactOptional(),
  /** As written; see `nodeTimeoutMs`. */
  nodeTimeout: name.exactOptional(),
  /** A command line that each node runs before SIGTERM, when a running attempt must leave its nodes. */
  onPreempt: text.exactOptional(),
  /** The job saves its work in time after SIGTERM, so preempting it loses little. */
  savesOnNotice: z.literal(true).exactOptional(),
  /**
   * The checkpoint directory; absent if the mesh replicates none. With `automatic`, snapshots are taken
   * between saves, until the job touches its mark. Without it, they are taken only at marks.
   */
  checkpoint: z
    .object({ path: text, savedBy: z.enum(CHECKPOINT_SAVERS), automatic: z.literal(true).exactOptional() })
    .exactOptional(),
  /** Shell words that are appended to the command of an attempt that restores a checkpoint. */
  resumeArgs: text.exactOptional(),
  /** The job from whose checkpoint this one starts, and the first job of that chain, whose paths it has. */
  resumes: z
    .object({
      job: jobNumber,
      first: jobNumber,
      /** It was submitted anew, with `resumeFrom`. */
      hasNewCode: z.literal(true).exactOptional(),
      /** Its components have the code and the setups of those of the first job. */
      hasSameSetups: z.literal(true).exactOptional(),
      /** It starts from the checkpoint that this attempt has not used; absent for the newest. */
      attempt: count.exactOptional(),
      /** It waits for that job's end, and takes the checkpoint at its first placement. Of an array, both numbers are arrays. */
      isAwaited: z.literal(true).exactOptional(),
    })
    .exactOptional(),
  /** The exported checkpoint from which the job starts while it has none of its own. */
  resumeBucket: volume.exactOptional(),
  /** The job's results go to this bucket, and its checkpoints at this interval. */
  export: z
    .object({
      bucket: volume,
      everySeconds: count,
      /** All nodes have one folder, so their files make one tree. */
      merge: z.boolean(),
    })
    .exactOptional(),
  /** Its snapshots also have the changes to its copy outside the checkpoint directory. Admission sets it. */
  keepsCopy: z.literal(true).exactOptional(),
  /** But a restart gets none of them until the job has written a file in that directory. Admission sets it. */
  restartsFresh: z.literal(true).exactOptional(),
  /** Patterns as in .gitignore, for entries of the checkpoint directory, and of the copy around it, that no snapshot has. */
  checkpointExclude: listOf(text).exactOptional(),
  /** A shell pattern below the checkpoint directory, for the file that ends each save. */
  checkpointMark: text.exactOptional(),
  /** At its time limit the job is requeued if the attempt has made a checkpoint; absent if it fails. */
  onTimeLimit: z.literal("requeue").exactOptional(),
  /** The jobs whose output files are laid over the working directory, in this order, unless it runs in place. `after` has them too. */
  inputsFrom: listOf(jobNumber).exactOptional(),
  /** The commit of the checkout from which the job was submitted. */
  git: z.object({ commit: name, dirty: z.literal(true).exactOptional() }).exactOptional(),
  /** The conda environment or venv on its nodes in which the job runs. */
  pythonEnvironment: z.object({ kind: z.enum(["conda", "venv"]), prefix: text }).exactOptional(),
  /** Absent if the nodes have `pythonEnvironment` themselves. */
  uploadedEnvironment: uploadedEnvironment.exactOptional(),
  /** After this time, `job show` reports a command that does nothing; null for never, absent for 10 minutes. */
  hangAfterSeconds: count.nullable().exactOptional(),
  /** Absent if a hang is only reported. */
  onHang: z.enum(["restart", "fail"]).exactOptional(),
  /** The defaults of its pool that the job has taken, as the pool file writes them. */
  fromPool: z.record(name, z.unknown()).exactOptional(),
  after: listOf(dependency).exactOptional(),
  /** The job also waits for its user's earlier jobs of the same name. */
  singleton: z.literal(true).exactOptional(),
  /** Its dependencies bring no files, except those of `inputsFrom` itself. */
  orderOnly: z.literal(true).exactOptional(),
  /**
   * It gets all versions of a table, and the later of its user's and a job's writes. `job://` gives its inherited files too.
   * The limit on its chain is checked at its start, and its chain brings no saves of the jobs that it resumes.
   * Admission sets it. Absent in a job from before format 11 and in its reruns.
   */
  mergesInputs: z.literal(true).exactOptional(),
  /** The first job or array that this one repeats, directly or through other reruns. */
  rerunOf: jobNumber.exactOptional(),
  /** The jobs, arrays and sweeps before it in its chain: see `withChain`. */
  follows: z
    .array(
      z.object({
        job: jobNumber,
        /** The checkpoint directory in which it resumes that job, and each job's patterns for what a restore lacks. */
        resumesIn: z.object({ path: text, exclusions: z.array(listOf(text)).readonly() }).exactOptional(),
        /** A task follows only its counterpart. */
        byTask: z.literal(true).exactOptional(),
        /** The user has not asked for that job's files, so no job is refused or fails if they are gone. */
        isOptional: z.literal(true).exactOptional(),
        /** This job resumes that one, or repeats its failed tasks. Only the jobs after this one get that one's files. */
        isContinued: z.literal(true).exactOptional(),
      }),
    )
    .exactOptional(),
  /** Contributors of its workspace may reach these ports without the right to run a command in the job. */
  expose: listOf(z.int()).exactOptional(),
  /** The job is a server. Its readiness check: a path for an HTTP GET, `port`, or a command line. */
  ready: z.union([text, z.object({ command: text })]).exactOptional(),
  /** As written; see `readyTimeoutMs`. */
  readyTimeout: name.exactOptional(),
  /** The items of a map, as `Items` in submit.proto describes them; absent for all other jobs. */
  items: z
    .object({
      content: code,
      count: z.int().min(1).max(ITEMS_MAX),
      batch: z.int().min(1),
      maxFailures: count,
      prefix: text,
      over: text.exactOptional(),
    })
    .exactOptional(),
  /** An array succeeds with up to so many failed tasks, and a map with so many failed items. One more stops it. */
  maxFailures: count.exactOptional(),
  /** The map fails for a failed item, unless `maxFailures` allows it. Without this, only its tasks' states count. */
  countsFailedItems: z.literal(true).exactOptional(),
  /** Which task of an array the job is; absent for a single job. */
  member: arrayMember.exactOptional(),
  /** Which trial of a sweep the job is; absent for all other jobs. */
  trial: trial.exactOptional(),
});

/** Everything in which the components of one job may differ. */
export const componentProperties = oneProgram
  .pick({
    container: true,
    setup: true,
    failFast: true,
    detectBash: true,
    commandShell: true,
    preparation: true,
    environment: true,
    secrets: true,
    pythonEnvironment: true,
    uploadedEnvironment: true,
    hangAfterSeconds: true,
    onHang: true,
    ready: true,
    readyTimeout: true,
  })
  .extend(alternative.omit({ hold: true }).shape);

/** A job as the parser of job files has normalised it: every default filled in, every number checked. */
export const jobSpec = oneProgram.extend({
  /** Which component of its job this is; absent in a job without components. See `components.ts`. */
  component: z
    .object({
      name,
      /** The number of the whole job; absent in its main component. */
      main: jobNumber.exactOptional(),
      /** An earlier component is in the same pool, where the whole counts as one job. */
      sharesPool: z.literal(true).exactOptional(),
    })
    .exactOptional(),
  /** Only in the main component: the others, in the order of the file. */
  sidecars: listOf(componentProperties.extend({ name })).exactOptional(),
});
