import { DEFAULT_WORKSPACE } from "../../jobfile/normalise.ts";
import type { NormalisedJob } from "../../jobfile/normalised-job.ts";
import { parseJobFileInSteps, type ParsedJob } from "../../jobfile/parse-job-file.ts";
import type { Pausable } from "../../jobfile/text/pausable.ts";
import { defined } from "../../model/defined.ts";
import { lookUpDefaults } from "../../model/pool/pool-rules.ts";
import type { Principal } from "../../model/users/principal.ts";
import type { StateView } from "../../state/state-view.ts";

/** The fields that follow from the name and the cluster of a job in Batch AI's API. */
export type Place = Partial<Pick<NormalisedJob, "workspace" | "experiment" | "pool">>;

/** Reads a job file, and completes it from its pool's defaults and its submitter's workspace. */
export function* readJob(
  { mesh }: StateView,
  submitter: Principal,
  jobFile: string,
  place: Place,
): Pausable<ParsedJob> {
  const parsed = yield* parseJobFileInSteps(jobFile, (pool) => lookUpDefaults(mesh)(place.pool ?? pool));
  if (parsed.kind === "faults") return parsed;
  const workspace = parsed.job.workspace === DEFAULT_WORKSPACE ? submitter.workspace : undefined;
  return { ...parsed, job: { ...parsed.job, ...defined({ workspace }), ...place } };
}
