import { z } from "zod";
import { CHECKPOINT_SAVERS } from "../../model/job/checkpoint.ts";
import { isUrl } from "../../model/job/locate-path.ts";
import { JOB_ALLOWED, JOB_PATTERN } from "../dependency.ts";
import { bucketAddress, bucketShape, checkS3Settings } from "../volumes/volume-schema.ts";
import { anyPath, duration, filledText, list, record } from "./schema-parts.ts";

const RESUME_ALLOWED = "a job's number, JOB@ATTEMPT as printed by gpumesh job show, or the URL of an export";
const MARK_ALLOWED = "a pattern for files, relative to the checkpoint directory, such as step-*/state.json";

const checkpointSettings = record({
  path: anyPath("the checkpoint directory"),
  savedBy: z
    .enum(CHECKPOINT_SAVERS, CHECKPOINT_SAVERS.join(", "))
    .describe(
      "Says on which nodes your program touches $GPUMESH_CHECKPOINT_MARK to report each complete save. Default: everyNode. If you write everyNode, each node has its own folder, unless the job has `shared`.",
    )
    .optional(),
  shared: z
    .boolean("true or false")
    .describe(
      "Declares that the directory is on storage that all nodes share, such as NFS. gpumesh then does not replicate it. Default: false.",
    )
    .optional(),
});

/** The properties of a job that continues its own work, or that of other jobs. */
export const resumeShape = {
  checkpoint: z
    .union(
      [anyPath("the checkpoint directory"), checkpointSettings],
      "a directory such as out, or {path, savedBy}",
    )
    .describe(
      "The directory in which the job saves checkpoints, such as `out` or `.`. It is replicated, and restored for the next attempt. See docs/jobs/checkpoints.md.",
    )
    .optional(),
  checkpointExclude: list(filledText("a pattern such as *.tmp"))
    .describe(
      "Files to leave out of checkpoints. Write patterns as in .gitignore, relative to the checkpoint directory or, for files beside it, to the working directory.",
    )
    .optional(),
  checkpointMark: filledText(MARK_ALLOWED)
    .refine((pattern) => !/^\/|\/$|(?:^|\/)\.\.(?:\/|$)/.test(pattern), MARK_ALLOWED)
    .describe(
      "The file that your program writes last in each save. Give a shell pattern, relative to the checkpoint directory. The save counts as complete once the program has finished writing a matching file. See docs/jobs/checkpoints.md.",
    )
    .optional(),
  resumeFrom: z
    .union(
      [
        z.int().min(1, RESUME_ALLOWED),
        z.string().regex(/^[1-9]\d{0,14}(?:@[1-9]\d{0,14})?$/, { error: RESUME_ALLOWED, abort: true }),
        // With the other forms aborted, the fault of a URL says what is wrong with it.
        z.string().refine(isUrl, { abort: true }).pipe(bucketAddress),
        record(bucketShape).superRefine(checkS3Settings),
      ],
      RESUME_ALLOWED,
    )
    .describe(
      "Starts this job from another job's checkpoint. It waits for that job's end, and each task of an array resumes its counterpart. Give the number of a job or an array, or the URL of an export in a bucket. See docs/jobs/rerun.md and docs/jobs/buckets.md.",
    )
    .optional(),
  export: z
    .union(
      [
        bucketAddress,
        record({
          ...bucketShape,
          every: duration.describe("How often checkpoints are copied to the bucket. Default: 1h.").optional(),
        }).superRefine(checkS3Settings),
        z.boolean().refine((wanted) => !wanted, "a URL, or false"),
      ],
      "the URL of a bucket, an object with url, or false",
    )
    .describe(
      "A bucket to which gpumesh copies the job's results and checkpoints. `export: false` turns this off, even if the pool has a default bucket. See docs/jobs/buckets.md.",
    )
    .optional(),
  resumeArgs: filledText("arguments such as --resume last")
    .describe(
      "Arguments such as `--ckpt last`, which are appended to the command when a checkpoint was restored.",
    )
    .optional(),
  onTimeLimit: z
    .enum(["fail", "requeue"], "fail or requeue")
    .describe(
      "With `onTimeLimit: requeue`, a job that reaches its time limit is requeued, and continues from its checkpoint. Default: fail.",
    )
    .optional(),
  inputsFrom: list(z.string(JOB_ALLOWED).regex(JOB_PATTERN, JOB_ALLOWED))
    .describe(
      "Names or numbers of jobs that must succeed first. Their output files are copied into this job's working directory. See docs/jobs/results.md.",
    )
    .optional(),
};
