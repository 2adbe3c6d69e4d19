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
    .describe("The nodes that touch $GPUMESH_CHECKPOINT_MARK after each save. Default: everyNode.")
    .optional(),
  shared: z
    .boolean("true or false")
    .describe("All nodes share the directory, so it is not replicated. Default: false.")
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
      "Patterns as in .gitignore, relative to the checkpoint directory, for files that are left out of checkpoints.",
    )
    .optional(),
  checkpointMark: filledText(MARK_ALLOWED)
    .refine((pattern) => !/^\/|\/$|(?:^|\/)\.\.(?:\/|$)/.test(pattern), MARK_ALLOWED)
    .describe(
      "The file that ends each save, as a shell pattern relative to the checkpoint directory. A finished write of such a file is a mark. See docs/jobs/checkpoints.md.",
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
      "The number of an ended job from whose checkpoint this one starts, or the URL of an export. See docs/jobs/rerun.md and docs/jobs/buckets.md.",
    )
    .optional(),
  export: z
    .union(
      [
        bucketAddress,
        record({
          ...bucketShape,
          every: duration.describe("The interval for checkpoints. Default: 1h.").optional(),
        }).superRefine(checkS3Settings),
        z.boolean().refine((wanted) => !wanted, "a URL, or false"),
      ],
      "the URL of a bucket, an object with url, or false",
    )
    .describe(
      "A bucket for the job's results and checkpoints; false for none, whatever the pool's default. See docs/jobs/buckets.md.",
    )
    .optional(),
  resumeArgs: filledText("arguments such as --resume last")
    .describe(
      "Arguments such as `--ckpt last`, which are appended to the command when a checkpoint was restored.",
    )
    .optional(),
  onTimeLimit: z
    .enum(["fail", "requeue"], "fail or requeue")
    .describe("With requeue, a job that reaches its time limit continues from its checkpoint. Default: fail.")
    .optional(),
  inputsFrom: list(z.string(JOB_ALLOWED).regex(JOB_PATTERN, JOB_ALLOWED))
    .describe(
      "Names or numbers of jobs that must succeed first. Their output files are laid over the working directory. See docs/jobs/results.md.",
    )
    .optional(),
};
