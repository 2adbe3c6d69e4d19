import type { JobFile } from "../job-file.ts";

/** A whole job file for each component, in the order of the file. A plain job is its only component, and has no name. */
export function listComponentFiles(job: JobFile): readonly (readonly [string | undefined, JobFile])[] {
  if (job.components === undefined) return [[undefined, job]];
  return Object.entries(job.components).map(([name, own]) => [name, { ...job, ...own }]);
}
