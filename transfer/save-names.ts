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
/** Programs keep such a file open from their start to their end. */
export const TABLE = /\.(?:[ct]sv|jsonl|txt)$/;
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

/** False for a log. The name of its folder counts only for rows, because programs save below folders such as `lightning_logs`. */
export function mayBeSave(path: string): boolean {
  const hasRows = /\.(?:[ct]sv|jsonl)$/.test(path);
  return WEIGHTS.test(path) || !(isKnownLog(path) || isNamedAsLog(hasRows ? path : basename(path)));
}

/** Narrower than `WEIGHTS`, whose other endings are also those of data sets. */
const SAVE =
  /\.(?:ckpt|pth?|pth\.tar|safetensors|distcp|keras)$|(?:step|epoch|iter|checkpoint|ckpt)[-_=]?\d/i;

/** Whether the name alone says that a program may resume from the file. */
export function isNamedAsSave(path: string): boolean {
  return SAVE.test(path) && mayBeSave(path) && !RESULT.test(path) && !BYPRODUCT.test(path);
}

/** The pattern for all paths that differ from this one only in their numbers. */
export function toSeries(path: string): string {
  return path.replaceAll(/(?<!\.h)\d+/g, "*");
}

/** Shards have names such as `rank1.pt`, `part0.pt`, `pp_rank_1`, `__1_0.distcp` and `model-00001-of-00002.safetensors`. */
const SHARD_OR_STEP = /((?:rank|shard|part|layer|__)[_-]?\d+|\d+-of-\d+)|\d+/g;

/** The same for a file of each save: it differs only in numbers that are not those of a shard. */
export function withoutStep(path: string): string {
  return path.replaceAll(SHARD_OR_STEP, (_, shard: string | undefined) => shard ?? "*");
}
