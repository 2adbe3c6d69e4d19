import { status } from "@grpc/grpc-js";
import type { ServerWritableStream } from "@grpc/grpc-js";
import type { JobArray } from "../../../model/job/job-array.ts";
import { isTerminal, type JobSummary } from "../../../model/job/job.ts";
import type { GetJobRequest__Output } from "../../../proto/gen/gpumesh/v1/GetJobRequest.ts";
import type { Job } from "../../../proto/gen/gpumesh/v1/Job.ts";
import type { ApiContext } from "../api-context.ts";
import { freshStore } from "../api-context.ts";
import { callErrorOf, CallError } from "../../mesh/call-error.ts";
import { findAny, stateOf } from "./find-job.ts";
import { presentAny } from "./job-calls.ts";
import type { Principal } from "../../../model/users/principal.ts";

/**
 * Sends the job at once and after each change, until the job ends or this daemon no longer leads. A slow reader misses
 * intermediate states, so no more states wait for it than the stream buffers.
 */
export async function watchJob(
  context: Pick<ApiContext, "store" | "now" | "activityOf" | "downloadOf">,
  call: ServerWritableStream<GetJobRequest__Output, Job>,
  user?: Principal,
): Promise<void> {
  const store = await freshStore(context);
  let last = "";
  let full = false;
  const look = (): void => {
    const view = store.view();
    const record = findAny(store, call.request.jobId);
    const ended = isTerminal({ kind: stateOf(view, record) });
    if (full && !ended) return;
    if (ended) return void sendLast(record).catch(fail);
    const job = presentAny(view, record, context, { user });
    const text = JSON.stringify(job);
    if (text !== last) full = !call.write(job);
    last = text;
  };
  const sendLast = async (record: JobSummary | JobArray): Promise<void> => {
    stop();
    const whole = "together" in record ? record : await store.wholeJob(record);
    call.write(presentAny(store.view(), whole ?? record, context, { user }));
    call.end();
  };
  const lookOrFail = (): void => {
    try {
      look();
    } catch (error) {
      fail(error);
    }
  };
  const drained = (): void => {
    full = false;
    lookOrFail();
  };
  const fail = (error: unknown): void => {
    stop();
    call.emit("error", callErrorOf(error));
  };
  const deposed = (): void => fail(new CallError(status.UNAVAILABLE, "the leader changed; try again"));
  const unwatch = store.watch(lookOrFail);
  const unfollow = store.onLeadership(({ leads }) => (leads ? undefined : deposed()));
  const stop = (): void => {
    unwatch();
    unfollow();
    call.off("drain", drained);
  };
  call.on("drain", drained);
  call.on("cancelled", stop);
  if (call.cancelled) return stop();
  if (store.leadership().leads) lookOrFail();
  else deposed();
}
