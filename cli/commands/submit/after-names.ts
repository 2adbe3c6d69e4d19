import { namedDependency } from "../../../scheduler/jobfile/dependency.ts";
import { defined } from "../../../scheduler/model/defined.ts";
import type { Mesh } from "../../client/client.ts";
import { CliError, EXIT } from "../../exit-code.ts";
import { newestNamed } from "../job/choice/job-words.ts";
import { withOptions } from "./over-file.ts";

/**
 * The job file with numbers in place of the names in `after` and `inputsFrom`: those of the caller's newest jobs.
 *
 * @param others the files that are submitted with the same call. Their jobs have no numbers yet.
 */
export async function withJobNumbers(
  mesh: Mesh,
  jobFile: string,
  others: readonly string[] = [],
): Promise<string> {
  // Most files come after no other job, so they need not be parsed here.
  if (!/\b(?:after|inputsFrom)\b/.test(jobFile)) return jobFile;
  const { parseJobFile } = await import("../../../scheduler/jobfile/parse-job-file.ts");
  const parsed = parseJobFile(jobFile);
  if (parsed.kind === "faults") return jobFile;
  const { after, inputsFrom } = parsed.job;
  const names = [...(after ?? []), ...(inputsFrom ?? [])].flatMap(
    (text) => namedDependency(text)?.name ?? [],
  );
  if (names.length === 0) return jobFile;
  const numbers = new Map<string, number>();
  for (const name of new Set(names)) {
    const isOther = others.map(parseJobFile).some((one) => one.kind === "job" && one.job.name === name);
    if (isOther)
      throw new CliError(
        `the job named ${name} has no number yet: submit its file first, by itself`,
        EXIT.usage,
      );
    numbers.set(name, (await newestNamed(mesh, name)).id);
  }
  const numbered = (text: string): string => text.replace(/[^:]+$/, (job) => String(numbers.get(job) ?? job));
  return withOptions(
    jobFile,
    defined({ after: after?.map(numbered), inputsFrom: inputsFrom?.map(numbered) }),
  );
}
