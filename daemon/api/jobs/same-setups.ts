import { isDeepStrictEqual } from "node:util";
import { separateComponents } from "../../../model/job/component-specs.ts";
import type { JobSpec } from "../../../model/job/job.ts";

/** The properties on which no setup can depend. */
const UNSEEN_BY_SETUP = {
  toolkit: null,
  maxRunSeconds: null,
  deadline: null,
  priority: null,
  maxRetries: null,
} satisfies Partial<Record<keyof JobSpec, null>>;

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

function listSetups(whole: JobSpec): readonly object[] {
  return separateComponents(whole).map((one) => ({ ...one, ...UNSEEN_BY_SETUP }));
}
