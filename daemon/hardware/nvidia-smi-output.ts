import { type Failure, type NoGpus, warningOf, whyNothing } from "./nvidia-smi-answer.ts";
import { type NvidiaSmiList, parseNvidiaSmiList } from "./nvidia-smi-parser/list.ts";
import { parseNvidiaSmiQuery } from "./nvidia-smi-parser/parse-query.ts";
import type { NvidiaSmiReport } from "./nvidia-smi-parser/report.ts";
import { parseTopologyMatrix, type TopologyMatrix } from "./nvidia-smi-parser/topology.ts";
import type { CommandEnd } from "../../runtime/run-command.ts";

/**
 * Reads the result of an nvidia-smi command. Its output is used whatever the exit code, because the other GPUs still work
 * when one is lost. The exit code becomes a problem in the report.
 */

export type GpuReading = NoGpus | Failure | { readonly kind: "gpus"; readonly report: NvidiaSmiReport };
export type ListReading = NoGpus | Failure | { readonly kind: "list"; readonly list: NvidiaSmiList };
export type TopologyReading =
  | NoGpus
  | Failure
  | { readonly kind: "topology"; readonly matrix: TopologyMatrix };

/** Reads the result of `nvidia-smi -q -x`. */
export function gpusIn(end: CommandEnd): GpuReading {
  const report = parseNvidiaSmiQuery(writtenBy(end));
  if (report.gpus.length === 0) return whyNothing(end, report.problems[0] ?? null);
  return { kind: "gpus", report: withWarning(report, end) };
}

/** Reads the result of `nvidia-smi -L`. */
export function listIn(end: CommandEnd): ListReading {
  const list = parseNvidiaSmiList(writtenBy(end));
  if (list.gpus.length === 0) return whyNothing(end, list.problems[0] ?? null);
  return { kind: "list", list: withWarning(list, end) };
}

/** Reads the result of `nvidia-smi topo -m`. */
export function topologyIn(end: CommandEnd): TopologyReading {
  const matrix = parseTopologyMatrix(writtenBy(end));
  if (matrix.devices.length === 0) return whyNothing(end, matrix.problems[0] ?? null);
  return { kind: "topology", matrix: withWarning(matrix, end) };
}

function writtenBy(end: CommandEnd): string {
  return end.kind === "exited" ? end.stdout : "";
}

function withWarning<T extends { readonly problems: readonly string[] }>(read: T, end: CommandEnd): T {
  const warning = warningOf(end);
  return warning === null ? read : { ...read, problems: [warning, ...read.problems] };
}
