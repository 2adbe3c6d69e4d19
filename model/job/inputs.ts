import { z } from "zod";
import { count, time } from "../schema-words.ts";
import { jobNumber, resultPart } from "./results.ts";

/** Of one array or sweep. Every node of the dependent job fetches the files of each. */
export const INPUT_TASKS_MAX = 1_000;

/** The tasks of an array, times those of the larger arrays in its chain. Each placement visits all of these, on every voter. */
export const CHAIN_PAIRS_MAX = 5_000_000;

/** For a job that lacks the disk space for its chain. */
export const ORDER_ONLY_ADVICE = "if it needs no files of earlier jobs, submit it with --order-only";

/** A series of singletons has no end, and each job fetches the files of all its sources. */
export const OPTIONAL_SOURCES_MAX = 100;

/** The job at which a chain ends early. Its files are left out, and so are those before it. */
export const chainCut = z.object({ job: jobNumber, why: z.enum(["removed", "expired", "limit"]) });

export type ChainCut = Readonly<z.infer<typeof chainCut>>;

export function describeChainCut({ job, why }: ChainCut): string {
  const cause = {
    removed: "it was removed",
    expired: "its results have expired",
    limit: `a series passes on only the files of its ${OPTIONAL_SOURCES_MAX} newest jobs`,
  }[why];
  return `this job starts without the files of job ${job} and of the jobs before it, because ${cause}. If it needs them, cancel it, put them into your folder, and submit it again`;
}

const indexSet = z.array(z.object({ first: count, last: count, step: count })).readonly();

/** The files that an attempt gets from one job, array or sweep. */
export const jobInput = z.object({
  job: jobNumber,
  /** Empty if the files are gone. */
  parts: z
    .array(
      resultPart.extend({
        /** Older files (Unix ms) came from a checkpoint or a setup, before the command started. */
        writtenFrom: time.exactOptional(),
        /** The index of its array task. Without `numbersTables`, only if the task has repeated one of another map. */
        index: count.exactOptional(),
        /** It is of this component, which counts as further nodes of the job `main`. */
        sidecar: z.object({ main: jobNumber, name: z.string() }).exactOptional(),
        /** Where that later run of its job or task has written the same table, only that run's version counts. */
        rerunAs: jobNumber.exactOptional(),
        /** If no node has the files, the job runs without them. */
        isOptional: z.literal(true).exactOptional(),
      }),
    )
    .readonly(),
  /** It comes through the chain, and not only by `inputsFrom`. */
  isInherited: z.literal(true).exactOptional(),
  /** It had an earlier upload of the same folder, so the user may have edited its files since. */
  hasOlderUpload: z.literal(true).exactOptional(),
  /** With `hasOlderUpload`, if it had no upload at all. The user has edited the files that are newer than this (Unix ms). */
  submittedAt: time.exactOptional(),
  /** With `hasOlderUpload`, if it had one: its time (Unix ms). */
  uploadedAt: time.exactOptional(),
  /** With `hasOlderUpload`: the time of the reader's upload (Unix ms). If it is absent, the user's edits win over later writes too. */
  editedUntil: time.exactOptional(),
  /** The positions of the earlier inputs whose files it has not got, so that it may have replaced their changes. */
  missed: indexSet.exactOptional(),
  /** The reader gets all versions of a table. Only then are the next two set. */
  numbersTables: z.literal(true).exactOptional(),
  /** The positions of the earlier arrays of which each of its tasks has got only its counterpart. */
  gotByTask: indexSet.exactOptional(),
  /** The tasks and trials that it has not got, of earlier inputs that it has got in part. */
  missedTasks: indexSet.exactOptional(),
  /** A later input has restored its checkpoint directory, except for either job's patterns. The saves there are that job's to pass on. */
  resumed: z
    .object({ path: z.string(), exclusions: z.array(z.array(z.string()).readonly()).readonly() })
    .exactOptional(),
  /** It is a map, with batches of this size. */
  batch: count.exactOptional(),
});

export type JobInput = Readonly<z.infer<typeof jobInput>>;
