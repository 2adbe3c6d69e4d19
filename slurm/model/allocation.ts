import { defined } from "../../model/defined.ts";
import { parseArray } from "../../jobfile/array-syntax.ts";
import { indexesOf } from "../../model/index-set.ts";
import type { Variables } from "./exports.ts";
import type { Options } from "./options.ts";
import { CLUSTER_NAME } from "./queries/cluster.ts";
import { readResources, spreadTasks, taskCount } from "./resources.ts";

/** A job's attempt in Slurm's terms. */
export interface Allocation {
  readonly job: number;
  readonly array: { readonly array: number; readonly index: number } | undefined;
  readonly partition: string;
  readonly restarts: number;
  readonly nodes: readonly AllocatedNode[];
}

export interface AllocatedNode {
  /** Its name in Slurm's variables. That is an address, because scripts connect to it and names need not resolve. */
  readonly address: string;
  /** Its name in the mesh. */
  readonly name: string;
  readonly hostname: string;
  /** Its name in MPI's host files. */
  readonly mpiName: string;
  readonly cpus: number;
  readonly gpus: number;
}

/** Options whose values sbatch(1) puts into variables as they are. */
const VARIABLE_OF_OPTION = {
  "job-name": "SLURM_JOB_NAME",
  account: "SLURM_JOB_ACCOUNT",
  qos: "SLURM_JOB_QOS",
  "ntasks-per-node": "SLURM_NTASKS_PER_NODE",
  "ntasks-per-gpu": "SLURM_NTASKS_PER_GPU",
  "ntasks-per-core": "SLURM_NTASKS_PER_CORE",
  "cpus-per-task": "SLURM_CPUS_PER_TASK",
  "cpus-per-gpu": "SLURM_CPUS_PER_GPU",
  gpus: "SLURM_GPUS",
  "gpus-per-node": "SLURM_GPUS_PER_NODE",
  "gpus-per-task": "SLURM_GPUS_PER_TASK",
  "gpu-bind": "SLURM_GPU_BIND",
  distribution: "SLURM_DISTRIBUTION",
  "open-mode": "SLURM_OPEN_MODE",
};

/** The options of sbatch that the job's first node needs. */
export const NODE_OPTIONS: readonly string[] = [
  ...Object.keys(VARIABLE_OF_OPTION),
  ..."ntasks gres mem mem-per-cpu mem-per-gpu overcommit array signal comment chdir input output error".split(
    " ",
  ),
];

/** The tasks that the job has on each node; if no option says, as many as its CPUs allow. */
export function jobTasks({ nodes }: Allocation, options: Options): readonly number[] {
  const asked = readResources(options);
  const tasks = taskCount(asked, nodes.length);
  if (tasks !== undefined) return spreadTasks(tasks, nodes.length);
  return nodes.map(({ cpus }) => Math.max(1, Math.floor(cpus / (asked.cpusPerTask ?? 1))));
}

/** Slurm's variables in a batch script. */
export function jobVariables(allocation: Allocation, options: Options): Variables {
  const { job, partition, restarts, nodes } = allocation;
  const asked = readResources(options);
  const tasks = taskCount(asked, nodes.length);
  const list = nodes.map(({ address }) => address).join(",");
  return asText({
    ...optionVariables(options),
    ...arrayVariables(allocation, options),
    SLURM_CLUSTER_NAME: CLUSTER_NAME,
    SLURM_JOB_ID: job,
    SLURM_JOBID: job,
    SLURM_JOB_PARTITION: partition,
    SLURM_RESTART_COUNT: restarts || undefined,
    SLURM_JOB_NODELIST: list,
    SLURM_NODELIST: list,
    SLURM_JOB_NUM_NODES: nodes.length,
    SLURM_NNODES: nodes.length,
    SLURM_NTASKS: tasks,
    SLURM_NPROCS: tasks,
    SLURM_TASKS_PER_NODE: runLengths(jobTasks(allocation, options)),
    SLURM_JOB_CPUS_PER_NODE: runLengths(nodes.map(({ cpus }) => cpus)),
    SLURM_OVERCOMMIT: asked.overcommits ? 1 : undefined,
    SLURM_MEM_PER_NODE: asked.memoryPerNode || undefined,
    SLURM_MEM_PER_CPU: asked.memoryPerCpu,
    SLURM_MEM_PER_GPU: asked.memoryPerGpu,
    SLURMD_NODENAME: nodes[0]?.address,
    SLURM_CPUS_ON_NODE: nodes[0]?.cpus,
    SLURM_GPUS_ON_NODE: nodes[0]?.gpus || undefined,
    SLURM_NODEID: 0,
    SLURM_PROCID: 0,
    SLURM_LOCALID: 0,
    SLURM_GTIDS: 0,
  });
}

export function optionVariables(options: Options): Variables {
  return asText(
    Object.fromEntries(
      Object.entries(VARIABLE_OF_OPTION).map(([name, variable]) => [variable, options.text(name)]),
    ),
  );
}

function arrayVariables({ array }: Allocation, options: Options): Variables {
  const text = options.text("array") ?? String(array?.index);
  const parsed = parseArray(text);
  if (array === undefined || parsed.kind === "fault") return {};
  const indexes = [...indexesOf(parsed.array.indexes)];
  return asText({
    SLURM_ARRAY_JOB_ID: array.array,
    SLURM_ARRAY_TASK_ID: array.index,
    SLURM_ARRAY_TASK_COUNT: indexes.length,
    SLURM_ARRAY_TASK_MIN: indexes[0],
    SLURM_ARRAY_TASK_MAX: indexes.at(-1),
    SLURM_ARRAY_TASK_STEP: /:(\d+)/.exec(text)?.[1] ?? 1,
  });
}

/** `2(x3),1` for 2, 2, 2, 1. */
export function runLengths(counts: readonly number[]): string {
  const starts = [...counts.keys()].filter((index) => counts[index] !== counts[index - 1]);
  const runs = starts.map((start, nth) => `${counts[start]}(x${(starts[nth + 1] ?? counts.length) - start})`);
  return runs.join(",").replaceAll("(x1)", "");
}

export function asText(values: Readonly<Record<string, string | number | undefined>>): Variables {
  return Object.fromEntries(Object.entries(defined(values)).map(([name, value]) => [name, String(value)]));
}
