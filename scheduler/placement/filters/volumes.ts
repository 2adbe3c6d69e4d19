import { EXPORT_KIND } from "../../model/job/export.ts";
import type { JobSpec } from "../../model/job/job.ts";
import { needsSharing, SHARED_KIND } from "../../model/job/volume.ts";
import { whyNotMounted, type NodeKind } from "../../state/nodes/node-kind.ts";
import type { Filter } from "../filter.ts";

/**
 * A node has the programs that mount the job's volumes and its shared folder, and that fetch its checkpoint from a bucket.
 * One that does not say what it can mount is not refused: it refuses the job itself.
 */
export const volumes: Filter = {
  name: "volumes",
  check: ({ kind }, { spec }) => kind === null || whyNot(kind, spec) === null,
  explain: ({ traits: { kind } }, { spec }) => (kind && whyNot(kind, spec)) ?? "can mount its volumes",
};

function whyNot(kind: NodeKind, spec: JobSpec): string | null {
  const forResume = spec.resumeBucket && kind.missing.get(EXPORT_KIND);
  if (forResume !== undefined) return `cannot resume from a bucket: ${forResume}`;
  const missing = needsSharing(spec) ? kind.missing.get(SHARED_KIND) : undefined;
  return missing === undefined ? whyNotMounted(kind, spec.volumes) : `cannot share a folder: ${missing}`;
}
