import type { Fault } from "../../model/fault.ts";
import { nodeId, type NodeId, type PoolId } from "../../model/ids.ts";
import { NO_SAVE_BYTES_MAX, type CheckpointRecord } from "../../model/job/checkpoint.ts";
import {
  bucketUrl,
  EXPORT_KIND,
  findExportTarget,
  findFinalAttempt,
  isExportStopped,
  type ExportTask,
} from "../../model/job/export.ts";
import { isTerminal, type JobSpec, type JobSummary } from "../../model/job/job.ts";
import type { Volume } from "../../model/job/volume.ts";
import { checkIdentityUse } from "../../model/pool/cloud-identity.ts";
import { listStorage } from "../../model/secrets/secret.ts";
import { formatInstant } from "../../model/text/instant.ts";
import { located } from "../artifacts/holders.ts";
import { isPermanent } from "../artifacts/placement.ts";
import { retainedUntil } from "../artifacts/retention.ts";
import { isProgress, isWhole } from "../checkpoints.ts";
import type { StateView } from "../state-view.ts";
import type { NodeRecord } from "../../model/node/node.ts";

const pad = (number: number): string => String(number).padStart(5, "0");

/** No other job of any mesh has this folder. */
export function exportFolder({ files, mesh }: StateView, { id, spec }: JobSummary): string {
  return files.exports.get(id)?.folder ?? `${spec.name}-${id}-${mesh?.id.replaceAll("-", "").slice(-6)}`;
}

/** The step of an open export that is due at `now` (Unix ms); null for none. Names of later copies sort later. */
export function nextExportTask(view: StateView, job: JobSummary, now: number): ExportTask | null {
  const { exports } = view.files;
  if (isExportStopped(exports, job)) return null;
  const {
    isChecked,
    checkpoint: last,
    earlierNumber = 0,
    problem,
    failures = [],
  } = exports.get(job.id) ?? {};
  if (!isChecked && failures.length === 0) return { kind: "check" };
  const attempt = findFinalAttempt(job);
  const { everySeconds = 0 } = findExportTarget(exports, job) ?? {};
  const newest = chooseCheckpoint(job, everySeconds);
  // A lost checkpoint must not keep the results from the bucket.
  const isReadable =
    newest !== undefined &&
    newest.parts.length > 0 &&
    now < retainedUntil(view, job) &&
    newest.parts.every((part) => located(view, part).nodes.some((name) => view.nodes.has(nodeId(name))));
  const failed = failures.find(({ task }) => task.kind === "checkpoint");
  const hasFailed = failed?.task.kind === "checkpoint" && failed.task.name === newest?.name;
  const isDue =
    attempt !== undefined ||
    problem !== undefined ||
    Math.abs(now - ((failed ?? last)?.at ?? 0)) >= everySeconds * 1_000;
  if (isReadable && isDue && !hasFailed && newest.name !== last?.name) {
    const number = (last?.number ?? earlierNumber) + 1;
    const copy = `checkpoint-${pad(number)}-${formatInstant(newest.at).replaceAll(/[-:]/g, "")}`;
    return { kind: "checkpoint", name: newest.name, number, copy };
  }
  return findResultsTask(view, job);
}

/**
 * The newest after a finished save, because a resume from a bucket cannot go back from half a save by itself. A later, forced one
 * goes instead if no save has finished for a whole interval, or if the job has ended and the finished one may hold only settings.
 */
function chooseCheckpoint(job: JobSummary, everySeconds: number): CheckpointRecord | undefined {
  const { state, steps = [] } = job;
  const usable = steps.filter((step) => step.verdict !== "skipped" && step.gang?.split === undefined);
  const whole = usable.findLast(isWhole);
  const newest = usable.findLast(isProgress);
  if (newest === undefined || newest.savedBytes === 0) return whole;
  const isOverdue = newest.at - (newest.forcedSince ?? Infinity) >= everySeconds * 1_000;
  const hasSave = whole !== undefined && (whole.savedBytes ?? Infinity) >= NO_SAVE_BYTES_MAX;
  return isOverdue || (isTerminal(state) && !hasSave) ? newest : whole;
}

/** Null until the job has ended with results. */
export function findResultsTask({ files }: StateView, job: JobSummary): ExportTask | null {
  const attempt = findFinalAttempt(job);
  if (attempt === undefined) return null;
  const merge = findExportTarget(files.exports, job)?.merge === true;
  return { kind: "results", attempt, merge, copy: job.reopened ? `results-${pad(attempt)}` : "results" };
}

/**
 * The nodes that can reach the bucket for a job of this pool. A cloud identity serves only its own pool's jobs.
 * Rented machines serve only if no other node can, because they cost money.
 */
export function listExporters(view: StateView, bucket: Volume, pool: PoolId): readonly NodeId[] {
  const able = [...view.nodes.values()]
    .filter(({ state, leaving }) => state.kind === "ready" && state.silence === null && leaving === undefined)
    .filter((node) => canExport(node, bucket, pool))
    .map(({ id }) => id)
    .toSorted();
  const permanent = able.filter((name) => isPermanent(view, name));
  return permanent.length > 0 ? permanent : able.slice(0, 1);
}

/** Whether a node that could export may still return, or join. */
export function mayGetExporter({ nodes, cloud }: StateView, bucket: Volume, pool: PoolId): boolean {
  return (
    nodes.values().some((node) => canExport(node, bucket, pool)) ||
    cloud.machines.values().some(({ state }) => state.kind === "asked" || state.kind === "made")
  );
}

function canExport({ facts }: NodeRecord, { identity }: Volume, pool: PoolId): boolean {
  const hasRclone = facts?.volumes?.some(
    ({ kind, missing }) => kind === EXPORT_KIND && missing === undefined,
  );
  return hasRclone === true && (!identity || facts?.pool === pool);
}

export function whyNoExporter({ identity }: Volume, pool: PoolId): string {
  return `no node${identity ? ` of pool ${pool}` : ""} has rclone; on a node that stays, run: apt-get install rclone`;
}

export function identityFaults(view: StateView, spec: JobSpec): readonly Fault[] {
  const [misuse] = (spec.alternatives ?? [spec]).flatMap(({ pool }) =>
    listStorage(spec).flatMap((storage) => checkIdentityUse(view.mesh, pool, storage) ?? []),
  );
  return misuse === undefined ? [] : [misuse];
}

export function exporterFaults(view: StateView, spec: JobSpec): readonly Fault[] {
  const { bucket } = spec.export ?? {};
  // The machines of an autoscaled pool may bring rclone.
  if (
    bucket === undefined ||
    view.cloud.plans.has(spec.pool) ||
    listExporters(view, bucket, spec.pool).length > 0
  )
    return [];
  return [
    {
      path: "export",
      found: bucketUrl(bucket),
      allowed: `none yet, because ${whyNoExporter(bucket, spec.pool)}`,
    },
  ];
}
