import type { Fault } from "../../model/fault.ts";
import { namedDependency } from "../dependency.ts";
import type { NormalisedJob } from "../normalised-job.ts";
import { accountPlaceholder } from "./placeholders.ts";

/** A property of a valid file with which the job cannot run as it stands. */
export interface NotSupported {
  readonly path: string;
  readonly reason: string;
  /** What to do about it. */
  readonly instead: string;
}

/**
 * What keeps this job from running; empty if it can. Our command line fills in the numbers of jobs, and Batch AI's did
 * so with the storage account, which its recipes leave open.
 */
export function notSupportedYet({
  volumes = {},
  after = [],
  inputsFrom = [],
}: NormalisedJob): readonly NotSupported[] {
  const named = Object.entries({ after, inputsFrom }).flatMap(([property, jobs]) =>
    jobs.flatMap((text, nth) => {
      const job = namedDependency(text);
      const instead = "the number of that job, which gpumesh job submit finds";
      return job === null ? [] : [{ path: `${property}[${nth}]`, reason: job.name, instead }];
    }),
  );
  const open = Object.entries(volumes)
    .filter(([, { url }]) => url?.includes(accountPlaceholder))
    .map(([path]) => ({
      path: `volumes.${path}`,
      reason: accountPlaceholder,
      instead:
        "your storage account: put AZURE_BATCHAI_STORAGE_ACCOUNT into your environment, or its name into the file",
    }));
  return [...named, ...open];
}

/** The fault for a job that is submitted with such a property. */
export function faultOfUnsupported({ path, reason, instead }: NotSupported): Fault {
  return { path, found: reason, allowed: instead };
}

/** The job without the volumes that cannot be mounted, and without the jobs before it. */
export function runnablePartOf(job: NormalisedJob): NormalisedJob {
  if (notSupportedYet(job).length === 0) return job;
  const { volumes: _, after: __, inputsFrom: ___, ...runnable } = job;
  return runnable;
}
