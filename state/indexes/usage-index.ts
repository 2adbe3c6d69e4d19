import { holderKey, holdersOf, secondsOf } from "../../model/queueing/account.ts";
import { thousandthsEach, WHOLE_GPU } from "../../model/job/gpu-part.ts";
import { activeAttempt, type JobSummary } from "../../model/job/job.ts";
import { NO_USAGE, type Usage } from "../../model/queueing/quota.ts";
import { countsAsJob } from "../../model/job/components.ts";

/** What the jobs of each workspace and each user hold of each pool, until nothing of the jobs is left. */
export class UsageIndex {
  readonly #usage = new Map<string, Usage>();

  /** @param key as given by `holderKey` */
  get(key: string): Usage {
    return this.#usage.get(key) ?? NO_USAGE;
  }

  move(before: JobSummary | undefined, job: JobSummary): void {
    const held = before === undefined ? null : activeAttempt(before);
    const holds = activeAttempt(job);
    // The resources of an active attempt never change. Its times do at a clock jump.
    if (held?.number === holds?.number && held?.placedAt === holds?.placedAt) return;
    if (before !== undefined) this.#add(before, -1);
    this.#add(job, 1);
  }

  #add(job: JobSummary, sign: 1 | -1): void {
    for (const key of holdersOf(job).map(holderKey)) {
      const now = usageWith(this.get(key), job, sign);
      if (now.jobs === 0 && now.gpuThousandths === 0 && now.slots === 0) this.#usage.delete(key);
      else this.#usage.set(key, now);
    }
  }
}

/** The usage after adding or removing what the job holds. */
export function usageWith(usage: Usage, job: JobSummary, sign: 1 | -1): Usage {
  const attempt = activeAttempt(job);
  if (attempt === null) return usage;
  const gpus = attempt.parts.reduce((sum, part) => sum + part.gpus.length, 0);
  const gpuThousandths = gpus * thousandthsEach(job.spec.shape);
  const slots = sign * attempt.parts.reduce((sum, part) => sum + part.slots, 0);
  const since = secondsOf(attempt.placedAt);
  return {
    jobs: usage.jobs + (countsAsJob(job.spec) ? sign : 0),
    gpuThousandths: usage.gpuThousandths + sign * gpuThousandths,
    slots: usage.slots + slots,
    // A whole number, so that sums are exact in any order.
    gpusSince: usage.gpusSince + sign * Math.floor((gpuThousandths * since) / WHOLE_GPU),
    slotsSince: usage.slotsSince + slots * since,
  };
}
