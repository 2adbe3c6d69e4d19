import { isInProject } from "../data/project-data.ts";
import type { JobSpec } from "./job.ts";

/** Whether the node fills the job's folder `code`: with uploaded code, inputs, data or a checkpoint. */
export function hasCodeFolder(spec: JobSpec): boolean {
  const { code, workingDirectory, checkpoint, inputsFrom, items, data = [], sharedWorkingDirectory } = spec;
  const isNeeded =
    checkpoint?.automatic === true ||
    inputsFrom !== undefined ||
    items !== undefined ||
    data.some(isInProject);
  return code !== undefined || sharedWorkingDirectory === true || (workingDirectory === null && isNeeded);
}

/** Whether the job neither runs in place nor brings any files. */
export function startsEmpty(spec: JobSpec): boolean {
  return spec.workingDirectory === null && !hasCodeFolder(spec);
}
