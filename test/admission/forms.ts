import type { Entries } from "../../jobfile/merge-patch.ts";
import type { PropertyWith } from "../../model/job/job-properties.ts";
import type { JobSpec } from "../../model/job/job.ts";

/** One value of a property as a job file has it, and the same in the entrances that have words of their own for it. */
export interface Form {
  /** A patch of a job that has only a name and a command. */
  readonly file: Entries;
  /** Of `run`, and of `job submit`. */
  readonly options?: string;
  readonly update?: string;
  readonly sbatch?: string;
  /** Keyword arguments. */
  readonly python?: string;
}

/** No job file gives these. test/cluster/jobs/ways-to-submit.long.test.ts compares the uploads. */
type Derived =
  | PropertyWith<{ shown: "never" }>
  | "code"
  | "pythonEnvironment"
  | "uploadedEnvironment"
  | "items"
  | "trial";
/** A node must read the bucket during the submit. */
type NeedsNode = "resumeBucket";

const INSTANT = "2100-01-01T00:00:00Z";
const SCRIPT_TOOLKITS = ["pyTorch", "horovod", "chainer", "caffe", "caffe2", "cntk", "tensorFlow"];
const checkpoint = "out";

/** Job 1, `first`, has ended with a checkpoint. Job 2, `second`, and the array 3 are queued. */
export const FORMS: Readonly<Record<Exclude<keyof JobSpec, Derived | NeedsNode>, readonly Form[]>> = {
  name: [{ file: { name: "007" }, options: "--name 007", update: "--name 007", sbatch: "-J 007" }],
  toolkit: [
    { file: { command: ["echo", "a b"] } },
    { file: { command: "torchrun --nnodes 2 t.py" } },
    { file: { launcher: "ray" }, options: "--launcher ray" },
    {
      file: { launcher: "horovod", nodes: 2, gpus: 2 },
      options: "--launcher horovod --set nodes=2 --set gpus=2",
    },
    { file: { command: null, customToolkitSettings: { commandLine: "other" } } },
    {
      file: { command: null, customMpiSettings: { commandLine: "train", processCount: 2 } },
      options: "--mpi --processes 2",
    },
    { file: { mpi: true, processes: 2 }, options: "--mpi --processes 2" },
    { file: { everyNode: true }, options: "--every-node" },
    { file: { command: null, launch: { everyNode: { commandLine: "train" } } }, options: "--every-node" },
    ...SCRIPT_TOOLKITS.map((name) => ({
      file: { command: null, [`${name}Settings`]: { pythonScriptFilePath: "t.py" } },
    })),
  ],
  nodeCount: [{ file: { nodes: 2 }, options: "--nodes 2", sbatch: "-N 2" }, { file: { nodeCount: 2 } }],
  maxRunSeconds: [
    ...["1.5h", "PT90M", "0-01:30:00"].map((time) => ({
      file: { time },
      options: `--time ${time}`,
      update: `--time ${time}`,
    })),
    {
      file: { constraints: { maxWallClockTime: "90m" } },
      sbatch: "-t 90",
      python: "time=timedelta(minutes=90)",
    },
  ],
  priority: [
    { file: { priority: -7 }, options: "--priority -7", update: "--priority -7", sbatch: "--nice=7" },
    { file: { priority: "high" }, options: "--priority high", python: "priority='high'" },
    { file: { schedulingPriority: "low" }, options: "--priority low", update: "--priority low" },
  ],
  shape: [
    { file: { gpus: 0.5 }, options: "--gpus 0.5" },
    { file: { gpusPerNode: 2, slotsPerNode: 3 }, options: "--gpus 2 --slots 3", sbatch: "--gres=gpu:2 -c 3" },
    { file: { slots: 3 }, options: "--slots 3" },
    { file: { wholeNodes: true, gpus: 1 }, sbatch: "--exclusive -G 1" },
    { file: { totalGpus: 4 } },
  ],
  gpu: [
    { file: { gpu: "h100:2" }, options: "--gpu h100:2", sbatch: "--gres=gpu:h100:2" },
    { file: { gpu: "24GB.." }, options: "--gpu 24GB.." },
  ],
  gpuIds: [{ file: { gpuIds: "index" }, options: "--gpu-ids index" }],
  gpuUuids: [{ file: { gpuIds: "uuid" }, options: "--gpu-ids uuid" }],
  limits: [
    { file: { memory: "64m" } },
    { file: { resources: { memory: "64m" } }, options: "--memory 64MiB" },
    { file: { resources: { memory: "64 MiB", bestEffort: true } }, sbatch: "--mem=64" },
  ],
  pool: [
    { file: { pool: "other" }, options: "--pool other", update: "--pool other", sbatch: "-p other" },
    { file: { cluster: { id: "/clusters/other" } }, sbatch: "--partition=other" },
  ],
  workspace: [{ file: { workspace: "vision" }, options: "--workspace vision" }],
  experiment: [{ file: { experiment: "1e3" }, options: "--set experiment=1e3" }],
  nodeLabels: [{ file: { nodeLabels: { rack: "1" } }, options: "--set nodeLabels.rack=1" }],
  nodeNames: [
    { file: { nodeNames: { only: ["one"], except: ["two"] } }, sbatch: "-w one -x two" },
    { file: { nodelist: ["one"], excludeNodes: ["two"] }, options: "--nodelist one --exclude-nodes two" },
  ],
  sameLabel: [{ file: { sameLabel: "rack" } }],
  spot: [{ file: { spot: "never" } }],
  prefersSpot: [{ file: { spot: "prefer" } }],
  spread: [{ file: { spread: true, gpus: 1 } }],
  alternatives: [
    { file: { alternatives: [{ pool: "other" }] } },
    { file: { nodes: "1:2" }, options: "--nodes 1:2" },
    { file: { nodeCount: 2, minNodeCount: 1 } },
  ],
  moveUpAfterSeconds: [{ file: { alternatives: [{ pool: "other" }], moveUpAfter: "1h" } }],
  sidecars: [{ file: { components: { gen: { ready: "port", pool: "other", gpus: 1 }, train: {} } } }],
  hold: [{ file: { hold: true }, options: "--set hold=yes", sbatch: "--hold" }],
  expose: [{ file: { expose: [6006, 8265] }, options: "--expose 6006,8265", update: "--expose 6006,8265" }],
  ready: [
    ...["/health", "port"].map((ready) => ({ file: { ready }, options: `--ready ${ready}` })),
    { file: { ready: { command: "test -e up" } } },
  ],
  readyTimeout: [{ file: { ready: "port", readyTimeout: "1h" }, options: "--ready port --ready-timeout 1h" }],
  orderOnly: [{ file: { orderOnly: true }, options: "--order-only", sbatch: "--order-only" }],
  singleton: [{ file: { singleton: true }, options: "--set singleton=yes", sbatch: "-d singleton" }],
  begin: [
    {
      file: { begin: INSTANT },
      options: "--begin 2100-01-01T01:00+01:00",
      update: `--begin ${INSTANT}`,
      sbatch: "--begin=2100-01-01",
      python: "begin=datetime(2100, 1, 1)",
    },
  ],
  deadline: [{ file: { deadline: INSTANT }, sbatch: "--deadline=2100-01-01" }],
  after: [
    { file: { after: [2] }, options: "--after second", sbatch: "-d afterok:2", python: "after='second'" },
    {
      file: { after: ["after:2"] },
      options: "--after after:second",
      sbatch: "-d afterany:2",
      python: "after='after:second'",
    },
    { file: { after: ["3_1"] }, options: "--after 3_1", sbatch: "-d afterok:3_1" },
  ],
  container: [
    { file: { image: "train:1" }, sbatch: "--container-image=train:1" },
    { file: { image: "train:1", pull: "always" }, options: "--image train:1 --pull always" },
    { file: { image: "train:1", entrypoint: true }, options: "--image train:1 --set entrypoint=true" },
    { file: { containerSettings: { imageSourceRegistry: { image: "train:1" }, shmSize: "1gb" } } },
  ],
  setup: [{ file: { setup: "make" }, options: "--setup make" }],
  preparation: [{ file: { jobPreparation: { commandLine: "make" } } }],
  environment: [
    { file: { env: { PY: "three" } }, options: "--env PY=three" },
    { file: { environmentVariables: { PY: "3.10" } }, options: "--env PY=3.10" },
    {
      file: {
        environmentVariables: [
          { name: "A", value: "a" },
          { name: "PRICE", value: "$5", literal: true },
        ],
      },
      python: "environment_variables={'A': 'a', 'PRICE': 'old'}, env={'PRICE': '$5'}",
    },
  ],
  secrets: [
    {
      file: { secrets: [{ name: "STORED" }] },
      options: "--secret STORED --env-file /dev/null",
      python: "secrets={'STORED': None}",
    },
  ],
  runAs: [{ file: { runAs: "ada" }, options: "--set runAs=ada" }],
  workingDirectory: [
    { file: { workdir: "/on/nodes" }, sbatch: "--chdir=/on/nodes" },
    { file: { workingDirectory: "/on/nodes" }, options: "--workdir /on/nodes", sbatch: "--chdir=/on/nodes" },
  ],
  shared: [
    { file: { shared: true }, options: "--shared" },
    { file: { shared: false }, options: "--no-shared" },
  ],
  sharedWorkingDirectory: [{ file: { sharedWorkingDirectory: true } }],
  data: [
    { file: { data: [{ name: "set" }] }, options: "--data set" },
    { file: { data: [{ name: "set", path: "/data" }] }, options: "--data set:/data" },
  ],
  inputsFrom: [
    { file: { inputsFrom: [2] }, options: "--inputs-from second", python: "inputs_from='second'" },
  ],
  volumes: [
    { file: { volumes: { in: "nfs://server/in" } }, options: "--volume in=nfs://server/in" },
    {
      file: { volumes: { in: { url: "nfs://server/in", readOnly: true } } },
      options: "--volume in=nfs://server/in,readOnly=true",
    },
    {
      file: {
        mountVolumes: {
          unmanagedFileSystems: [{ mountCommand: "mount -t nfs server:/in", relativeMountPath: "in" }],
        },
      },
    },
  ],
  inputDirectories: [
    { file: { inputDirectories: [{ id: "A", path: "/a" }] }, options: "--set inputDirectories.A.path=/a" },
  ],
  outputDirectories: [{ file: { outputDirectories: [{ id: "A", pathPrefix: "/a" }] } }],
  stdOutErrPathPrefix: [{ file: { stdOutErrPathPrefix: "/logs" } }],
  outputs: [{ file: { outputs: { keep: 2 } }, options: "--keep 2" }],
  export: [
    { file: { export: "s3://bucket/runs" }, options: "--export s3://bucket/runs" },
    {
      file: { export: { url: "s3://bucket/runs", user: "id", secret: "STORED", every: "30m" } },
      options: "--export s3://bucket/runs,user=id,secret=STORED,every=30m",
    },
  ],
  checkpoint: [
    { file: { checkpoint }, options: "--checkpoint out" },
    {
      file: { checkpoint: { path: "out", savedBy: "firstNode" } },
      options: "--checkpoint out --set checkpoint.savedBy=firstNode",
    },
  ],
  checkpointExclude: [
    {
      file: { checkpoint, checkpointExclude: ["*.tmp"] },
      options: "--checkpoint out --checkpoint-exclude *.tmp",
    },
  ],
  checkpointMark: [
    { file: { checkpoint, checkpointMark: "done" }, options: "--checkpoint out --checkpoint-mark done" },
  ],
  resumeArgs: [{ file: { checkpoint, resumeArgs: "last" }, options: "--checkpoint out --resume-args last" }],
  resumes: [{ file: { checkpoint, resumeFrom: 1 }, options: "--checkpoint out --resume-from 1" }],
  maxRetries: [
    { file: { retries: 2 } },
    { file: { maxRetries: 2 }, options: "--retries 2", python: "max_retries=2" },
  ],
  retryOn: [
    { file: { maxRetries: 1, retryOnExitCodes: [3] } },
    { file: { maxRetries: 1, failOnExitCodes: [3] } },
  ],
  stopGrace: [{ file: { stopGrace: "90s" }, sbatch: "--signal=USR1@90" }],
  onPreempt: [{ file: { onPreempt: "save" } }],
  failFast: [{ file: { setup: "a | b" } }, { file: { setup: "a | b", failFast: true } }],
  detectBash: [{ file: { setup: "echo {a,b}" } }, { file: { setup: "echo {a,b}", detectBash: true } }],
  commandShell: [{ file: { detectBash: false } }],
  savesOnNotice: [{ file: { savesOnNotice: true }, options: "--saves-on-notice" }],
  onTimeLimit: [
    { file: { checkpoint, onTimeLimit: "requeue" }, options: "--checkpoint out --on-time-limit requeue" },
  ],
  hangAfterSeconds: ["3m", "never"].map((hangAfter) => ({
    file: { hangAfter },
    options: `--hang-after ${hangAfter}`,
  })),
  onHang: [{ file: { onHang: "fail" }, options: "--on-hang fail" }],
  onNodeLost: [{ file: { onNodeLost: "fail" }, sbatch: "--no-requeue" }],
  requeue: [{ file: { requeue: false }, sbatch: "--no-requeue" }],
  nodeTimeout: [0, "1m"].map((nodeTimeout) => ({
    file: { nodeTimeout },
    options: `--node-timeout ${nodeTimeout}`,
  })),
  maxFailures: [
    {
      file: { array: "5", maxFailures: 2 },
      options: "--array 5 --max-failures 2",
      sbatch: "--array=5 --max-failures=2",
    },
  ],
  member: [{ file: { array: "5" }, options: "--array 5", sbatch: "--array=5" }],
};
