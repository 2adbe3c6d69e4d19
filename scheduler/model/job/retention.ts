import type { Code, JobRecord, JobSpec } from "./job.ts";

/** The mesh keeps the code, environment, data versions and checkpoints of an ended job for this long. */
export const RETENTION_MS = 7 * 86_400_000;

/** Until when (Unix ms) the mesh keeps them; Infinity for a job that has not ended. */
export function retainedUntil({ state, removed }: Pick<JobRecord, "state" | "removed">): number {
  return Math.min(removed?.at ?? Infinity, "endedAt" in state ? state.endedAt + RETENTION_MS : Infinity);
}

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
