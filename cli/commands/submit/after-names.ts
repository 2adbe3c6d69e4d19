import { namedDependency } from "../../../scheduler/jobfile/dependency.ts";
import type { Mesh } from "../../client/client.ts";
import { CliError, EXIT } from "../../exit-code.ts";
import { newestNamed } from "../job/choice/job-words.ts";
import { withOptions } from "./over-file.ts";

/**
 * The job file with numbers in place of the names in `after`: those of the caller's newest jobs.
 *
 * @param others the files that are submitted with the same call. Their jobs have no numbers yet.
 */
export async function withJobNumbers(
  mesh: Mesh,
  jobFile: string,
  others: readonly string[] = [],
): Promise<string> {
  // Most files come after no other job, so they need not be parsed here.
  if (!/\bafter\b/.test(jobFile)) return jobFile;
  const { parseJobFile } = await import("../../../scheduler/jobfile/parse-job-file.ts");
  const parsed = parseJobFile(jobFile);
  const before = parsed.kind === "job" ? (parsed.job.after ?? []) : [];
  if (!before.some(namedDependency)) return jobFile;
  const after: string[] = [];
  for (const text of before) {
    const named = namedDependency(text);
    if (named === null) {
      after.push(text);
      continue;
    }
    const { rule, name } = named;
    const isOther = others.map(parseJobFile).some((one) => one.kind === "job" && one.job.name === name);
    if (isOther)
      throw new CliError(
        `the job named ${name} has no number yet: submit its file first, by itself`,
        EXIT.usage,
      );
    after.push(`${rule}:${(await newestNamed(mesh, name)).id}`);
  }
  return withOptions(jobFile, { after });
}
