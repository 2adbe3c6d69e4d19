import { withWarning } from "../model/job/job-warning.ts";
import type { Attempt, JobRecord } from "../model/job/job.ts";
import { isDroppedAtRestart } from "../model/job/resumption.ts";
import { shellWord } from "../model/text/shell-word.ts";
import { describePartialCopy } from "./partial-copy.ts";

/** The job whose attempt begins without files that it had. That may show in its results, so the warning outlasts its saves. */
export function withRestartWarning(job: JobRecord, { number, parts, from }: Attempt): JobRecord {
  const [kind, text] = from?.isPartial
    ? (["partialCopy", describePartialCopy(job.spec)] as const)
    : (["freshCopy", from === undefined ? describeFreshCopy(job) : undefined] as const);
  if (text === undefined) return job;
  const warning = { kind, attempt: number, node: parts[0]?.node ?? "", text };
  return { ...job, warnings: withWarning(job.warnings ?? [], warning) };
}

function describeFreshCopy({ spec, steps }: JobRecord): string | undefined {
  const dropped = steps?.findLast(isDroppedAtRestart);
  if (dropped === undefined) return undefined;
  const [path] = dropped.ownPaths ?? [];
  const example = path === undefined ? "" : `, such as ${shellWord(path)}`;
  return `the job starts over without its earlier files${example}, because it had written no file in ${spec.checkpoint?.path}. If the program continues from such files, submit it with --checkpoint .`;
}
