import { z } from "zod";
import type { JobId } from "../ids.ts";
import { volume, type Volume } from "./volume.ts";
import { endedAttempts, isTerminal, type JobSummary } from "./job.ts";

/** In a node's facts, the kind of volume that stands for copying to and from buckets. */
export const EXPORT_KIND = "export";

/** How far a job's export has come. It has a record of its own, because an ended job never changes. Format 5. */
export interface JobExport {
  readonly job: JobId;
  /** The job's folder below the URL. It stays when the job is renamed. */
  readonly folder: string;
  /** The bucket has taken a file with the job's credentials. */
  readonly isChecked?: true;
  /** The newest complete copy of a checkpoint: `number` counts the copies, and `at` is when it was complete (Unix ms). */
  readonly checkpoint?: {
    readonly name: string;
    readonly copy: string;
    readonly number: number;
    readonly at: number;
  };
  readonly results?: { readonly attempt: number; readonly copy: string };
  /** Why the last try has failed. */
  readonly problem?: string;
}

/** `copy` is the name of a folder in the job's own. */
const exportTask = z.discriminatedUnion("kind", [
  z.object({ kind: z.literal("check") }),
  z.object({ kind: z.literal("checkpoint"), copy: z.string(), name: z.string(), number: z.int() }),
  z.object({ kind: z.literal("results"), copy: z.string(), attempt: z.int(), merge: z.boolean() }),
]);
export type ExportTask = Readonly<z.infer<typeof exportTask>>;

/** The leader's order to a node. With `find`, the reply names the newest complete checkpoint below the bucket's folder. */
export const bucketOrder = z.object({
  bucket: volume,
  password: z.string(),
  job: z.int(),
  task: z.union([exportTask, z.object({ kind: z.literal("find") })]),
});
export type BucketOrder = Readonly<z.infer<typeof bucketOrder>>;

export interface NoteExport {
  readonly kind: "noteExport";
  readonly at: number;
  readonly job: JobId;
  readonly folder: string;
  readonly task: ExportTask;
  /** Absent if the task is done. With `isDenied`, the server has answered, and refuses the credentials or the bucket. */
  readonly failure?: { readonly message: string; readonly isDenied: boolean };
}

/** The attempt whose files are the results of an ended job; undefined if it has not ended, or never ran. */
export function findFinalAttempt(job: JobSummary): number | undefined {
  return isTerminal(job.state)
    ? endedAttempts(job).findLast(({ startedAt }) => startedAt !== null)?.number
    : undefined;
}

/** Whether the job has something to export, or may get it. */
export function isExportOpen(job: JobSummary, done: JobExport | undefined): boolean {
  if (job.spec.export === undefined || job.removed !== undefined || job.attempts === 0) return false;
  if (!isTerminal(job.state)) return true;
  const wasDenied = job.state.kind === "failed" && job.state.reason.startsWith(EXPORT_DENIED);
  return !wasDenied && findFinalAttempt(job) !== done?.results?.attempt;
}

export const EXPORT_DENIED = "its export was denied";

export function bucketUrl({ kind, source, user }: Volume): string {
  return `${kind === "azureBlob" ? `azblob://${user}/` : kind === "gcs" ? "gs://" : "s3://"}${source}`;
}
