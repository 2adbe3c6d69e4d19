import { asText, optionVariables, runLengths, type AllocatedNode, type Allocation } from "./allocation.ts";
import type { Environment } from "./batch-script.ts";
import type { Variables } from "./exports.ts";
import { SlurmError } from "./getopt.ts";
import { readGpuBinding, type GpuBinding } from "./gpu-binding.ts";
import { expandHostlist } from "./hostlist.ts";
import { DONE_BY_SRUN } from "./option-tables.ts";
import { Options } from "./options.ts";
import { nodeNeeds, readResources, spreadTasks, taskCount, upTo, type Resources } from "./resources.ts";

/** The input variables of srun(1) and pyxis that have an effect here, with their options. */
const INPUT_VARIABLES = {
  PYXIS_CONTAINER_IMAGE: "container-image",
  PYXIS_CONTAINER_MOUNTS: "container-mounts",
  PYXIS_CONTAINER_WORKDIR: "container-workdir",
  SLURM_TRES_PER_TASK: "tres-per-task",
  SLURM_TRES_BIND: "tres-bind",
  SLURM_CPUS_PER_TASK: "cpus-per-task",
  SRUN_CPUS_PER_TASK: "cpus-per-task",
  SLURM_DISTRIBUTION: "distribution",
  SLURM_EXPORT_ENV: "export",
  SRUN_EXPORT_ENV: "export",
  SLURM_GPU_BIND: "gpu-bind",
  SLURM_GPUS_PER_TASK: "gpus-per-task",
  SLURM_KILL_BAD_EXIT: "kill-on-bad-exit",
  SLURM_LABELIO: "label",
  SLURM_MPI_TYPE: "mpi",
  SLURM_NTASKS_PER_GPU: "ntasks-per-gpu",
  SLURM_OPEN_MODE: "open-mode",
  SLURM_OVERCOMMIT: "overcommit",
  SLURM_OVERLAP: "overlap",
  SLURM_UNBUFFEREDIO: "unbuffered",
  SLURM_WAIT: "wait",
  SRUN_ERROR: "error",
  SRUN_INPUT: "input",
  SRUN_OUTPUT: "output",
};

/** Each task takes several processes. */
export const TASKS_OF_NODE_MAX = 512;

/** One call of srun. */
export interface Step {
  readonly options: Options;
  readonly command: readonly string[];
  readonly environment: Environment;
}

/** The part of a node that a step holds. GPUs are counted from 1 among those of the job. */
export interface Usage {
  readonly name: string;
  readonly cpus: number;
  readonly gpus: readonly number[];
}

export interface StepNode {
  readonly node: AllocatedNode;
  /** Null for a step that overlaps others. */
  readonly usage: Usage | null;
  readonly tasks: readonly { readonly rank: number; readonly gpus: readonly number[] }[];
}

/** Throws a SlurmError. */
export function readStep(words: readonly string[], environment: Environment): Step {
  const options = new Options("srun");
  for (const [variable, name] of Object.entries(INPUT_VARIABLES)) {
    const value = environment[variable];
    if (value && value !== "0") options.set(name, value, `${variable}: `);
  }
  // A task that calls srun would otherwise wait for itself.
  if (environment["SLURM_STEP_ID"] !== undefined) options.set("overlap", "");
  const command = options.read(words);
  if (command.length === 0) throw new SlurmError("No command given to execute.");
  if (command.includes(":"))
    throw new SlurmError(
      "heterogeneous steps are not supported: call srun for each program, or write a job file with components:",
    );
  return { options, command, environment };
}

/** Puts a step's tasks on the job's nodes; null while other steps hold what it needs. Throws if it could never run. */
export function placeStep(
  allocation: Allocation,
  step: Step,
  held: readonly Usage[],
): readonly StepNode[] | null {
  const { options } = step;
  const asked = readResources(options);
  const binding = readGpuBinding(options) ?? impliedBinding(asked);
  const job = options.text("jobid");
  if (job !== undefined && Number.parseInt(job, 10) !== allocation.job)
    throw options.error("jobid", `inside job ${allocation.job}, srun starts tasks only in that job`);
  const { required, others } = candidates(allocation, options);
  const counts = tasksByNode(asked, step, required.length, required.length + others.length);
  const overlaps = options.has("overlap");
  const byNode = Map.groupBy(overlaps ? [] : held, ({ name }) => name);
  const take = (node: AllocatedNode, nth: number, used: readonly Usage[]): Usage | null =>
    takeFrom(node, asked, counts.length, counts[nth] ?? 0, used);
  const choose = (usedOf: (name: string) => readonly Usage[]): readonly AllocatedNode[] | null => {
    const fits = (node: AllocatedNode): boolean => take(node, 0, usedOf(node.name)) !== null;
    if (required.length <= counts.length && !required.every(fits)) return null;
    const allowed = required.length < counts.length ? [...required, ...others] : required;
    const chosen = new Set(allowed.filter(fits).slice(0, counts.length));
    return chosen.size < counts.length ? null : allocation.nodes.filter((node) => chosen.has(node));
  };
  if (choose(() => []) === null) throw tooLarge(allocation, asked, counts);
  const ranks = ranksByNode(counts, options);
  const placed = choose((name) => byNode.get(name) ?? [])?.map((node, nth) => {
    const usage = take(node, nth, byNode.get(node.name) ?? []);
    const seesAll = nodeNeeds(asked, counts.length, 1).gpus === undefined;
    const gpus = seesAll ? upTo(node.gpus) : (usage?.gpus ?? []);
    const tasks = (ranks[nth] ?? []).map((rank, local) => ({
      rank,
      gpus: gpusOfTask(gpus, local, binding),
    }));
    return { node, usage: overlaps ? null : usage, tasks };
  });
  return placed ?? null;
}

function candidates(
  { nodes }: Allocation,
  options: Options,
): Record<"required" | "others", readonly AllocatedNode[]> {
  const byHost = new Map(
    (["hostname", "name", "address"] as const).flatMap((key) =>
      nodes.toReversed().map((node) => [node[key], node] as const),
    ),
  );
  const hosts = (name: string): readonly string[] => expandHostlist(options.text(name) ?? "");
  const required = new Set(
    hosts("nodelist").map((host) => {
      const node = byHost.get(host);
      if (node !== undefined) return node;
      throw options.error(
        "nodelist",
        `${host} is not a node of this job; scontrol show hostnames lists them`,
      );
    }),
  );
  const excluded = new Set(hosts("exclude").map((host) => byHost.get(host)));
  const others = nodes
    .slice(options.count("relative", 0))
    .filter((node) => !required.has(node) && !excluded.has(node));
  return { required: [...required], others };
}

/** The step's own options go before the numbers of the job. */
function tasksByNode(
  asked: Resources,
  { environment }: Step,
  required: number,
  available: number,
): readonly number[] {
  const { nodes, tasks, tasksPerNode } = asked;
  if (Math.min(nodes?.least ?? 1, tasks ?? Infinity) > available)
    throw new SlurmError(`Only allocated ${available} nodes asked for ${nodes?.least ?? 1}`);
  const ofJob = (name: string): number | undefined =>
    Math.max(0, Number.parseInt(environment[name] ?? "", 10)) || undefined;
  const forTasks = tasks && tasksPerNode && Math.ceil(tasks / tasksPerNode);
  const most = Math.min(available, nodes?.most ?? (required || (forTasks ?? available)));
  const perNode = ofJob("SLURM_NTASKS_PER_NODE");
  const total =
    taskCount(asked, most) ?? Math.min(ofJob("SLURM_NTASKS") ?? most, perNode ? perNode * most : Infinity);
  if (total > most * TASKS_OF_NODE_MAX)
    throw new SlurmError(`a step can have at most ${TASKS_OF_NODE_MAX} tasks on a node`);
  return spreadTasks(total, Math.min(most, total));
}

/** Null if the node has too little left. CPUs are not bound, so one for each task is enough on an idle node. */
function takeFrom(
  node: AllocatedNode,
  asked: Resources,
  nodeCount: number,
  tasks: number,
  used: readonly Usage[],
): Usage | null {
  const { cpus: wanted, gpus = 0 } = nodeNeeds(asked, nodeCount, tasks);
  const cpus = asked.overcommits ? 0 : Math.max(tasks, Math.min(wanted, node.cpus));
  const freeCpus = used.reduce((left, usage) => left - usage.cpus, node.cpus);
  const freeGpus = upTo(node.gpus).filter((gpu) => !used.some((usage) => usage.gpus.includes(gpu)));
  return cpus > freeCpus || gpus > freeGpus.length
    ? null
    : { name: node.name, cpus, gpus: freeGpus.slice(0, gpus) };
}

function tooLarge({ job, nodes }: Allocation, asked: Resources, counts: readonly number[]): SlurmError {
  const { gpus = 0 } = nodeNeeds(asked, counts.length, counts[0] ?? 0);
  const why = nodes.some((node) => node.gpus < gpus)
    ? "Invalid generic resource (gres) specification"
    : "More processors requested than permitted";
  return new SlurmError(`Unable to create step for job ${job}: ${why}`);
}

function ranksByNode(counts: readonly number[], options: Options): readonly (readonly number[])[] {
  const isCyclic = distributionOf(options) === "cyclic";
  let next = 0;
  return counts.map((count, node) =>
    upTo(count).map((nth) => (isCyclic ? (nth - 1) * counts.length + node : next++)),
  );
}

/** Only the distribution over nodes counts, because tasks are bound to no sockets or cores. */
export function distributionOf(options: Options): string | undefined {
  return options.parsed(
    "distribution",
    (text) => /^(?:block|cyclic|\*|pack|nopack)/.exec(text.toLowerCase())?.[0] ?? null,
    "block or cyclic",
  );
}

function impliedBinding({ tasksPerGpu, gpusPerTask }: Resources): GpuBinding {
  if (tasksPerGpu) return { kind: "single", count: tasksPerGpu };
  return gpusPerTask ? { kind: "per_task", count: gpusPerTask } : { kind: "none" };
}

function gpusOfTask(gpus: readonly number[], local: number, binding: GpuBinding): readonly number[] {
  if (binding.kind === "none" || gpus.length === 0) return gpus;
  const slice = (first: number, count: number): readonly number[] =>
    gpus.slice(first % gpus.length).slice(0, count);
  if (binding.kind === "list")
    return (binding.places[local % binding.places.length] ?? []).flatMap((place) => slice(place, 1));
  return binding.kind === "single"
    ? slice(Math.floor(local / binding.count), 1)
    : slice(local * binding.count, binding.count);
}

export function withoutEffectInStep({ options }: Step): readonly string[] {
  return options.withoutEffect(DONE_BY_SRUN.step);
}

/** Slurm's variables that are the same in all tasks of a step. */
export function stepVariables(id: number, nodes: readonly StepNode[], options: Options): Variables {
  const counts = nodes.map(({ tasks }) => tasks.length);
  const tasks = counts.reduce((sum, count) => sum + count, 0);
  return asText({
    ...optionVariables(options),
    SLURM_STEP_ID: id,
    SLURM_STEPID: id,
    SLURM_STEP_NODELIST: nodes.map(({ node }) => node.address).join(","),
    SLURM_STEP_NUM_NODES: nodes.length,
    SLURM_STEP_NUM_TASKS: tasks,
    SLURM_STEP_TASKS_PER_NODE: runLengths(counts),
    SLURM_TASKS_PER_NODE: runLengths(counts),
    ...(!options.has("preserve-env") && {
      SLURM_NNODES: nodes.length,
      SLURM_NTASKS: tasks,
      SLURM_NPROCS: tasks,
    }),
  });
}
