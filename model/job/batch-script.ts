import { describeCommand } from "./describe-command.ts";
import type { JobSpec } from "./job.ts";
import { BATCH_COMMAND } from "./no-requeue.ts";

export function isBatchScript({ toolkit }: Pick<JobSpec, "toolkit">): boolean {
  return BATCH_COMMAND.test(describeCommand(toolkit));
}
