import type { JobSpec } from "../../model/job/job.ts";
import { formatOf } from "../../state/format.ts";
import type { StateView } from "../../state/state-view.ts";

/** Sets `mergesInputs` for a new job that may get files, once all nodes know it. A rerun starts from the same files as the earlier job. */
export function withMergedInputs(view: Pick<StateView, "mesh">, spec: JobSpec): JobSpec {
  const mayGetFiles = (spec.copiedFrom ?? spec.inputsFrom) !== undefined;
  return mayGetFiles && spec.rerunOf === undefined && formatOf(view) >= 11
    ? { ...spec, mergesInputs: true }
    : spec;
}
