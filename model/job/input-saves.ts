// Inputs are no checkpoint. A program that found another job's saves among its own would resume from those.
import type { JobId } from "../ids.ts";
import { isBatchScript } from "./batch-script.ts";
import type { JobSpec } from "./job.ts";
import { locatePath } from "./locate-path.ts";

/**
 * Whether the job has said where its saves are. A batch script gets its whole folder as its checkpoint unasked, and expects
 * the files of earlier jobs there, as on a shared disk.
 */
export function namesCheckpoint(spec: JobSpec): boolean {
  return spec.checkpoint !== undefined && !(isBatchScript(spec) && spec.checkpoint.path === ".");
}

/** Whether the saves of `source` must stay out of the job's checkpoint directory. Those of the job that it resumes are its own. */
export function refusesSavesOf(spec: JobSpec, source: JobId | undefined): boolean {
  return namesCheckpoint(spec) && (source === undefined || spec.resumes?.job !== source);
}

/** Where the checkpoint directory of `source` arrives as an input, seen from that of `spec`; null if outside, or if only a node can tell. */
export function locateSaves(spec: JobSpec, source: JobSpec): "same" | "inside" | null {
  const [own, other] = [splitDirectory(spec), splitDirectory(source)];
  if (own === null || other === null || own.some((name, nth) => name !== other[nth])) return null;
  return own.length === other.length ? "same" : "inside";
}

/** The names that lead from the working directory to the checkpoint directory. A variable may differ from job to job. */
function splitDirectory(spec: JobSpec): readonly string[] | null {
  const path = spec.checkpoint?.path ?? "";
  if (!namesCheckpoint(spec) || path.includes("$") || locatePath(path) !== "workingDirectory") return null;
  return path.split("/").filter((name) => name !== "" && name !== ".");
}

/** The advice that ends each such refusal. */
export function adviseOtherDirectory({ checkpoint }: JobSpec): string {
  const example = checkpoint?.path.includes("stage2") ? "next-stage" : "stage2";
  return `make the program save in a directory of its own, and name that: --checkpoint ${example}`;
}
