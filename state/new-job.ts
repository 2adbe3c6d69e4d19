import type { SubmitJob } from "../model/command.ts";
import { onFileServers } from "../model/data/file-server.ts";
import { UNTRIED, type JobRecord, type JobSpec, type Submission, type Wait } from "../model/job/job.ts";
import { findDataSet, isNamed } from "../model/data/data-set.ts";
import { confineByName } from "../model/users/confinement-by-name.ts";
import { nextJob } from "./numbering.ts";
import type { StateView } from "./state-view.ts";

type JobRequest = Pick<SubmitJob, "at" | "requestId" | "submittedBy">;

/** The record of a job or an array that is submitted now. */
export function submissionOf(view: StateView, asked: JobRequest & { readonly spec: JobSpec }): Submission {
  const { at, requestId, submittedBy, spec } = asked;
  const queuedFrom = Math.max(at, view.newestQueuedFrom);
  const whole = confineByName(view.mesh, withVersions(view, spec), submittedBy);
  return { id: nextJob(view), requestId, submittedAt: at, queuedFrom, submittedBy, spec: whole };
}

/** The job has the current version of each data set, and the current folder of each file server, whatever comes later. */
export function withVersions({ mesh }: Pick<StateView, "mesh">, spec: JobSpec): JobSpec {
  const { volumes } = spec;
  const placed =
    volumes === undefined ? spec : { ...spec, volumes: onFileServers(volumes, mesh?.fileServers) };
  if (spec.data === undefined) return placed;
  const data = spec.data.map((one) => {
    const found = findDataSet(mesh, one.name, spec.workspace);
    if (!isNamed(one) || found === undefined) return one;
    // A rerun comes with the version that the earlier job read.
    if (one.content !== undefined && one.content.id !== found.id) return one;
    const { id, bytes, nodes, tree } = found;
    return {
      ...one,
      content: { id, bytes, nodes, ...(tree && { tree }) },
      ...(found.workspace !== undefined && { isPrivate: true as const }),
    };
  });
  return { ...placed, data };
}

/** The job as it enters the queue. */
export function newJob(
  submission: Submission,
  waits: { readonly waitsFor?: readonly Wait[] } = {},
): JobRecord {
  const { submittedAt: since } = submission;
  return {
    ...submission,
    state: { kind: "queued", since, notBefore: null, because: null, ...waits },
    ...UNTRIED,
  };
}
