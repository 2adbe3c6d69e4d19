import { rankCount, ranksOfPart } from "../model/job/ranks.ts";
import { hostAndPort, hostOf, partAt } from "./gang.ts";
import type { LaunchInput } from "./launch-input.ts";

/**
 * Where the ranks meet. It is an address, not a name, because names of other nodes often do not resolve. Ranks of
 * Accelerate without a GPU form a group only if they are told to compute on CPUs. Otherwise each of them trains alone
 * (accelerate, src/accelerate/state.py, `_prepare_backend`).
 */
export function rendezvousEnvironment({ attempt }: LaunchInput): Readonly<Record<string, string>> {
  return {
    MASTER_ADDR: hostOf(partAt(attempt, 0)),
    MASTER_PORT: String(attempt.launch.rendezvousPort),
    ...(attempt.parts.some(({ gpus }) => gpus.length === 0) ? { ACCELERATE_USE_CPU: "true" } : {}),
  };
}

/** For programs that start their node's ranks themselves (Lightning's `LightningEnvironment.node_rank`). */
export function nodeRank({ spec, partIndex }: LaunchInput): Readonly<Record<string, string>> {
  return spec.toolkit.kind === "everyNode" ? { NODE_RANK: String(partIndex) } : {};
}

/** The rendezvous of a PyTorch job under Batch AI's names; empty for other jobs. */
export function batchAiTorchEnvironment(input: LaunchInput): Readonly<Record<string, string>> {
  const { toolkit } = input.spec;
  if (toolkit.kind !== "pyTorch") return {};
  const head = hostOf(partAt(input.attempt, 0));
  // PyTorch no longer has a TCP backend of its own (torch/distributed/distributed_c10d.py, `Backend.__new__`).
  const backend = toolkit.backend === "tcp" ? "gloo" : toolkit.backend;
  const initMethod = `tcp://${hostAndPort(head, input.attempt.launch.rendezvousPort)}`;
  return {
    GPUMESH_PYTORCH_INIT_METHOD: initMethod,
    AZ_BATCHAI_PYTORCH_INIT_METHOD: initMethod,
    GPUMESH_PYTORCH_BACKEND: backend,
    AZ_BATCHAI_PYTORCH_BACKEND: backend,
  };
}

/**
 * One rank's place in the group: torch.distributed's `env://` variables and torchrun's own (`PET_*`). Every rank sees
 * all GPUs of its part; LOCAL_RANK tells it which one to use.
 */
export function rankEnvironment(input: LaunchInput, rank: number): Readonly<Record<string, string>> {
  const { spec, partIndex } = input;
  const { first, count } = ranksOfPart(spec, partIndex);
  const nodesWithRanks = Math.min(spec.nodeCount, rankCount(spec));
  const rendezvous = rendezvousEnvironment(input);
  return {
    RANK: String(rank),
    WORLD_SIZE: String(rankCount(spec)),
    LOCAL_RANK: String(rank - first),
    LOCAL_WORLD_SIZE: String(count),
    GROUP_RANK: String(partIndex),
    NODE_RANK: String(partIndex),
    PET_NNODES: String(nodesWithRanks),
    PET_NPROC_PER_NODE: String(count),
    PET_NODE_RANK: String(partIndex),
    PET_MASTER_ADDR: rendezvous["MASTER_ADDR"] ?? "",
    PET_MASTER_PORT: rendezvous["MASTER_PORT"] ?? "",
    GPUMESH_TASK_INDEX: String(rank),
    AZ_BATCHAI_TASK_INDEX: String(rank),
  };
}
