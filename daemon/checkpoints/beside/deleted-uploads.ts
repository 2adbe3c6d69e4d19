import type { Attempt, JobSpec } from "../../../model/job/job.ts";
import { shellWord } from "../../../model/text/shell-word.ts";
import { shownPath } from "../../../transfer/manifest.ts";

interface Resuming {
  readonly spec: Pick<JobSpec, "resumes" | "resumeBucket">;
  readonly attempt: Pick<Attempt, "format"> & { readonly from?: { readonly attempt: number } };
}

/** The warning for an attempt that has repeated another job's deletions in a new upload; null for any other. */
export function describeDeletedUploads({ spec, attempt }: Resuming, paths: readonly string[]): string | null {
  const { from, format = 0 } = attempt;
  const hasNewCode = from ? from.attempt === 0 && spec.resumes?.hasNewCode : spec.resumeBucket !== undefined;
  const [first] = paths;
  if (!hasNewCode || first === undefined || format < 11) return null;
  const name = shellWord(shownPath(first));
  const files =
    paths.length === 1 ? `the uploaded file ${name}` : `${paths.length} uploaded files, such as ${name}`;
  return `the resume has deleted ${files}, as the earlier job had. To keep such a file, touch it in your folder, and resume again`;
}
