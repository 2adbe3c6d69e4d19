import { defined } from "../../model/defined.ts";
import type { JobId } from "../../model/ids.ts";
import {
  bucketUrl,
  describeExportFailure,
  findExportTarget,
  findGroup,
  hasOwnFiles,
  isExportStopped,
  type JobExport,
} from "../../model/job/export.ts";
import { isTerminal, type JobSpec, type JobSummary } from "../../model/job/job.ts";
import { exportFolder } from "../../state/files/exports.ts";
import type { StateView } from "../../state/state-view.ts";
import { lookUpDefaults } from "../../model/pool/pool-rules.ts";

/** As `ExportStatus` in exports.proto describes it; undefined for a job without an export. */
export function describeExport(view: StateView, job: JobSummary) {
  const { exports, exporting } = view.files;
  const target = job.removed ? undefined : findExportTarget(exports, job);
  if (target === undefined) return undefined;
  const record = exports.get(job.id);
  return {
    url: `${bucketUrl(target.bucket)}/${exportFolder(view, job)}`,
    everyMs: target.everySeconds * 1_000,
    checkpoint: record?.checkpoint?.copy ?? "",
    results: record?.results?.copy ?? "",
    ...describeOpen(view, job.id, exporting.has(job.id) ? [job] : []),
    problem: findExportProblem(record) ?? "",
  };
}

/** The same for all jobs of an array or a sweep. */
export function describeGroupExport(view: StateView, id: JobId) {
  const { exports, exporting } = view.files;
  const open = exporting
    .values()
    .filter((job) => findGroup(job) === id)
    .toArray();
  const sample = open[0] ?? view.array(id) ?? view.trialsOf(id).values().next().value;
  const target = exports.get(id)?.added?.target ?? (sample && findExportTarget(exports, sample));
  if (target === undefined) return undefined;
  const [problem = ""] = open.flatMap((job) => findExportProblem(exports.get(job.id)) ?? []);
  return {
    url: bucketUrl(target.bucket),
    everyMs: target.everySeconds * 1_000,
    ...describeOpen(view, id, open),
    problem,
  };
}

/** Why the last try has failed, in an outage or otherwise. */
export function findExportProblem(record: JobExport | undefined): string | undefined {
  return record?.problem ?? record?.failures?.at(-1)?.message;
}

function describeOpen({ files: { exports } }: StateView, id: JobId, open: readonly JobSummary[]) {
  const ended = open.filter(({ state }) => isTerminal(state));
  const failed = open.map((job) => exports.get(job.id)).find((record) => record?.failures);
  const pending = ended.length > 0;
  const stopped = pending && ended.every((job) => isExportStopped(exports, job));
  return {
    pending,
    ...defined({ failure: failed && describeExportFailure(failed, id) }),
    ...(stopped && { stopped }),
  };
}

/** For the submitter of a job that its pool's default export has passed over; undefined for any other. */
export function describeSkippedExport({ mesh }: StateView, spec: JobSpec): string | undefined {
  if (hasOwnFiles(spec) || !lookUpDefaults(mesh)(spec.pool)["export"]) return undefined;
  return `the default export of pool ${spec.pool} does not apply, because the job runs in place in ${spec.workingDirectory}. To export it, run it on a copy: --upload`;
}
