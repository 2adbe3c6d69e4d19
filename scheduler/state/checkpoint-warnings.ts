import type { JobRecord } from "../model/job/job.ts";

/** Why a restart of the job would lose work, or has lost some; empty if nothing is known. */
export function describeProblem(job: JobRecord): string {
  return [...separateDirectoryWarnings(job), describeResumeProblem(job)].filter(Boolean).join("\n");
}

/** Their texts do not change from save to save, because `gpumesh run` prints each new one. */
function* separateDirectoryWarnings({
  spec: { shared, checkpoint },
  steps = [],
}: JobRecord): Generator<string> {
  const { split, leftover } = steps.at(-1)?.gang ?? {};
  const directory = checkpoint?.path;
  if (split !== undefined)
    yield `saves in ${directory} are broken: one node renames their folder, and the other nodes' files stay under the old name. Submit the job with --shared`;
  if (shared !== undefined) return;
  if (steps.some(({ gang }) => gang !== undefined))
    yield `several nodes write into their own copies of ${directory}, so anything that the program assembles from those files is incomplete. Submit the job with --shared, or with --no-shared if no node reads another's files`;
  if (leftover !== undefined)
    yield `saves that one node deletes from ${directory} pile up on the other nodes' disks. With --shared or --no-shared they go there too`;
}

function describeResumeProblem(job: JobRecord): string {
  const { id, spec, attempts, steps, checkpointProblem = "" } = job;
  const unused = steps?.find(({ unusedBy }) => unusedBy?.includes(attempts));
  if (unused === undefined || unused.verdict === "noSave") return checkpointProblem;
  const cure =
    spec.resumeArgs === undefined
      ? "if the program needs a flag to resume, pass it with --resume-args"
      : "check --resume-args";
  const warning = `the program has not read the restored checkpoint: ${cure}. To resume from that checkpoint: gpumesh run --resume-from ${id}@${attempts} -- COMMAND`;
  return [warning, checkpointProblem].filter(Boolean).join("\n");
}
