import type { OpenExport } from "../../../proto/gen/gpumesh/v1/OpenExport.ts";
import type { PlanPoolDeletionReply } from "../../../proto/gen/gpumesh/v1/PlanPoolDeletionReply.ts";
import type { PlanPoolDeletionRequest__Output } from "../../../proto/gen/gpumesh/v1/PlanPoolDeletionRequest.ts";
import { findExportProblem } from "../../../scheduler/explain/export-status.ts";
import { nameLosses } from "../../../scheduler/explain/storage.ts";
import type { NodeId } from "../../../model/ids.ts";
import { findExportTarget, isExportStopped } from "../../../model/job/export.ts";
import { isTerminal } from "../../../model/job/job.ts";
import { catalogue } from "../../../state/artifacts/catalogue.ts";
import { lastCopies } from "../../../state/artifacts/plan.ts";
import {
  hasCheckpointToExport,
  listExporters,
  mayGetExporter,
  whyNoExporter,
} from "../../../state/files/exports.ts";
import type { StateView } from "../../../state/state-view.ts";
import { freshStore, type ApiContext } from "../api-context.ts";

const EXPORTS_MAX = 1_000;

export async function planPoolDeletion(
  context: ApiContext,
  { pools }: PlanPoolDeletionRequest__Output,
): Promise<PlanPoolDeletionReply> {
  const view = (await freshStore(context)).view();
  const going = [...view.cloud.machines.values()]
    .filter(({ pool }) => pools.includes(pool))
    .map(({ name }) => name);
  const artifacts = catalogue(view, context.now(), going).values();
  return {
    lastCopies: nameLosses(lastCopies(view, artifacts, ...going)),
    exports: listOpenExports(view, going).take(EXPORTS_MAX).toArray(),
    runningJobs: new Set(going.flatMap((name) => view.allocationsOf(name).map(({ job }) => job))).size,
    queuedJobs: [...view.queuedJobs()].filter(({ spec }) => pools.includes(spec.pool)).length,
  };
}

export function* listOpenExports(view: StateView, going: readonly NodeId[]): Generator<OpenExport> {
  const { exports, exporting } = view.files;
  for (const job of exporting.values()) {
    const target = findExportTarget(exports, job);
    const isQueued = job.state.kind === "queued";
    const hasFailed = exports.get(job.id)?.failures !== undefined;
    const isPending = hasCheckpointToExport(view, job);
    if (target === undefined || (isQueued && !isPending && !hasFailed)) continue;
    const needsMachines = listExporters(view, target.bucket, job.spec.pool).some((name) =>
      going.includes(name),
    );
    if (!needsMachines && !isQueued && !isTerminal(job.state)) continue;
    // The leader goes on trying for a queued job, since an exporter may come with its next attempt.
    const hasNobody = isQueued && !mayGetExporter(view, target.bucket, job.spec.pool);
    const problem =
      findExportProblem(exports.get(job.id)) ??
      (hasNobody ? whyNoExporter(view, target.bucket, job.spec.pool) : "");
    const stopped = isQueued ? !isPending || hasNobody : isExportStopped(exports, job);
    yield { jobId: job.id, needsMachines, problem, stopped };
  }
}
