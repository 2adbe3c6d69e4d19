import { summarizeCommand } from "../../../model/job/describe-command.ts";
import type { JobArray } from "../../../model/job/job-array.ts";
import type { JobSummary } from "../../../model/job/job.ts";
import { asSeenBy } from "../../../model/secrets/values-of-others.ts";
import type { Principal } from "../../../model/users/principal.ts";
import type { Store } from "../../state-store/store.ts";

/**
 * The beginning of the job's command, as this user may see it. An ended job's summary does not tell assignments from a
 * program's arguments, so all are masked in it. The job is then read from disk, unless the summary `suffices`.
 */
export async function loadShownCommand(
  store: Store,
  user: Principal,
  job: JobSummary | JobArray,
  suffices: (command: string) => boolean = () => false,
): Promise<string> {
  const summarize = (one: JobSummary | JobArray): string =>
    summarizeCommand(asSeenBy(user, one).spec.toolkit);
  const shown = summarize(job);
  if ("together" in job || shown === summarizeCommand(job.spec.toolkit) || suffices(shown)) return shown;
  return summarize((await store.wholeJob(job)) ?? job);
}
