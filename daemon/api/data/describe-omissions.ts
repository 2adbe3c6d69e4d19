import { formatJobSource, isWithin, type JobSource } from "../../../model/data/job-source.ts";
import { formatJobNumber } from "../../../model/job/advised-commands.ts";
import type { JobRecord } from "../../../model/job/job.ts";
import type { CopyJobFolderReply__Output } from "../../../proto/gen/gpumesh/v1/CopyJobFolderReply.ts";
import type { LeftOutFiles__Output } from "../../../proto/gen/gpumesh/v1/LeftOutFiles.ts";
import { listSentApart } from "./inherited-files.ts";
import { joinWarnings } from "../jobs/warnings.ts";

const NAMED_JOBS_MAX = 3;

/**
 * Names the files that a job had in a named folder, and that its copy lacks, and inherited ones among its own. Undefined for none.
 *
 * @param showsUploads false if the user may not get the job's uploads, and so does not learn their names
 */
export function describeOmissions(
  job: JobRecord,
  { folder }: JobSource,
  {
    uploads,
    saves,
    mixedIn,
    lackingJob,
  }: Pick<CopyJobFolderReply__Output, "uploads" | "saves" | "mixedIn" | "lackingJob">,
  showsUploads: boolean,
): string | undefined {
  const name = formatJobNumber(job);
  const cure = showsUploads ? "add yours with --data PATH" : `ask ${job.submittedBy} for them`;
  const asData = listSentApart(job.spec).filter((path) => isWithin(path, folder) || isWithin(folder, path));
  const omissions = [
    uploads?.count &&
      `the uploads that job ${name} did not change (${listPaths(uploads, showsUploads)}): ${cure}`,
    uploads === null &&
      job.spec.code &&
      `any upload that job ${name} did not change, whose names only its node had`,
    asData.length > 0 && `the data that job ${name} read at ${asData.join(", ")}`,
    saves?.count &&
      `the possible saves that job ${name} inherited (${listPaths(saves, true)}): name the job that wrote them`,
    lackingJob &&
      `any file that job ${name} inherited from job ${lackingJob}, whose results are not available`,
  ].filter(Boolean);
  const source = formatJobSource({ job: name, folder });
  const own = formatJobSource({ job: name, folder: `code/${folder}` });
  return joinWarnings(
    mixedIn
      ? `${source} also has ${countFiles(mixedIn.count)} that job ${name} inherited from ${listJobs(mixedIn.jobs)}; for its own files alone, give ${own}`
      : undefined,
    omissions.length > 0 ? `${source} leaves out ${omissions.join("; and ")}` : undefined,
  );
}

function countFiles(count: number): string {
  return `${count} ${count === 1 ? "file" : "files"}`;
}

function listJobs(jobs: readonly number[]): string {
  const paths = jobs.slice(0, NAMED_JOBS_MAX).map(String);
  return `${jobs.length === 1 ? "job" : "jobs"} ${listPaths({ count: jobs.length, paths }, true)}`;
}

function listPaths({ count, paths }: LeftOutFiles__Output, showsNames: boolean): string {
  if (!showsNames) return countFiles(count);
  return paths.join(", ") + (count > paths.length ? ` and ${count - paths.length} more` : "");
}
