import type { Code, JobSummary } from "../../model/job/job.ts";
import { CACHE_MS } from "../../model/job/retention.ts";
import { CatalogueLookup } from "../../state/artifacts/lookup.ts";
import type { StateView } from "../../state/state-view.ts";

/** A removed job's data folder. It is not deleted with the job, because another submit may be about to name the same files. */
export interface CachedUpload extends Code {
  readonly name: string;
  readonly job: JobSummary;
  /** When the nodes delete it at the latest (Unix ms); null while another job needs it. */
  readonly untilMs: number | null;
}

/** Each upload of these jobs comes once. */
export function listCachedUploads(
  view: StateView,
  jobs: Iterable<JobSummary>,
  now: number,
): readonly CachedUpload[] {
  const byId = new Map<string, CachedUpload>();
  for (const job of jobs) {
    const { at = 0, uploads = [] } = job.removed ?? {};
    const untilMs = at + CACHE_MS;
    for (const upload of uploads)
      if (untilMs > (byId.get(upload.id)?.untilMs ?? now)) byId.set(upload.id, { ...upload, job, untilMs });
  }
  const lookup = new CatalogueLookup(view, now);
  return Array.from(byId.values(), (upload) =>
    lookup.needs(upload.id) ? { ...upload, untilMs: null } : upload,
  );
}
