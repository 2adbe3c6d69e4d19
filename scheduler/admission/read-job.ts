import { withoutRepeats } from "../../jobfile/components/component-documents.ts";
import { listComponentFiles } from "../../jobfile/components/component-files.ts";
import { DEFAULT_WORKSPACE, type JobFile } from "../../jobfile/job-file.ts";
import { parseJobFileInSteps, type ParsedJob } from "../../jobfile/parse-job-file.ts";
import type { Pausable } from "../../jobfile/text/pausable.ts";
import { defined } from "../../model/defined.ts";
import type { Fault } from "../../model/fault.ts";
import { componentPath } from "../../model/job/component-path.ts";
import { lookUpDefaults } from "../../model/pool/pool-rules.ts";
import type { Principal } from "../../model/users/principal.ts";
import type { StateView } from "../../state/state-view.ts";
import { checkComponentReferences } from "./references.ts";

/** The fields that follow from the name and the cluster of a job in Batch AI's API. */
export type Place = Pick<JobFile, "workspace" | "experiment" | "pool">;

/** Reads a job file, and completes it from its pool's defaults and its submitter's workspace. */
export function* readJob(
  { mesh }: StateView,
  submitter: Principal,
  jobFile: string,
  place: Place,
): Pausable<ParsedJob> {
  const parsed = yield* parseJobFileInSteps(jobFile, (pool) => lookUpDefaults(mesh)(place.pool ?? pool));
  if (parsed.kind === "faults") return parsed;
  const workspace =
    (parsed.job.workspace ?? DEFAULT_WORKSPACE) === DEFAULT_WORKSPACE ? submitter.workspace : undefined;
  const job = { ...parsed.job, ...defined({ workspace }), ...place };
  const check = ([component, one]: readonly [string | undefined, JobFile]): readonly Fault[] => {
    const secrets = one.secrets?.map((secret) => ({
      ...secret,
      value: parsed.secretValues.get(componentPath(component, secret.name)),
    }));
    return checkComponentReferences(mesh, component, { ...one, secrets });
  };
  // A batch script's job has its submitter's whole environment, with prompts and functions.
  const faults = parsed.secretValues.has("SLURM_SUBMIT_HOST")
    ? []
    : withoutRepeats(listComponentFiles(job).flatMap(check));
  return faults.length > 0 ? { kind: "faults", faults } : { ...parsed, job };
}
