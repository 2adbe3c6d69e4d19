import { jobId, type JobId } from "../../../model/ids.ts";
import { isTerminal } from "../../../model/job/job.ts";
import type { AuthorizedRequest, Reply, Route } from "./route.ts";

/** Batch AI's client asks only every 30 s for what does not end within the first answer. */
const WAIT_MS_MAX = 20_000;
/** The rest of a deleted workspace's jobs hardly end later. */
const JOBS_NAMED_MAX = 100;

/** Answers once these jobs have ended. If that takes long, the answer has a link that tells when they have. */
export async function onceEnded(asked: AuthorizedRequest, jobs: readonly JobId[]): Promise<Reply> {
  const { store, origin, params } = asked;
  let left = leftOf(asked, jobs);
  await new Promise<void>((resolve) => {
    const timer = setTimeout(done, WAIT_MS_MAX);
    const unwatch = store.watch(look);
    look();
    function look(): void {
      left = leftOf(asked, left);
      if (left.length === 0) done();
    }
    function done(): void {
      clearTimeout(timer);
      unwatch();
      resolve();
    }
  });
  if (left.length === 0) return { status: 200 };
  const operation = left.slice(0, JOBS_NAMED_MAX).join("-");
  const place = `/subscriptions/${params["subscription"]}/providers/Microsoft.BatchAI/locations/here`;
  const location = `${origin}${place}/operationresults/${operation}?api-version=2018-05-01`;
  return { status: 202, headers: { location, "retry-after": "5" } };
}

function leftOf({ store }: Pick<AuthorizedRequest, "store">, jobs: readonly JobId[]): readonly JobId[] {
  const view = store.view();
  return jobs.filter((id) => {
    const job = view.job(id);
    return job !== undefined && !isTerminal(job.state);
  });
}

export const operationResultRoutes: readonly Route[] = [
  {
    method: "GET",
    path: "/subscriptions/:subscription/providers/Microsoft.BatchAI/locations/:location/operationresults/:operation",
    action: "locations/operationresults/read",
    answer: (asked) => {
      const jobs = (asked.params["operation"] ?? "").split("-").map((text) => jobId(Number(text)));
      return { status: leftOf(asked, jobs).length === 0 ? 200 : 202 };
    },
  },
];
