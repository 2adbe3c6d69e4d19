/** As in pools.proto. */
interface ExemptJobs {
  readonly user: string;
  readonly reason: string;
  readonly gpus: number;
  readonly jobs: number;
  readonly jobIds: readonly number[];
}

/** For example `8 of 16 busy GPUs (50%)`. */
export function describeResumableShare({
  resumable,
  total,
}: Readonly<Record<"resumable" | "total", number>>): string {
  const percent = Math.round((100 * resumable) / total);
  return `${resumable} of ${total} busy ${total === 1 ? "GPU" : "GPUs"} (${percent}%)`;
}

/** For example `8 GPUs of ada (job 3): has a deadline`. */
export function describeExemptJobs({ user, reason, gpus, jobs, jobIds }: ExemptJobs): string {
  const named = jobIds.map((id) => `job ${id}`).join(", ");
  const more = jobs > jobIds.length ? ` and ${jobs - jobIds.length} more` : "";
  const holder = user === "" ? "" : ` of ${user}`;
  return `${gpus} ${gpus === 1 ? "GPU" : "GPUs"}${holder} (${named}${more}): ${reason}`;
}
