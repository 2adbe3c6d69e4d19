import { status } from "@grpc/grpc-js";
import type { JobId } from "../../../model/ids.ts";
import { adviseResume } from "../../../model/job/advised-commands.ts";
import { warnOfMissingKey, warnOfVariable } from "../../../model/job/bucket-advice.ts";
import { bucketUrl } from "../../../model/job/export.ts";
import type { JobRecord, JobSpec, Submission } from "../../../model/job/job.ts";
import type { Principal } from "../../../model/users/principal.ts";
import { whyNotWhole } from "../../../state/components.ts";
import { endOf } from "../../../state/dependencies.ts";
import { formatOf } from "../../../state/format.ts";
import { listExporters } from "../../../state/files/exports.ts";
import { orderBucketTask } from "../../orders/bucket-order.ts";
import { CallError } from "../../mesh/call-error.ts";
import type { Store } from "../../state-store/store.ts";
import { freshStore, type ApiContext } from "../api-context.ts";
import { Admitter, type Outcome } from "./admit.ts";
import { mayHoldSecrets } from "./job-reader.ts";
import { joinWarnings } from "./warnings.ts";
import { findSharedDirectory } from "../../../model/job/shared-directory.ts";

/** Gives a job with `resumeFrom` the paths of the run that it continues. Throws a CallError if it cannot continue that. */
export async function resolveResumeFrom(
  context: ApiContext,
  spec: JobSpec,
  isArray: boolean,
  user: Principal,
): Promise<Pick<JobSpec, "resumes"> & { readonly warning?: string }> {
  const { resumes } = spec;
  if (resumes === undefined) return {};
  const store = await freshStore(context);
  const view = store.view();
  const [single, array] = [view.job(resumes.job), view.array(resumes.job)];
  const found = single ?? array;
  if (found === undefined)
    throw new CallError(status.NOT_FOUND, `resumeFrom: job ${resumes.job} does not exist, or is a sweep`);
  const refuse = (why: string | null): void => {
    if (why !== null) throw new CallError(status.FAILED_PRECONDITION, `resumeFrom: ${why}`);
  };
  refuse(whyNotWhole(single) ?? whyShapesDiffer(found.id, isArray, array !== undefined));
  const mayAwait = formatOf(view) >= 11 && resumes.attempt === undefined;
  if (isArray) refuse(whyTasksCannotResume(mayAwait, resumes, array?.spec));
  const whole = single ? await store.wholeJob(single) : array;
  if (whole) await checkMayResume(store, whole, user);
  refuse(whole ? whyOutOfReach(whole, spec) : null);
  const warning = whole && warnOfOtherDirectory(whole, spec);
  const isOpen = endOf(view, found.id) === "open";
  // The job would continue from files that were uploaded before the last save.
  if (isArray && isOpen && warning)
    refuse(`${warning}. Or submit this array once that has ended: gpumesh job wait ${found.id}`);
  const isAwaited = isArray || (mayAwait && isOpen && !warning);
  if (isAwaited && whole && whole.spec.checkpoint === undefined)
    refuse(`job ${found.id} has no checkpoint: it was submitted without --checkpoint`);
  return {
    resumes: { ...resumes, first: whole?.spec.resumes?.first ?? found.id, ...(isAwaited && { isAwaited }) },
    ...(warning && { warning }),
  };
}

/** One job at a time continues a run, so each task needs a run of its own. */
function whyShapesDiffer(id: JobId, isArray: boolean, isSourceArray: boolean): string | null {
  if (isArray === isSourceArray) return null;
  return isArray
    ? `an array can resume only another array, task by task; to start all tasks from the files of job ${id}, use --after ${id} and another checkpoint directory`
    : `job ${id} is an array; submit an array with the same indexes, or resume one task: --resume-from ${id}_INDEX`;
}

function whyTasksCannotResume(
  mayAwait: boolean,
  { job, attempt }: NonNullable<JobSpec["resumes"]>,
  source: JobSpec | undefined,
): string | null {
  if (source?.items !== undefined)
    return `job ${job} is a map; to continue it: gpumesh job rerun ${job} --failed`;
  if (attempt !== undefined) return `tasks resume from their newest checkpoints; leave out @${attempt}`;
  return mayAwait ? null : "an array can resume once all nodes are upgraded: gpumesh mesh upgrade";
}

/** A restore masks nothing. */
export async function checkMayResume(
  store: Store,
  { id, spec, submittedBy }: Pick<JobRecord, "id" | "spec" | "submittedBy">,
  user: Principal,
): Promise<void> {
  if (submittedBy === user.name || !(await mayHoldSecrets(store, id, spec))) return;
  throw new CallError(
    status.PERMISSION_DENIED,
    `the checkpoint of job ${id} may hold secrets of ${submittedBy}; ask ${submittedBy} to resume it, or fetch it, and upload that: gpumesh job files get ${id} --checkpoint`,
  );
}

/** Null unless the source's checkpoint is on shared storage, and only the job's nodes can tell whether they have it. */
function warnOfOtherDirectory(source: Submission, spec: JobSpec): string | null {
  const from = findSharedDirectory(source.spec);
  if (from === null || from === findSharedDirectory(spec)) return null;
  return `the checkpoint of job ${source.id} is on shared storage, and is not restored: this job cannot continue unless ${spec.checkpoint?.path} already has those files; ${adviseResume(source)} uses their directory`;
}

/** Why the new job would not find the source's checkpoint; null if it may. The mesh copies none from or to shared storage. */
function whyOutOfReach({ id, spec: source }: Submission, spec: JobSpec): string | null {
  const from = findSharedDirectory(source);
  const to = findSharedDirectory(spec);
  // An uploaded folder may bring a shared checkpoint along.
  if (to === null || from === to || source.checkpoint === undefined) return null;
  if (from === null)
    return `the checkpoint of job ${id} cannot be restored into ${to}, which is on shared storage; run the job on a copy (--upload, no workingDirectory) with a relative checkpoint directory`;
  // Only nodes know the values of variables.
  if (/[$~]/.test(from + to)) return null;
  return `the checkpoint of job ${id} is on shared storage, and is not copied to ${to}; use its directory (gpumesh job show ${id}), or copy its files and submit without resumeFrom`;
}

/** Finds the checkpoint to resume at the job's URL now, so that all nodes and attempts start from the same. */
export async function pinExportedCheckpoint(
  context: ApiContext,
  job: Pick<JobRecord, "requestId" | "spec">,
  user: Principal,
): Promise<
  (Pick<JobSpec, "resumeBucket"> & { readonly warning?: string }) | Extract<Outcome, { kind: "faults" }>
> {
  const { resumeBucket: bucket } = job.spec;
  if (bucket === undefined) return {};
  const view = (await freshStore(context)).view();
  // The search uses the job's secrets, so it needs the right to run the job. A reader can only ask for a plan.
  if (user.role === "reader" || view.madeByRequest(job.requestId) !== null) return {};
  const outcome = await new Admitter(context, user).ask((admission) => admission.submit(job.spec, []));
  if (outcome.kind === "faults") return outcome;
  const { found, failure, warning } = await orderBucketTask(
    { view, peers: context.peers, signal: AbortSignal.timeout(FIND_MS_MAX) },
    { ...job, spec: outcome.value, id: 0 },
    { bucket, task: { kind: "find" }, node: listExporters(view, bucket, job.spec.pool)[0] },
  );
  if (failure) {
    const causes = joinWarnings(failure, warnOfVariable(bucket), warnOfMissingKey(bucket));
    throw new CallError(status.FAILED_PRECONDITION, `cannot resume from ${bucketUrl(bucket)}: ${causes}`);
  }
  return { resumeBucket: { ...bucket, source: found }, ...(warning !== "" && { warning }) };
}

const FIND_MS_MAX = 20_000;
