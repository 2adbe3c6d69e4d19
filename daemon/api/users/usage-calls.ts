import { status } from "@grpc/grpc-js";
import type { GetUsageReply } from "../../../proto/gen/gpumesh/v1/GetUsageReply.ts";
import type { GetUsageRequest__Output } from "../../../proto/gen/gpumesh/v1/GetUsageRequest.ts";
import { usageBy, USAGE_WORDS, type UsageWord } from "../../../scheduler/explain/usage.ts";
import { freshStore, type ApiContext } from "../api-context.ts";
import { CallError } from "../../mesh/call-error.ts";
import type { GpuTime } from "../../../model/job/gpu-time.ts";
import { activeAttempt, type JobSummary } from "../../../model/job/job.ts";
import { seenBy, type Principal } from "../../../model/users/principal.ts";
import { isGone } from "../../../state/finish.ts";

const LINES_MAX = 10_000;

export async function getUsage(
  context: ApiContext,
  { by, sinceMs }: GetUsageRequest__Output,
  user: Principal,
): Promise<GetUsageReply> {
  const words = by.map(wordOf);
  const view = (await freshStore(context)).view();
  const sampled = (job: JobSummary): readonly GpuTime[] =>
    (activeAttempt(job)?.parts ?? [])
      .filter((part) => !isGone(part))
      .flatMap(({ node }) => context.gpuMeterOf(node)?.timeOf(job.id, job.attempts) ?? []);
  const lines = usageBy(view, words, {
    since: sinceMs,
    now: context.now(),
    counts: seenBy(user),
    sampled,
  });
  if (lines.length > LINES_MAX)
    throw new CallError(
      status.INVALID_ARGUMENT,
      `${lines.length} rows exceed the limit of ${LINES_MAX}: ask for a shorter time range, or group by fewer fields`,
    );
  return {
    lines: lines.map(({ gpuSeconds, slotSeconds, gpuTime, by: values, ...counts }) => ({
      ...counts,
      by: [...values],
      gpuHours: gpuSeconds / 3_600,
      slotHours: slotSeconds / 3_600,
      ...(gpuTime && { idleShare: gpuTime.idleMs / gpuTime.sampledMs }),
    })),
  };
}

function wordOf(text: string): UsageWord {
  const word = USAGE_WORDS.find((known) => known === text);
  if (word !== undefined) return word;
  const shown = JSON.stringify(text.slice(0, 40));
  throw new CallError(status.INVALID_ARGUMENT, `cannot group by ${shown}: give ${USAGE_WORDS.join(", ")}`);
}
