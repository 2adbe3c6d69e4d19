import type { Code, JobSpec } from "./job.ts";

/** The mesh keeps the uploads and checkpoints of an ended job for at least this long. */
export const RETENTION_MS = 7 * 86_400_000;

/** Stands for "until the job is removed" where the API has an instant: the start of the year 9999. */
export const NO_EXPIRY = 253_370_764_800_000;

/** The code, items, data versions and environment that the mesh stores for a job. */
export function storedContents({
  code,
  data = [],
  items,
  uploadedEnvironment,
}: Partial<JobSpec>): readonly Code[] {
  const others = [...data, ...(uploadedEnvironment?.folders ?? [])].map(({ content }) => content);
  return [code, items?.content, ...others].filter((content) => content !== undefined);
}

/** How long a node keeps an upload that no job needs, for the next job. */
export const CACHE_MS = 7 * 24 * 3_600_000;
