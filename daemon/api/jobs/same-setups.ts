import { isDeepStrictEqual } from "node:util";
import { separateComponents } from "../../../model/job/component-specs.ts";
import type { JobSpec } from "../../../model/job/job.ts";

/**
 * Notes in a resumed rerun that its setups are those whose files the first job's nodes have compared.
 *
 * @param before is the `resumes` of the earlier job
 */
export function noteSameSetups(spec: JobSpec, unchanged: JobSpec, before: JobSpec["resumes"]): JobSpec {
  const { resumes, sidecars } = spec;
  if (resumes === undefined || sidecars === undefined || (before && !before.hasSameSetups)) return spec;
  return isDeepStrictEqual(listSetups(spec), listSetups(unchanged))
    ? { ...spec, resumes: { ...resumes, hasSameSetups: true } }
    : spec;
}

/** Each component without the properties on which no setup can depend. */
function listSetups(whole: JobSpec): readonly object[] {
  return separateComponents(whole).map(
    ({ toolkit: _, maxRunSeconds: _time, deadline: _due, priority: _rank, maxRetries: _tries, ...rest }) =>
      rest,
  );
}
