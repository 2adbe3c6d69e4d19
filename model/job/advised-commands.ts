// The commands that messages advise, where they differ between the kinds of job.
import { isBatchScript } from "./batch-script.ts";
import type { JobSpec } from "./job.ts";

interface Advised {
  readonly id: number;
  readonly spec: Pick<JobSpec, "member" | "trial" | "component">;
}

/** As users type it: `12`, or `12_7` for task 7 of array 12. A sidecar has the number of its job. */
export function formatJobNumber({ id, spec: { member, component } }: Advised): string {
  return member === undefined ? String(component?.main ?? id) : `${member.array}_${member.index}`;
}

/** Runs a job again from scratch, as a new job. This works for every kind. */
export function adviseRerun(job: Advised): string {
  return `gpumesh job rerun ${formatJobNumber(job)}`;
}

/** Runs a job again once it has ended. A trial cannot be requeued then, because its sweep has counted its end. */
export function adviseRequeue(job: Advised): string {
  return job.spec.trial === undefined ? `gpumesh job requeue ${formatJobNumber(job)}` : adviseRerun(job);
}

/** Continues an ended job from its newest checkpoint. The rerun of a task is an array, which cannot resume. */
export function adviseResume(job: Advised): string {
  return job.spec.member === undefined ? `${adviseRerun(job)} --resume` : adviseRequeue(job);
}

/** Continues an ended job with the user's present code, from the checkpoint that is kept for this attempt, or else its newest. */
export function adviseResumeFrom(
  job: Advised & { readonly spec: Pick<JobSpec, "toolkit"> },
  attempt?: number,
): string {
  const option = `--resume-from ${formatJobNumber(job)}${attempt === undefined ? "" : `@${attempt}`}`;
  return isBatchScript(job.spec) ? `gpumesh job submit ${option} SCRIPT` : `gpumesh run ${option} -- COMMAND`;
}

/** Continues an ended job from its newest checkpoint, with another command. A rerun cannot change a batch script. */
export function adviseEditedResume(job: Parameters<typeof adviseResumeFrom>[0]): string {
  const needsSubmit = isBatchScript(job.spec) || job.spec.member !== undefined;
  return needsSubmit ? adviseResumeFrom(job) : `${adviseResume(job)} -- COMMAND`;
}
