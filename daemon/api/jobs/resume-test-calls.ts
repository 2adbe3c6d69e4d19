import { status } from "@grpc/grpc-js";
import type { GetJobRequest__Output } from "../../../proto/gen/gpumesh/v1/GetJobRequest.ts";
import type { ResumeTest } from "../../../proto/gen/gpumesh/v1/ResumeTest.ts";
import type { ResumeTestPlan } from "../../../proto/gen/gpumesh/v1/ResumeTestPlan.ts";
import type { TestResumeReply } from "../../../proto/gen/gpumesh/v1/TestResumeReply.ts";
import type { TestResumeRequest__Output } from "../../../proto/gen/gpumesh/v1/TestResumeRequest.ts";
import { describeUnsavedWork } from "../../../scheduler/explain/unsaved-work.ts";
import { saysItResumes, takesSnapshots } from "../../../model/job/declared-saves.ts";
import { isLive, type JobRecord, type JobSpec } from "../../../model/job/job.ts";
import { declaresSaveOnNotice } from "../../../model/job/saves-on-notice.ts";
import { stopGraceMs } from "../../../model/job/time-limits.ts";
import { span } from "../../../model/text/span.ts";
import type { Principal } from "../../../model/users/principal.ts";
import { ranUntil } from "../../../state/preemption.ts";
import { whyNeverPreempted } from "../../../state/protection.ts";
import { awaitsMark, isTestedAtMark, whyNotTested } from "../../../state/resume-test.ts";
import { CallError } from "../../mesh/call-error.ts";
import { checkRequestId, freshStore, resultOf, settled, storeOf, type ApiContext } from "../api-context.ts";
import { findAny } from "./find-job.ts";

export async function planResumeTest(
  context: ApiContext,
  request: GetJobRequest__Output,
): Promise<ResumeTestPlan> {
  await freshStore(context);
  const job = findTestable(context, request.jobId);
  const now = context.now();
  const waitsFor = awaitsMark(job, now) ? describeNextMark(job) : "";
  return { attempt: job.attempts, risks: [...listRisks(job, now)], waitsFor };
}

/** The mesh keeps no waiting test, so a caller who leaves causes no later stop. */
export async function testResume(
  context: ApiContext,
  { jobId, requestId, attempt }: TestResumeRequest__Output,
  user: Principal,
): Promise<TestResumeReply> {
  checkRequestId(requestId);
  const store = await freshStore(context);
  const isStopped = (): boolean => store.view().answerTo(requestId)?.kind === "applied";
  if (isStopped()) return { isStopped: true };
  const job = findTestable(context, jobId);
  if (job.attempts !== attempt)
    throw refusal(jobId, `runs attempt ${job.attempts}, not ${attempt}; try again`);
  const at = context.now();
  if (awaitsMark(job, at)) return { isStopped: false };
  const command = { kind: "testResume", at, requestId, job: job.id, attempt, by: user.name } as const;
  if (isTestedAtMark(job)) await settled(context.stopAtMark(command, job));
  else await resultOf(store.propose(command));
  return { isStopped: isStopped() };
}

export async function getResumeTest(
  context: ApiContext,
  { jobId }: GetJobRequest__Output,
): Promise<ResumeTest> {
  const store = await freshStore(context);
  const found = findAny(store, jobId);
  const job = "together" in found || found.removed ? undefined : await store.wholeJob(found);
  if (job?.resumeTest === undefined)
    throw new CallError(
      status.NOT_FOUND,
      `job ${jobId} has no resume test; to begin one: gpumesh job test-resume ${jobId}`,
    );
  const { spec, state, resumeTest } = job;
  const { attempt, stop, lostMs, reading = "" } = resumeTest;
  return {
    attempt,
    storage: nameStorage(spec),
    savesOnNotice: declaresSaveOnNotice(spec),
    graceMs: stopGraceMs(spec),
    ...(stop && { stop: { ...stop, unsavedMs: lostMs } }),
    reading: takesSnapshots(spec) ? reading : "unseen",
    spared: state.kind === "running" ? (whyNeverPreempted(job, context.now()) ?? "") : "",
  };
}

function findTestable(context: ApiContext, id: number): JobRecord {
  const store = storeOf(context);
  const job = findAny(store, id);
  if ("together" in job) throw refusal(id, `is an array; name one running task, as ${id}_INDEX`);
  if (!isLive(job)) throw refusal(id, "has ended");
  const why = whyNotTested(store.view(), job, context.now());
  if (why !== null) throw refusal(id, why);
  return job;
}

function refusal(id: number, why: string): CallError {
  return new CallError(status.FAILED_PRECONDITION, `job ${id} cannot be tested: it ${why}`);
}

function describeNextMark({ spec, mark }: JobRecord): string {
  const pattern = spec.checkpointMark === undefined ? "" : ` (${spec.checkpointMark})`;
  const passed = mark?.passed === undefined ? "" : `; the last stop was called off: ${mark.passed}`;
  return `the job's next mark${pattern}${passed}`;
}

function nameStorage(spec: JobSpec): string {
  if (spec.checkpoint === undefined) return "none";
  return takesSnapshots(spec) ? "replicated" : "shared";
}

function* listRisks(job: JobRecord, now: number): Generator<string> {
  const { id, spec, submittedBy, resumeTest } = job;
  yield `Job ${id} of ${submittedBy} has ${describeUnsavedWork([job], now)}.`;
  if (awaitsMark(job, now)) yield "The test waits for its next mark.";
  yield `If the program does not resume, it fails or repeats all ${span(ranUntil(job, now))} of its work.`;
  if (takesSnapshots(spec)) {
    yield `Its newest save stays available${resumeTest?.kept ? ", instead of that of the last test" : ""}.`;
    return;
  }
  const where = spec.checkpoint === undefined ? "Without a checkpoint directory" : "On shared storage";
  yield `${where}, the test can neither keep a save nor see a read. The program may overwrite its save, so copy that first.`;
  if (!saysItResumes(job) && !awaitsMark(job, now))
    yield "The job has marked no save, so the stop may cut one off.";
}
