import type { ApplyResult } from "../../model/command.ts";
import { adviseRerun } from "../../model/job/advised-commands.ts";
import { specBy } from "../../model/job/alternatives.ts";
import {
  isByOperator,
  REPORT_HOLD,
  withDetails,
  type ChangeJob,
  type Requeue,
} from "../../model/job/job-change.ts";
import type { JobRecord } from "../../model/job/job.ts";
import { isResubmittable } from "../../model/job/sweep.ts";
import { startsBefore } from "../../model/job/time-limits.ts";
import { formatInstant } from "../../model/text/instant.ts";
import { confineByName } from "../../model/users/confinement-by-name.ts";
import { awaitsReports } from "../artifacts/awaited-reports.ts";
import { describeExpiredUpload, retainedUntil } from "../artifacts/retention.ts";
import { holdBy, type Target } from "../change-target.ts";
import { brokenDependency, endOf, findWaits } from "../dependencies.ts";
import { neededInputs } from "../files/results.ts";
import { settle, terminating, type ActiveState } from "../finish.ts";
import { untallyItems } from "../item-tally.ts";
import { withoutWaits } from "../pause.ts";
import { APPLIED, refused, stale } from "../refusal.ts";
import { adviseRerunOfFailed } from "../reruns.ts";
import { missingSource, whyRunIsTaken } from "../source-jobs.ts";
import type { State } from "../state.ts";
import { pinBestTrials } from "../sweep-outcome.ts";
import { reopenJob } from "../transition.ts";
import { unpinImage } from "./pin-image.ts";
import { withDiskShortages } from "../../model/job/disk-shortage.ts";
import { hasResults, listRecords } from "../components.ts";

/** Queues a running or ended job again under its number. Of an array or a sweep, it requeues the jobs that have nodes. */
export function requeue(
  state: State,
  command: ChangeJob,
  target: Target,
  { ended, sidecars: ofSidecars = [], hold }: Requeue,
): ApplyResult {
  const { job: id, at, by } = command;
  const withHold = (job: JobRecord): JobRecord =>
    hold ? { ...job, held: job.held ?? holdBy(state, command, job) } : job;
  const single = state.job(id);
  if (single !== undefined && "endedAt" in single.state) {
    const job = withDetails(single, ended);
    const [, ...summaries] = listRecords(state, single);
    const sidecars = summaries.flatMap((one, nth) => withDetails(one, ofSidecars[nth]) ?? []);
    if (job === null || sidecars.length < summaries.length)
      return stale(`job ${id} has just ended; try again`);
    return reopen(state, command, withHold(job), sidecars);
  }
  const active = target.jobs.filter(isRequeueable);
  if (active.length === 0) return refused("impossible", whyNothingRuns(state, command));
  const outcome = { kind: "retry", cause: { kind: "requeue" }, reason: `requeued by ${by}` } as const;
  for (const job of active) {
    const ending =
      job.state.kind === "terminating"
        ? withoutWaits(state, job, { ...job.state, outcome }, at)
        : terminating(job.state, job.state.attempt, outcome);
    settle(state, withHold(job), ending, at);
  }
  return APPLIED;
}

/** A script may requeue itself on any SIGTERM. That overrides a time limit, but never a cancel. */
function isRequeueable(job: JobRecord): job is JobRecord & { readonly state: ActiveState } {
  const { state } = job;
  return state.kind === "terminating" ? state.outcome.kind !== "cancel" : "attempt" in state;
}

function whyNothingRuns(state: State, { job: id }: ChangeJob): string {
  if (state.array(id) !== undefined)
    return `no task of array ${id} is running; to submit it again: ${adviseRerunOfFailed(state, id)}`;
  if (state.sweeps.has(id)) {
    const cure = [...state.trialsOf(id).values()].some(isResubmittable)
      ? `to rerun failed trials: gpumesh sweep resubmit-failed ${id}`
      : `to see its trials: gpumesh sweep show ${id}`;
    return `no trial of sweep ${id} is running; ${cure}`;
  }
  return state.job(id)?.state.kind === "queued"
    ? `job ${id} is already queued`
    : `job ${id} is being cancelled; requeue it once it has ended`;
}

function reopen(
  state: State,
  command: ChangeJob,
  job: JobRecord,
  sidecars: readonly JobRecord[],
): ApplyResult {
  const { at, by } = command;
  const { id, submittedBy } = job;
  if (by !== submittedBy && !isByOperator(state.mesh, command))
    return refused(
      "not-permitted",
      `job ${id} has ended, and requeueing would run it as ${submittedBy}; to run it as yourself: ${adviseRerun(job)}`,
    );
  const refuse = (why: string): ApplyResult => refused("impossible", `job ${id} cannot be requeued: ${why}`);
  const spec = brokenDependency(state, job.spec) ?? pinBestTrials(state, job.spec);
  if (typeof spec === "string") return refuse(spec);
  const why = whyClosed(state, { ...job, spec }, at) ?? whyInUse(state, job);
  if (why !== null) return refuse(why);
  const mustWait = spec.checkpoint !== undefined && awaitsReports(state, job);
  const queued = { kind: "queued", since: at, notBefore: null, because: `requeued by ${by}` } as const;
  const afresh = (one: JobRecord): JobRecord => ({
    ...unpinImage(state, untallyItems(state, withDiskShortages(one, []))),
    state: queued,
    failures: 0,
    refusals: 0,
    interruptions: 0,
  });
  for (const sidecar of sidecars) reopenJob(state, afresh(sidecar));
  reopenJob(state, {
    ...(mustWait && { held: REPORT_HOLD }),
    ...afresh(job),
    spec: confineByName(state.mesh, specBy(spec), submittedBy),
    state: { ...queued, ...findWaits(state, { ...job, spec }) },
  });
  return APPLIED;
}

/** Why the ended job could not run again; null if it could. */
function whyClosed(state: State, job: JobRecord, at: number): string | null {
  // It has had its own checkpoints since its submit.
  const { resumes: _, ...spec } = job.spec;
  const array = spec.member && state.array(spec.member.array);
  if ((job.removed ?? array?.removed) !== undefined) return "it was removed; submit it again";
  if (at >= retainedUntil(state, job))
    return `its retention period ended at ${formatInstant(retainedUntil(state, job))}; submit it again`;
  const expired = describeExpiredUpload(state, job, at);
  if (expired !== null) return `${expired}; submit it again`;
  if (spec.trial !== undefined)
    return isResubmittable(job)
      ? `it is a sweep trial that has ended; to rerun failed trials: gpumesh sweep resubmit-failed ${spec.trial.sweep}`
      : `it is a sweep trial that has ended; to run it again outside the sweep: ${adviseRerun(job)}`;
  if (array !== undefined && state.placesLeft(array) <= 0)
    return `its array is at its limit on running tasks; to run it as a new array: ${adviseRerun(job)}`;
  if ((startsBefore(job) ?? Infinity) <= at)
    return "it could not finish by its deadline; submit it again with a later deadline";
  return missingSource(state, spec, at);
}

/** Names a job whose files a new attempt would replace; null for none. */
function whyInUse(state: State, job: JobRecord): string | null {
  const { id, spec } = job;
  const reader = neededInputs(state).get(id);
  // The jobs after an unfinished array wait for the requeued task too.
  const hasPassedOn = hasResults(state, job) && endOf(state, spec.member?.array ?? id) !== "open";
  if (reader !== undefined && (job.state.kind === "succeeded" || hasPassedOn))
    return `job ${reader} needs this job's output as input; wait for job ${reader}, or cancel it`;
  return whyRunIsTaken(state, spec.resumes?.first ?? id);
}
