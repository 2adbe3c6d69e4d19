import { countOf } from "./leaf.ts";
import { REPORT_LIMITS } from "./report.ts";

/** A process that has a compute context on a GPU. */
export interface ComputeProcess {
  /** The uuid of the whole GPU, even if the process runs on one of its MIG devices. */
  readonly gpuUuid: string;
  /** 0 if the driver does not say. */
  readonly pid: number;
  readonly name: string;
  /** Null if the driver does not say. */
  readonly memoryMiB: number | null;
}

/** All compute processes, or the text that nvidia-smi wrote instead. */
export type ComputeApps =
  | { readonly kind: "processes"; readonly processes: readonly ComputeProcess[] }
  | { readonly kind: "unreadable"; readonly text: string };

/**
 * The arguments of nvidia-smi for the output that `parseComputeApps` reads. Every driver from 384 on knows these
 * columns.
 */
export const COMPUTE_APPS_QUERY = [
  "--query-compute-apps=gpu_uuid,pid,process_name,used_gpu_memory",
  "--format=csv,noheader,nounits",
] as const;

/**
 * Reads one process per line. Users choose the names of their processes, which may contain commas and line breaks. Such a
 * name can add a false process to the list, but never hide one. Never throws.
 */
export function parseComputeApps(text: string): ComputeApps {
  // The added line break lets the split also match at the start of the text.
  const [before = "", ...records] = `\n${text}`.split(/^(?=GPU-[\w-]{4,64},)/m);
  const remark = before
    .split("\n")
    .map((line) => line.trim())
    .find((line) => line !== "" && !/^(?:WARNING:|No running )/i.test(line));
  if (remark !== undefined) return { kind: "unreadable", text: remark.slice(0, REPORT_LIMITS.wordCharsMax) };
  return { kind: "processes", processes: records.map(processOf) };
}

function processOf(record: string): ComputeProcess {
  const [gpuUuid = "", pid = ""] = record.split(",", 2).map((cell) => cell.trim());
  const rest = record.slice(record.indexOf(",", record.indexOf(",") + 1) + 1);
  const [, name = rest, memory = ""] = /^(.*),([^,\n]*)$/ms.exec(rest) ?? [];
  return {
    gpuUuid,
    pid: countOf(pid) ?? 0,
    name: name.trim().slice(0, REPORT_LIMITS.wordCharsMax),
    memoryMiB: countOf(memory.trim()),
  };
}
