import { isSidecar } from "../model/job/components.ts";
import type { Attempt, JobSpec } from "../model/job/job.ts";
import type { LaunchInput } from "./launch-input.ts";
import { CODE_FOLDER_NAME, hasEmptyFolder } from "./layout.ts";

/** The folder's name in the attempt's folder. */
export const SHARED_FOLDER_NAME = "shared";

/**
 * Whether the job's nodes have a folder of the first one in common. Only jobs that name it do, because it takes a program on
 * each node. If the output files are on shared storage, the folder is beside them instead.
 */
export function isFolderOfFirstNode(spec: JobSpec, attempt: Pick<Attempt, "parts">): boolean {
  return (
    attempt.parts.length > 1 && outputStaysOnNode(spec) && JSON.stringify(spec).includes("SHARED_JOB_TEMP")
  );
}

/** Whether several parts use one folder `code`: that of the first node of the job, or of its main component. */
export function sharesCode(spec: JobSpec, attempt: Pick<Attempt, "parts">): boolean {
  return spec.sharedWorkingDirectory === true && (attempt.parts.length > 1 || spec.component !== undefined);
}

type JobPart = Pick<LaunchInput, "spec" | "attempt" | "partIndex">;

/** Whether the part uses the folder `code` of another part. */
export function borrowsCode(part: JobPart): boolean {
  return sharesCode(part.spec, part.attempt) && (part.partIndex > 0 || isSidecar(part));
}

/** Whether other parts use the folder `code` of this one. */
export function lendsCode(part: JobPart): boolean {
  return sharesCode(part.spec, part.attempt) && !borrowsCode(part);
}

/** The node of the part that lends its folder. */
export function findCodeNode({ main, parts }: Attempt): string {
  return main?.node ?? parts[0]?.node ?? "";
}

/** The folder that the job's nodes share, as a template; null if they share none. */
export function sharedFolder(spec: JobSpec, attempt: Attempt, segment: string): string | null {
  if (attempt.parts.length === 1 && hasEmptyFolder({ spec, attempt }))
    return `$GPUMESH_ATTEMPT_DIR/${CODE_FOLDER_NAME}/${SHARED_FOLDER_NAME}`;
  if (attempt.parts.length === 1 || isFolderOfFirstNode(spec, attempt))
    return `$GPUMESH_ATTEMPT_DIR/${SHARED_FOLDER_NAME}`;
  return outputStaysOnNode(spec) ? null : `${spec.stdOutErrPathPrefix}/${segment}/${SHARED_FOLDER_NAME}`;
}

function outputStaysOnNode({ stdOutErrPathPrefix: prefix }: JobSpec): boolean {
  return prefix === null || /^\$\{?(?:AZ_BATCHAI|GPUMESH)_JOB_TEMP/.test(prefix);
}
