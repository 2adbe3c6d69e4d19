import type { CancelJobReply__Output as Cancelled } from "../proto/gen/gpumesh/v1/CancelJobReply.ts";
import type { CancelPlan__Output as CancelPlan } from "../proto/gen/gpumesh/v1/CancelPlan.ts";
import type { Job__Output as Job } from "../proto/gen/gpumesh/v1/Job.ts";
import type { SubmitJobReply__Output as Submitted } from "../proto/gen/gpumesh/v1/SubmitJobReply.ts";
import type { Action } from "./actions.ts";
import { call } from "./calls.ts";
import { hasEnded, jobNumber } from "./words.ts";

/** The actions that the job's state allows. */
export function jobActions(job: Job): readonly Action[] {
  if (job.removedAtMs > 0 || job.component) return [];
  return (hasEnded(job) ? reruns(job) : changes(job)).filter((action) => action !== false);
}

function changes(job: Job): readonly (Action | false)[] {
  const { id: jobId, state, heldBy, array, priority } = job;
  const change = (title: string, request: object, question?: string): Action =>
    jobAction(title, "ChangeJob", { jobId, ...request }, question);
  const waits = state === "queued" || (array?.membersByState["queued"] ?? 0) > 0;
  const loss = job.unsavedWork ? ` It has ${job.unsavedWork}.` : "";
  const higher = { low: "normal", normal: "high" }[priority];
  return [
    waits &&
      higher !== undefined &&
      change(
        "Raise priority",
        { action: "update", priority: higher },
        `Give ${describe(job)} ${higher} priority? It may preempt other jobs.`,
      ),
    heldBy ? change("Release", { action: "release" }) : waits && change("Hold", { action: "hold" }),
    state === "running" &&
      change("Requeue", { action: "requeue" }, `Stop ${describe(job)} and queue it again?${loss}`),
    cancelAction("Cancel job", jobId, `Cancel ${describe(job)}?${loss}`),
  ];
}

function reruns(job: Job): readonly (Action | false)[] {
  const { id: jobId, state, array, member, trial, checkpoint } = job;
  const rerun = (title: string, name: string, question: string, options = {}): Action => ({
    ...jobAction(title, name, { jobId, ...options }, question),
    answered: openNewJob,
  });
  if (member !== null || trial !== null) return [];
  if (array !== null) {
    const hasFailed = (array.membersByState["failed"] ?? 0) + (array.items?.failed ?? 0) > 0;
    return [
      hasFailed &&
        rerun("Rerun failed tasks", "ResubmitJob", `Run the failed tasks of ${describe(job)} again?`, {
          failed: true,
        }),
    ];
  }
  const canResume = state !== "succeeded" && (checkpoint?.resumableUntilMs ?? 0) > 0;
  return [
    canResume && rerun("Resume", "ResumeJob", `Continue ${describe(job)} from its checkpoint, as a new job?`),
    rerun("Rerun", "ResubmitJob", `Run ${describe(job)} from scratch, as a new job?`),
  ];
}

/** @param question absent for an action that needs no confirmation */
export function jobAction(title: string, name: string, request: object, question?: string): Action {
  return {
    title,
    needs: "contributor",
    call: name,
    request: () => (question === undefined || confirm(question) ? request : null),
  };
}

export function cancelAction(title: string, jobId: number, question: string): Action {
  return {
    title,
    needs: "contributor",
    call: "CancelJob",
    request: async () => ((await confirmCancel(question, [jobId])) ? { jobId } : null),
    answered: ({ tooLate }: Cancelled) => tooLate && alert(`Job ${jobId} was not cancelled: it ${tooLate}`),
  };
}

/** Asks the question, with the waiting jobs that would end with these jobs, arrays or sweeps. */
export async function confirmCancel(question: string, ids: readonly number[]): Promise<boolean> {
  const warnings = await Promise.all(ids.map(warnOfDependents));
  return confirm([question, ...new Set(warnings.flat())].join("\n\n"));
}

async function warnOfDependents(jobId: number): Promise<readonly string[]> {
  const { remark } = await call<CancelPlan>("PlanCancel", { jobId });
  return remark ? [`If ${jobId} is cancelled, ${remark}`] : [];
}

function describe(job: Job): string {
  return `job ${jobNumber(job)} (${job.name}) of ${job.submittedBy}`;
}

function openNewJob({ jobId, faults }: Submitted): void {
  if (faults.length > 0)
    throw new Error(faults.map(({ path, found, allowed }) => `${path}: ${found}; ${allowed}`).join("\n"));
  location.hash = `#/job/${jobId}`;
}
