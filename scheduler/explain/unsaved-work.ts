import type { JobId } from "../../model/ids.ts";
import { dropsSaves, lastDeclaredAt, takesSnapshots } from "../../model/job/declared-saves.ts";
import { isLive, type JobSummary } from "../../model/job/job.ts";
import { declaresSaveOnNotice } from "../../model/job/saves-on-notice.ts";
import { span } from "../../model/text/span.ts";
import type { StateView } from "../../state/state-view.ts";
import type { Visibility } from "../../state/visibility.ts";
import { isSidecar } from "../../model/job/components.ts";
import { listWholeJobs } from "./components.ts";

const JOBS_NAMED_MAX = 10;

/** The job itself, or the tasks or trials of this array or sweep that have nodes. */
export function listActive(view: StateView, id: JobId): readonly JobSummary[] {
  const job = view.job(id);
  if (job !== undefined) return isSidecar(job) ? [] : [job];
  return [...view.activeJobs()].filter(({ spec }) => (spec.member?.array ?? spec.trial?.sweep) === id);
}

/** The work that is lost if these jobs end at `now` without another save; undefined if none runs. */
export function describeUnsavedWork(jobs: readonly JobSummary[], now: number): string | undefined {
  const running = jobs.filter(isLive).flatMap((job) => {
    const { spec, state } = job;
    if (state.kind !== "running") return [];
    const isDropped = dropsSaves(job);
    const declaredAt = isDropped ? undefined : lastDeclaredAt(job);
    return {
      spec,
      unsavedMs: Math.max(0, now - (declaredAt ?? state.startedAt)),
      savesOnNotice: !isDropped && declaresSaveOnNotice(spec),
      guessedAt: declaredAt === undefined && !isDropped ? state.savedAt : undefined,
      hasCheckpoint: !isDropped && (declaredAt ?? state.attempt.from) !== undefined,
    };
  });
  const [first, second] = running;
  if (first === undefined) return undefined;
  const totalMs = running.reduce((sum, { unsavedMs }) => sum + unsavedMs, 0);
  const mayBeLess = running.some(({ guessedAt }) => guessedAt !== undefined);
  const work = `${mayBeLess ? "up to " : ""}${span(totalMs)} of unsaved work`;
  if (second !== undefined) return `${work} in ${running.length} jobs`;
  if (first.savesOnNotice) return `${work}, saves on SIGTERM`;
  if (first.guessedAt !== undefined)
    return `${work}, last ${takesSnapshots(first.spec) ? "snapshot" : "write"} ${span(now - first.guessedAt)} ago`;
  return first.hasCheckpoint ? work : `${work}, no checkpoint`;
}

/** Such as `job 3 of ann (12m of unsaved work), job 4 of bob`, as far as the viewer may know it. */
export function describeLosses(
  view: StateView,
  records: readonly JobId[],
  visibility: Visibility,
  now?: number,
): string {
  const ids = listWholeJobs(view, records);
  const named = ids.slice(0, JOBS_NAMED_MAX).map((id) => {
    const job = view.job(id);
    if (job === undefined || !visibility.showsWorkspace(job.spec.workspace)) return `job ${id}`;
    const unsaved = now === undefined ? undefined : describeUnsavedWork([job], now);
    return `job ${id} of ${job.submittedBy}${unsaved === undefined ? "" : ` (${unsaved})`}`;
  });
  return named.join(", ") + (ids.length > named.length ? ` and ${ids.length - named.length} more` : "");
}
