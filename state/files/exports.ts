import { defined } from "../../model/defined.ts";
import type { Fault } from "../../model/fault.ts";
import { nodeId, type NodeId, type PoolId } from "../../model/ids.ts";
import type { CheckpointRecord } from "../../model/job/checkpoint.ts";
import {
  bucketUrl,
  EXPORT_KIND,
  findExportTarget,
  findFinalAttempt,
  isExportStopped,
  nameCheckpointCopy,
  type CopyLabel,
  type ExportTask,
} from "../../model/job/export.ts";
import { isTerminal, type JobRecord, type JobSpec, type JobSummary } from "../../model/job/job.ts";
import { classifySave } from "../../model/job/saves.ts";
import type { Volume } from "../../model/job/volume.ts";
import { checkIdentityUse } from "../../model/pool/cloud-identity.ts";
import { listStorage } from "../../model/secrets/secret.ts";
import { formatInstant } from "../../model/text/instant.ts";
import { located } from "../artifacts/holders.ts";
import { isPermanent } from "../artifacts/placement.ts";
import { retainedUntil } from "../artifacts/retention.ts";
import { isProgress, isWhole } from "../checkpoints.ts";
import { attemptFloor, NUMBERS_LEFT_OUT } from "../numbering.ts";
import type { StateView } from "../state-view.ts";
import type { NodeRecord } from "../../model/node/node.ts";

/** Attempt numbers have 32 bits. */
const ATTEMPT_DIGITS = 10;
/** A job that is back in the queue for a shorter time keeps the interval of its export. */
export const QUEUED_MS_MIN = 60_000;

/** No other job of any mesh has this folder. */
export function exportFolder({ files, mesh }: StateView, { id, spec }: JobSummary): string {
  return files.exports.get(id)?.folder ?? `${spec.name}-${id}-${mesh?.id.replaceAll("-", "").slice(-6)}`;
}

/** The step of an open export that is due at `now` (Unix ms); null for none. */
export function nextExportTask(view: StateView, job: JobSummary, now: number): ExportTask | null {
  const { exports } = view.files;
  if (isExportStopped(exports, job)) return null;
  const record = exports.get(job.id);
  const { isChecked, checkpoint: last, earlierNumber = 0, problem, failures = [] } = record ?? {};
  if (!isChecked && failures.length === 0) return { kind: "check" };
  const { everySeconds = 0 } = findExportTarget(exports, job) ?? {};
  const failed = failures.find(({ task }) => task.kind === "checkpoint");
  const isDue =
    hasStopped(job, now) ||
    problem !== undefined ||
    Math.abs(now - ((failed ?? last)?.at ?? 0)) >= everySeconds * 1_000;
  const next = isDue ? findUnexported(view, job, now) : undefined;
  if (next === undefined) return findResultsTask(view, job);
  const { step, after } = next;
  const number = (last?.number ?? earlierNumber) + 1;
  const copy = nameCheckpointCopy(number, formatInstant(step.at).replaceAll(/[-:]/g, ""));
  return { kind: "checkpoint", name: step.name, number, copy, ...defined({ after }) };
}

/** Whether the job is queued, and has a checkpoint that its bucket will get without another attempt. */
export function hasCheckpointToExport(view: StateView, job: JobSummary): boolean {
  const { state } = job;
  return state.kind === "queued" && findUnexported(view, job, state.since + QUEUED_MS_MIN) !== undefined;
}

/** Whether no newer checkpoint is in sight, so that waiting for the interval gains nothing. */
function hasStopped({ state, held }: JobSummary & Pick<JobRecord, "held">, now: number): boolean {
  if (state.kind !== "queued") return isTerminal(state);
  return held !== undefined || now - state.since >= QUEUED_MS_MIN;
}

/** The checkpoint that the bucket gets next. A resume takes the last finished save, so that goes before a small or forced snapshot. */
function findUnexported(
  view: StateView,
  job: JobSummary,
  now: number,
): { readonly step: CheckpointRecord; readonly after?: string } | undefined {
  const { checkpoint: last, failures = [] } = view.files.exports.get(job.id) ?? {};
  const failed = failures.flatMap(({ task }) => (task.kind === "checkpoint" ? [task.name, task.after] : []));
  const tried = [last?.name, last?.after, ...failed];
  // A lost checkpoint must not keep the results from the bucket.
  const isOpen = (step: CheckpointRecord | undefined): step is CheckpointRecord =>
    step !== undefined &&
    !tried.includes(step.name) &&
    step.parts.length > 0 &&
    now < retainedUntil(view, job) &&
    step.parts.every((part) => located(view, part).nodes.some((name) => view.nodes.has(nodeId(name))));
  const { whole, finished, forced } = chooseCheckpoints(view, job, now);
  const newest = forced ?? whole;
  const first = finished ?? whole;
  const after = first?.name;
  if (isOpen(first)) return { step: first };
  return isOpen(newest) ? { step: newest, ...defined({ after }) } : undefined;
}

/**
 * The newest checkpoint of a quiet directory, the last finished save, and a later, forced one. That counts only if no save has finished for a whole
 * interval, or if the job has stopped and the finished one may hold only settings.
 */
function chooseCheckpoints(
  { files }: StateView,
  job: JobSummary,
  now: number,
): Readonly<Record<"whole" | "finished", CheckpointRecord | undefined>> & {
  readonly forced?: CheckpointRecord;
} {
  const { everySeconds = 0 } = findExportTarget(files.exports, job) ?? {};
  const usable = (job.steps ?? []).filter(
    (step) => step.verdict !== "skipped" && step.gang?.split === undefined,
  );
  const whole = usable.findLast(isWhole);
  const finished = usable.findLast((step) => isWhole(step) && classifySave(step) === "finished");
  const newest = usable.findLast(isProgress);
  if (newest === undefined || newest === whole || newest.savedBytes === 0) return { whole, finished };
  const isOverdue = newest.at - (newest.forcedSince ?? Infinity) >= everySeconds * 1_000;
  const hasSave = whole !== undefined && whole === finished;
  return { whole, finished, ...((isOverdue || (hasStopped(job, now) && !hasSave)) && { forced: newest }) };
}

/**
 * Null until the job has ended with results. An earlier run may have results in the bucket too, also one that a restore has
 * forgotten. Attempt numbers rise across restores, so the name of a later run sorts after those.
 */
export function findResultsTask({ files, mesh }: StateView, job: JobSummary): ExportTask | null {
  const attempt = findFinalAttempt(job);
  if (attempt === undefined) return null;
  const merge = findExportTarget(files.exports, job)?.merge === true;
  const ranAfterRecovery = attemptFloor({ mesh }, job) > 0 && attempt > NUMBERS_LEFT_OUT;
  const isLaterRun = job.reopened !== undefined || ranAfterRecovery;
  const copy = isLaterRun ? `results_run-${String(attempt).padStart(ATTEMPT_DIGITS, "0")}` : "results";
  return { kind: "results", attempt, merge, copy };
}

/** The metadata of this task's export. */
export function labelCopy({ mesh }: StateView, job: JobSummary, task: ExportTask): CopyLabel {
  if (task.kind === "results") {
    const { state } = job;
    const exit = state.kind === "failed" ? [`exit code: ${state.exitCode}`] : [];
    return { facts: [`job: ${job.id}`, `attempt: ${task.attempt}`, `state: ${state.kind}`, ...exit] };
  }
  const step = task.kind === "checkpoint" ? job.steps?.find(({ name }) => name === task.name) : undefined;
  if (step === undefined) return {};
  const save = classifySave(step);
  const floor = attemptFloor({ mesh }, job);
  return {
    facts: [`job: ${job.id}`, `attempt: ${step.attempt}`, `save: ${save}`],
    save,
    predatesRecovery: floor > 0 && step.attempt <= floor,
  };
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

function canExport(node: NodeRecord, bucket: Volume, pool: PoolId): boolean {
  const hasRclone = node.facts?.volumes?.some(
    ({ kind, missing }) => kind === EXPORT_KIND && missing === undefined,
  );
  return hasRclone === true && mayAccess(node, bucket, pool);
}

function mayAccess({ facts }: NodeRecord, { identity }: Volume, pool: PoolId): boolean {
  return !identity || facts?.pool === pool;
}

/** Each node reports how its own system gets rclone. */
export function whyNoExporter(view: StateView, bucket: Volume, pool: PoolId): string {
  const candidates = [...view.nodes.values()].filter(
    (node) => isPermanent(view, node.id) && mayAccess(node, bucket, pool),
  );
  const [cure = "install it on a node that stays"] = candidates.flatMap(({ id, facts }) => {
    const { missing } = facts?.volumes?.find(({ kind }) => kind === EXPORT_KIND) ?? {};
    return missing === undefined ? [] : `on ${id}: ${missing}`;
  });
  return `no node${bucket.identity ? ` of pool ${pool}` : ""} has rclone; ${cure}`;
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
      allowed: `none yet, because ${whyNoExporter(view, bucket, spec.pool)}`,
    },
  ];
}
