import type { Fault } from "../../model/fault.ts";
import { supports } from "../../model/format.ts";
import type { JobSpec } from "../../model/job/job.ts";
import { PROPERTY_ROWS } from "../../model/job/job-properties.ts";
import { findS3Setting } from "../../model/job/volume.ts";
import { listStorage } from "../../model/secrets/secret.ts";
import type { StateView } from "../../state/state-view.ts";

/** A fault for each field of the job that older daemons would ignore, while the mesh has such daemons. */
export function formatFaults(view: Pick<StateView, "mesh">, spec: JobSpec): readonly Fault[] {
  const used = PROPERTY_ROWS.flatMap(([name, { needs = [] }]) =>
    needs
      .filter(({ when }) => when?.(spec) ?? spec[name] !== undefined)
      .map((need) => ({ path: name, ...need })),
  );
  // Any bucket of the job may have such a setting.
  const s3Setting = listStorage(spec).map(findS3Setting).find(Boolean);
  if (s3Setting !== undefined)
    used.push({ feature: "s3Settings", path: s3Setting, what: `a bucket's ${s3Setting}` });
  return used
    .filter(({ feature }) => !supports(view, feature))
    .map(({ path, what }) => ({
      path,
      found: `${what}, which the older gpumesh on some nodes does not support`,
      allowed: "remove this setting, or upgrade those nodes first: gpumesh mesh upgrade",
    }));
}
