// Tells the saves in a checkpoint directory from its logs, by their names.
import { basename } from "node:path";

/**
 * Files that never delay a snapshot, however they are written: those of TensorBoard, Weights & Biases, MLflow and Hydra,
 * of Lightning's loggers (lightning/fabric/loggers/csv_logs.py rewrites metrics.csv), and Python's bytecode.
 */
const KNOWN_LOG =
  /(?:^|\/)(?:(?:__pycache__|wandb|mlruns|\.hydra)(?:\/|$)|(?:events\.out\.tfevents[^/]*|[^/]*\.log|hparams\.yaml|metrics\.csv)$)/;
/** Programs may save below the folders of those tools too. */
export const WEIGHTS = /\.(?:ckpt|pth?|pth\.tar|bin|safetensors|distcp|h5|keras|np[yz]|pkl)$/;
/** Weights from which no program resumes. */
export const RESULT = /best|final/i;
/** Samples, locks and status files. */
export const BYPRODUCT =
  /\.(?:png|jpe?g|gif|wav|mp4|lock)$|(?:^|\/)\.?(?:progress|status|heartbeat)(?:\.(?:json|txt|tmp))*$/;

export function isKnownLog(path: string): boolean {
  return KNOWN_LOG.test(path) && !WEIGHTS.test(path);
}

/** Also such as `log.txt`, `trainer_log.jsonl`, `logs/0` and `slurm-7.out`. */
export function isNamedAsLog(path: string): boolean {
  return isKnownLog(path) || /(?<![a-z])log(?:s|ging)?(?![a-z])|\.(?:out|err)$/i.test(path);
}

/** False for a log. Only the file's own name counts, because programs save below folders such as `lightning_logs`. */
export function mayBeSave(path: string): boolean {
  return WEIGHTS.test(path) || !(isKnownLog(path) || isNamedAsLog(basename(path)));
}

/** Shards have names such as `rank1.pt`, `part0.pt`, `pp_rank_1`, `__1_0.distcp` and `model-00001-of-00002.safetensors`. */
const SHARD_OR_STEP = /((?:rank|shard|part|layer|__)[_-]?\d+|\d+-of-\d+)|\d+/g;

/** The same for a file of each save: it differs only in numbers that are not those of a shard. */
export function withoutStep(path: string): string {
  return path.replaceAll(SHARD_OR_STEP, (_, shard: string | undefined) => shard ?? "*");
}
