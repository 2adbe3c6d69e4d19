import { jobId } from "../../../model/ids.ts";
import type { JobSummary } from "../../../model/job/job.ts";
import type { Resource } from "../../../model/resource.ts";
import type { Store } from "../../state-store/store.ts";
import type { AuthorizedRequest } from "./route.ts";
import { isSidecar } from "../../../model/job/components.ts";
import { nameSeenBy } from "../../../model/secrets/values-of-others.ts";

type StateView = ReturnType<Store["view"]>;
type RouteParams = Pick<AuthorizedRequest, "params" | "holder">;

/** The prefix of the request ids that this API generates. */
export const REQUEST_PREFIX = "batchai-";

/** A job that was submitted elsewhere has no resource. Its name here is NAME-NUMBER. Undefined if there is none. */
export function otherJob(view: StateView, route: RouteParams, id: string): Resource | undefined {
  const [, name, number] = /^(.+)-(\d{1,15})$/.exec(route.params["job"] ?? "") ?? [];
  const job = number === undefined ? undefined : view.job(jobId(Number(number)));
  const isMeant = job && nameSeenBy(route.holder, job).toLowerCase() === name?.toLowerCase();
  return job !== undefined && isMeant && isOther(job, route) ? resourceFor(job, id) : undefined;
}

/** The experiment's jobs that were submitted outside this API, with ids greater than `after`. */
export function* otherJobs(
  view: StateView,
  route: RouteParams,
  experimentId: string,
  after: number,
): Generator<Resource> {
  for (const job of view.jobs.values())
    if (job.id > after && isOther(job, route))
      yield resourceFor(job, `${experimentId}/jobs/${nameSeenBy(route.holder, job)}-${job.id}`);
}

function isOther({ requestId, removed, spec }: JobSummary, { params }: RouteParams): boolean {
  if (removed !== undefined || isSidecar({ spec }) || requestId.startsWith(REQUEST_PREFIX)) return false;
  return (["workspace", "experiment"] as const).every(
    (what) => spec[what].toLowerCase() === params[what]?.toLowerCase(),
  );
}

/** Uses only fields that a voter also keeps for ended jobs. */
function resourceFor({ id: job, requestId: uid, spec, submittedAt }: JobSummary, id: string): Resource {
  const { pool, nodeCount, priority: schedulingPriority } = spec;
  const cluster = { id: id.replace(/\/experiments\/.*$/, `/clusters/${pool}`) };
  const body = JSON.stringify({ properties: { cluster, nodeCount, schedulingPriority } });
  return { id, key: id.toLowerCase(), uid, body, madeAt: submittedAt, changedAt: submittedAt, job };
}
