import type { JobSpec } from "./job.ts";
import { usesFramework } from "./toolkit.ts";

/** Ranks `first` to `first + count - 1`. */
export interface RankRange {
  readonly first: number;
  readonly count: number;
}

/**
 * The number of ranks in the job. For TensorFlow these are its workers. A launcher that runs on each node counts as
 * one rank there.
 */
export function rankCount({ toolkit, nodeCount }: Pick<JobSpec, "toolkit" | "nodeCount">): number {
  // Its driver runs on the first node; the others only serve it.
  if (usesFramework(toolkit, "ray")) return 1;
  switch (toolkit.kind) {
    case "customToolkit":
      return 1;
    case "tensorFlow":
      return toolkit.workerCount;
    default:
      return "processCount" in toolkit ? toolkit.processCount : nodeCount;
  }
}

/**
 * The ranks of one part of the gang, by blocks: consecutive ranks share a node, and the first
 * `rankCount % nodeCount` parts get one rank more than the others. A part may get none.
 *
 * @param partIndex from 0 (the head) to `nodeCount - 1`
 */
export function ranksOfPart(spec: Pick<JobSpec, "toolkit" | "nodeCount">, partIndex: number): RankRange {
  const ranks = rankCount(spec);
  const base = Math.floor(ranks / spec.nodeCount);
  const larger = ranks % spec.nodeCount;
  return {
    first: partIndex * base + Math.min(partIndex, larger),
    count: base + (partIndex < larger ? 1 : 0),
  };
}

/**
 * Whether gpumesh itself starts a command on the part that must succeed: the job has succeeded when all these
 * commands have exited with code 0. What `mpirun` starts through the remote shell is not a task: an MPI job has one
 * task, `mpirun`, on the head. Servers do not count, because they never end by themselves.
 */
export function partHasTasks(spec: Pick<JobSpec, "toolkit" | "nodeCount">, partIndex: number): boolean {
  return startsByHead(spec) ? partIndex === 0 : ranksOfPart(spec, partIndex).count > 0;
}

function startsByHead(spec: Pick<JobSpec, "toolkit">): boolean {
  const { kind } = spec.toolkit;
  const byHead = kind === "customToolkit" || kind === "chainer" || kind === "cntk" || kind === "caffe";
  return byHead || isUnderMpirun(spec);
}

/** Whether gpumesh starts the ranks through mpirun. */
export function isUnderMpirun({ toolkit }: Pick<JobSpec, "toolkit">): boolean {
  switch (toolkit.kind) {
    case "customMpi":
    case "horovod":
      return true;
    // One process needs no MPI, and the image may have none.
    case "chainer":
    case "cntk":
    case "caffe":
      return toolkit.processCount > 1;
    case "pyTorch":
      return toolkit.backend === "mpi";
    default:
      return false;
  }
}

/** The names of the commands that gpumesh starts on the part, `task-<index>`, in order of their index. */
export function tasksOfPart(
  spec: Pick<JobSpec, "toolkit" | "nodeCount">,
  partIndex: number,
): readonly string[] {
  if (startsByHead(spec)) return partIndex === 0 ? ["task-0"] : [];
  const { first, count } = ranksOfPart(spec, partIndex);
  const ranks = Array.from({ length: count }, (_, offset) => first + offset);
  return [...ranks, ...serversOfPart(spec, partIndex)].map((index) => `task-${index}`);
}

/**
 * The indexes of the part's tasks that never end by themselves. TensorFlow's parameter servers are numbered after all
 * of its workers, one on each of the first parts. Ray has one on every part except the first.
 */
export function serversOfPart({ toolkit }: Pick<JobSpec, "toolkit">, partIndex: number): readonly number[] {
  if (usesFramework(toolkit, "ray")) return partIndex === 0 ? [] : [partIndex];
  return toolkit.kind === "tensorFlow" && partIndex < toolkit.serverCount
    ? [toolkit.workerCount + partIndex]
    : [];
}
