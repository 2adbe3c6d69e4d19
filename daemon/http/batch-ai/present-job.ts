import type { Job } from "../../../proto/gen/gpumesh/v1/Job.ts";
import type { Resource } from "../../../model/resource.ts";
import { presentJob as presentApiJob } from "../../api/jobs/present-job.ts";
import { propertiesIn, withoutSecrets } from "./body.ts";
import { instant, presentName } from "./resource-id.ts";
import type { AuthorizedRequest } from "./route.ts";
import { mayLookInto } from "../../../model/users/principal.ts";
import { maskDocument } from "../../../jobfile/mask-document.ts";

const TOOLKITS = [
  ["cntkSettings", "cntk"],
  ["pyTorchSettings", "pytorch"],
  ["tensorFlowSettings", "tensorflow"],
  ["caffeSettings", "caffe"],
  ["caffe2Settings", "caffe2"],
  ["chainerSettings", "chainer"],
  ["customToolkitSettings", "custom"],
  ["customMpiSettings", "custommpi"],
  ["horovodSettings", "horovod"],
] as const;

/** The job as it was put, with its state. What Batch AI has no words for stands in `gpumesh`, beside the properties. */
export function presentJob(
  { context, store, holder }: Pick<AuthorizedRequest, "context" | "store" | "holder">,
  resource: Resource,
): object {
  const { id, body, madeAt } = resource;
  const view = store.view();
  const record = resource.job === undefined ? undefined : view.job(resource.job);
  if (record === undefined) throw new Error(`the mesh has no job for ${id}`);
  const job = presentApiJob(view, record, context.now());
  // A stored body may hold credentials.
  const written = withoutSecrets(propertiesIn(body));
  const shown = mayLookInto(holder, record.submittedBy) ? written : maskDocument(written);
  const properties = shown as ReturnType<typeof propertiesIn>;
  const { workspace, experiment } = record.spec;
  return {
    ...presentName(id, "workspaces/experiments/jobs"),
    properties: {
      ...properties,
      toolType: TOOLKITS.find(([settings]) => properties[settings] !== undefined)?.[1],
      jobOutputDirectoryPathSegment: `${workspace}/${experiment}/${record.id}/${Math.max(1, record.attempts)}`,
      creationTime: instant(madeAt),
      provisioningState: "succeeded",
      provisioningStateTransitionTime: instant(madeAt),
      ...executionOf(job, madeAt),
    },
    gpumesh: { jobId: record.id, state: job.state, reason: job.reason },
  };
}

function executionOf(job: Job, madeAt: number): object {
  const { state = "", reason = "", exitCode = 0, startedAtMs = 0, endedAtMs = 0 } = job;
  const started = Number(startedAtMs);
  const ended = Number(endedAtMs);
  const placed = Number(job.attempts?.at(-1)?.placedAtMs ?? 0);
  const isCancelled = job.state === "cancelled";
  const errors = [{ code: isCancelled ? "JobTerminated" : "JobFailed", message: reason, details: [] }];
  return {
    executionState: EXECUTION_STATES.get(state) ?? "running",
    executionStateTransitionTime: instant(ended || placed || madeAt),
    executionInfo: {
      ...(started > 0 && { startTime: instant(started) }),
      ...(ended > 0 && { endTime: instant(ended) }),
      ...(ended > 0 && !isCancelled && { exitCode }),
      ...(ended > 0 && state !== "succeeded" && { errors }),
    },
  };
}

/** A job that is being prepared is `running` for Batch AI, and one that a user has ended is `failed`. */
const EXECUTION_STATES: ReadonlyMap<string, string> = new Map([
  ["queued", "queued"],
  ["starting", "running"],
  ["running", "running"],
  ["terminating", "terminating"],
  ["succeeded", "succeeded"],
  ["failed", "failed"],
  ["cancelled", "failed"],
]);
