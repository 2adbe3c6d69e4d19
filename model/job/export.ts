import { z } from "zod";
import type { JobId } from "../ids.ts";
import { volume, type Volume } from "./volume.ts";
import { endedAttempts, isTerminal, type JobSpec, type JobSummary } from "./job.ts";
import { SAVE_KINDS } from "./saves.ts";
import { locatePath } from "./locate-path.ts";

/** In a node's facts, the kind of volume that stands for copying to and from buckets. */
export const EXPORT_KIND = "export";

export type ExportTarget = NonNullable<JobSpec["export"]>;

/** A target that a user has given after the submit. Its secret is sealed like the job's own, and opens with `formerKeys`. */
export interface AddedExport {
  readonly target: ExportTarget;
  readonly by: string;
}

/** A failure that is no outage. Its task is not tried again until a user says so. */
interface ExportFailure {
  readonly task: ExportTask;
  readonly message: string;
  /** Unix ms. */
  readonly at: number;
}

/**
 * The stored facts of a job's export, in three groups that change independently. `findExportPhase` says what they mean
 * together. They have a record of their own, because an ended job never changes.
 */
export interface JobExport extends ExportProgress, ExportTrouble, ExportChange {
  readonly job: JobId;
  /** The job's folder below the URL, from the first task on. It stays when the job is renamed. */
  readonly folder?: string;
}

/** The newest success of each kind of task. */
export interface ExportProgress {
  /** The bucket has taken a file with the job's credentials. */
  readonly isChecked?: true;
  /** `number` counts the copies, and `at` is when this one was complete (Unix ms). */
  readonly checkpoint?: {
    readonly name: string;
    readonly copy: string;
    readonly number: number;
    readonly at: number;
    /** As in its task. */
    readonly after?: string;
  };
  readonly results?: { readonly attempt: number; readonly copy: string };
}

interface ExportTrouble {
  /** The outage that has ended the last try. The leader tries again by itself. */
  readonly problem?: string;
  /** At most one for each kind of task, the newest last; never empty. */
  readonly failures?: readonly ExportFailure[];
}

/** Set by `gpumesh job export`, which also clears the other two groups. */
interface ExportChange {
  /** Replaces the export of the job's spec. The record of an array or a sweep has only this, for all its jobs. */
  readonly added?: AddedExport;
  /** Counts the `SetExport` commands for this job. */
  readonly revision?: number;
  /** Checkpoints count on from this. Numbers never fall, because the job may return to an earlier URL. */
  readonly earlierNumber?: number;
}

/**
 * - `none`: the job has no target, has not run, or was removed.
 * - `running`: it has not ended, and its checkpoints go to the bucket at their interval.
 * - `denied`: the bucket has refused it at its start, and so it has failed with nothing to export.
 * - `due`: it has ended, and its results are still to be tried.
 * - `stopped`: all was tried, and something has failed for good. Only `gpumesh job export` makes it due again.
 * - `done`: the bucket has everything.
 */
type ExportPhase = "none" | "running" | "denied" | "due" | "stopped" | "done";

/** `copy` is the name of a folder in the job's own. */
const exportTask = z.discriminatedUnion("kind", [
  z.object({ kind: z.literal("check") }),
  z.object({
    kind: z.literal("checkpoint"),
    copy: z.string(),
    name: z.string(),
    number: z.int(),
    /** For a forced snapshot: the name of the job's last other checkpoint, which has had its turn. */
    after: z.string().exactOptional(),
  }),
  z.object({ kind: z.literal("results"), copy: z.string(), attempt: z.int(), merge: z.boolean() }),
]);
export type ExportTask = Readonly<z.infer<typeof exportTask>>;

/** The metadata of an export in the bucket. */
const copyLabel = z.object({
  /** Lines for readers, such as `state: failed`. */
  facts: z.array(z.string()).readonly().exactOptional(),
  save: z.enum(SAVE_KINDS).exactOptional(),
  /** The checkpoint is from before a restore or a recovery, so the bucket may have a newer one. */
  predatesRecovery: z.boolean().exactOptional(),
});
export type CopyLabel = Readonly<z.infer<typeof copyLabel>>;

/** The leader's order to a node. With `find`, the reply names the newest complete checkpoint below the bucket's folder. */
export const bucketOrder = z.object({
  bucket: volume,
  password: z.string(),
  job: z.int(),
  task: z.union([exportTask, z.object({ kind: z.literal("find") })]),
  label: copyLabel.exactOptional(),
});
export type BucketOrder = Readonly<z.infer<typeof bucketOrder>>;

export interface NoteExport {
  readonly kind: "noteExport";
  readonly at: number;
  readonly job: JobId;
  readonly folder: string;
  readonly task: ExportTask;
  /** Absent if the task is done. With `isDenied`, the server has answered, and refuses the credentials or the bucket. */
  readonly failure?: { readonly message: string; readonly isDenied: boolean; readonly isPermanent?: true };
  /** As in the job's record when the task began. */
  readonly revision?: number;
}

/** Has the failed exports of a job, an array or a sweep tried again; with `added`, to that target. */
export interface SetExport {
  readonly kind: "setExport";
  readonly at: number;
  readonly requestId: string;
  readonly job: JobId;
  readonly added?: AddedExport;
}

type Exports = ReadonlyMap<JobId, JobExport>;
type JobOrArray = Pick<JobSummary, "id" | "spec">;

/** The array or sweep to which the job belongs. */
export function findGroup({ spec }: JobOrArray): JobId | undefined {
  return spec.member?.array ?? spec.trial?.sweep;
}

export function findAddedExport(exports: Exports, job: JobOrArray): AddedExport | undefined {
  return exports.get(job.id)?.added ?? exports.get(findGroup(job) ?? job.id)?.added;
}

/** Where the job exports to now. */
export function findExportTarget(exports: Exports, job: JobOrArray): ExportTarget | undefined {
  return findAddedExport(exports, job)?.target ?? job.spec.export;
}

/** The attempt whose files are the results of an ended job; undefined if it has not ended, or never ran. */
export function findFinalAttempt(job: JobSummary): number | undefined {
  return isTerminal(job.state)
    ? endedAttempts(job).findLast(({ startedAt }) => startedAt !== null)?.number
    : undefined;
}

function findExportPhase(exports: Exports, job: JobSummary): ExportPhase {
  if (job.removed !== undefined || job.attempts === 0 || !findExportTarget(exports, job)) return "none";
  if (!isTerminal(job.state)) return "running";
  const attempt = findFinalAttempt(job);
  if (attempt === undefined) return "none";
  const { results, failures, revision } = exports.get(job.id) ?? {};
  const wasDenied = job.state.kind === "failed" && job.state.blame === "export";
  if (wasDenied && revision === undefined) return "denied";
  if (results?.attempt === attempt) return failures === undefined ? "done" : "stopped";
  const haveResultsFailed = failures?.some(({ task }) => task.kind === "results" && task.attempt === attempt);
  return haveResultsFailed ? "stopped" : "due";
}

/** Whether the bucket lacks something that the job has or may get. The mesh keeps the files meanwhile. */
export function isExportOpen(exports: Exports, job: JobSummary): boolean {
  const phase = findExportPhase(exports, job);
  return phase === "running" || phase === "due" || phase === "stopped";
}

export function isExportStopped(exports: Exports, job: JobSummary): boolean {
  return findExportPhase(exports, job) === "stopped";
}

/** @param takenAt such as `20261230T071500Z` */
export function nameCheckpointCopy(number: number, takenAt: string): string {
  return `checkpoint-${String(number).padStart(5, "0")}-${takenAt}`;
}

export function bucketUrl({ kind, source, user }: Volume): string {
  return `${kind === "azureBlob" ? `azblob://${user}/` : kind === "gcs" ? "gs://" : "s3://"}${source}`;
}

/** The newest failure that is no outage, with the commands that repair it; undefined for none. */
export function describeExportFailure({ job, failures }: JobExport, repaired = job): string | undefined {
  const failure = failures?.at(-1);
  if (failure === undefined) return undefined;
  const what = failure.task.kind === "check" ? "" : ` at ${failure.task.copy}`;
  const repair = `To try again: gpumesh job export ${repaired}; with another bucket or key: gpumesh job export ${repaired} URL`;
  return `the export of job ${job} failed${what}: ${failure.message}${failure.message.endsWith(".") ? "" : "."} The mesh keeps the files. ${repair}`;
}

/** Whether the mesh knows any result of the job: it does not for one that runs in place and names no output directory. */
export function hasOwnFiles({ workingDirectory, outputDirectories }: JobSpec): boolean {
  return (
    workingDirectory === null || locatePath(workingDirectory) === "ownFolder" || outputDirectories.length > 0
  );
}

/** A job file for an export alone, so that its fields and its secret are read as at a submit. */
export function toExportFile(fields: Readonly<Record<string, string>>): string {
  return JSON.stringify({ name: "export", command: "true", export: fields });
}
