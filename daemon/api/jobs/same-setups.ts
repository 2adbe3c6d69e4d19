import { isDeepStrictEqual } from "node:util";
import { listComponents } from "../../../model/job/components.ts";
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

function listSetups(whole: JobSpec): readonly unknown[] {
  return listComponents(whole).map(({ setup, container, environment, secrets, pool, gpu }) => [
    setup,
    container?.image,
    environment,
    secrets,
    pool,
    gpu,
  ]);
}
