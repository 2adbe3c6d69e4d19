import { isSidecar, mainId, nameComponent, sidecarId } from "../model/job/components.ts";
import { jobId } from "../model/ids.ts";
import { isLive, UNTRIED, type JobRecord, type JobSummary } from "../model/job/job.ts";
import { findLastRun, hasLeftFiles } from "../model/job/last-run.ts";
import { isReady } from "../model/job/server.ts";
import type { PlanView } from "./planning/what-if.ts";
import { splitComponents } from "../model/job/component-specs.ts";

type View = Pick<PlanView, "jobs">;

/** The record that stands for the whole job. */
export function findMain(view: View, job: JobSummary): JobSummary {
  return isSidecar(job) ? (view.jobs.get(mainId(job)) ?? job) : job;
}

/** The records of all components of the job, the main one first. A plain job is its only one. */
export function listRecords(view: View, job: JobSummary): readonly JobSummary[] {
  if (job.spec.component === undefined) return [job];
  const main = findMain(view, job);
  const records = [main];
  for (;;) {
    const next = view.jobs.get(jobId(main.id + records.length));
    if (next?.spec.component?.main !== main.id) return records;
    records.push(next);
  }
}

/** The same for a job that has not ended. Its components end together. */
export function listLiveRecords(view: View, job: JobRecord): readonly JobRecord[] {
  return listRecords(view, job).filter(isLive);
}

/** Whether any component of the job may have written a file so far. */
export function hasResults(view: View, job: JobSummary): boolean {
  return findLastRun(job) !== undefined && listRecords(view, job).some(hasLeftFiles);
}

/** The components that may start now. Once all are prepared, these are the servers. Once those are ready, all others follow. */
export function listStartable(view: View, job: JobRecord): readonly JobRecord[] {
  if (job.spec.component === undefined) return isPrepared(job) ? [job] : [];
  const [starting = [], begun = []] = ["starting", "running"].map((kind) =>
    listLiveRecords(view, job).filter(({ state }) => state.kind === kind),
  );
  if (!starting.every(isPrepared) || !begun.every(isReady)) return [];
  const servers = starting.filter(({ spec }) => spec.ready !== undefined);
  return servers.length > 0 ? servers : starting;
}

export function isPrepared({ state }: JobRecord): boolean {
  return (
    state.kind === "starting" && state.attempt.parts.every(({ progress }) => progress.kind === "prepared")
  );
}

/** Why a user's command cannot act on this record alone; null if it is a whole job. */
export function whyNotWhole(job: JobSummary | undefined): string | null {
  if (job === undefined || !isSidecar(job)) return null;
  return `${nameComponent(job)} is a component, which starts and ends with its job; give the job's number, ${mainId(job)}`;
}

/**
 * The sidecars that change with this record of their main component. They begin with it, follow its spec, and end with it in the
 * queue. `settle` ends their attempts.
 */
export function followMain(
  view: View,
  before: JobSummary | undefined,
  main: JobRecord,
): readonly JobRecord[] {
  const hasEndedInQueue = before?.state.kind === "queued" && "endedAt" in main.state;
  if (before?.spec === main.spec && !hasEndedInQueue) return [];
  const [, ...specs] = splitComponents(main.spec, main.id);
  return specs.flatMap((spec, nth): JobRecord | [] => {
    const id = sidecarId(main.id, nth);
    const stored = view.jobs.get(id);
    if (stored !== undefined)
      return isLive(stored) ? { ...stored, spec, ...(hasEndedInQueue && { state: main.state }) } : [];
    const { submittedAt, queuedFrom, submittedBy } = main;
    return {
      id,
      requestId: `${main.requestId}/+${spec.component?.name}`,
      spec,
      submittedAt,
      queuedFrom,
      submittedBy,
      state: { kind: "queued", since: submittedAt, notBefore: null, because: null },
      ...UNTRIED,
    };
  });
}
