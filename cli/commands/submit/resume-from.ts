import { defined } from "../../../model/defined.ts";
import { isOnSharedStorage } from "../../../model/job/shared-storage.ts";
import type { JobSpec } from "../../../model/job/job.ts";
import { isUrl } from "../../../model/job/locate-path.ts";
import { declaresSaveOnNotice } from "../../../model/job/saves-on-notice.ts";
import type { Job, Mesh } from "../../client/client.ts";
import { CliError, EXIT } from "../../exit-code.ts";
import { jobNamed } from "../job/choice/job-words.ts";
import type { ResumeFlags } from "./common-options.ts";

/** The options that `--resume-from` implies: the job's number, and its checkpoint directory unless another is given. */
export async function resolveResumeFlags(
  mesh: Mesh,
  { resumeFrom = "", checkpoint, checkpointMark, savesOnNotice, resumeArgs }: ResumeFlags,
): Promise<ResumeFlags> {
  if (isUrl(resumeFrom)) return { needsCopy: true };
  const [word = "", ...attempt] = resumeFrom.split("@");
  const job = await mesh.job(await jobNamed(mesh, word));
  const { directory = "", shared = false } = findCheckpoint(job) ?? {};
  if (directory === "")
    throw new CliError(
      `job ${job.id} has no checkpoint: ${job.checkpoint?.whyNone ?? "give a job or an array that was submitted with --checkpoint, and has not been removed"}`,
      EXIT.failed,
    );
  const spec = JSON.parse(job.specJson) as JobSpec;
  // The new command may not save at SIGTERM. If it does, the pattern alone would let a preemption discard that save.
  const keepsMark = savesOnNotice === true || !declaresSaveOnNotice(spec);
  return {
    resumeFrom: [job.id, ...attempt].join("@"),
    checkpoint: checkpoint ?? directory,
    ...defined({
      resumeArgs: (resumeArgs ?? job.invocation?.resumeArgs) || undefined,
      checkpointMark: checkpointMark ?? (keepsMark ? spec.checkpointMark : undefined),
    }),
    ...(!shared && { needsCopy: true }),
  };
}

/** Whether a job with this `resumeFrom` gets a checkpoint restored, which never happens in a folder of the nodes. */
export async function needsRestore(mesh: Mesh, resumeFrom: unknown): Promise<boolean> {
  return resumeFrom !== undefined && (await findSourceCheckpoint(mesh, resumeFrom))?.shared !== true;
}

/** Whether it names a checkpoint on shared storage whose files the mesh does not know. */
export async function lacksFileList(mesh: Mesh, resumeFrom: unknown): Promise<boolean> {
  const checkpoint = await findSourceCheckpoint(mesh, resumeFrom);
  return checkpoint?.shared === true && checkpoint.hasFileList !== true;
}

type Checkpoint = Partial<NonNullable<Job["checkpoint"]>> | null;

/** Of an array, only its tasks have checkpoints, all in the same place. */
function findCheckpoint({ array, checkpoint, specJson }: Job): Checkpoint {
  if (!array || specJson === "") return checkpoint;
  const spec = JSON.parse(specJson) as JobSpec;
  return spec.checkpoint ? { directory: spec.checkpoint.path, shared: isOnSharedStorage(spec) } : null;
}

async function findSourceCheckpoint(mesh: Mesh, resumeFrom: unknown): Promise<Checkpoint> {
  if (typeof resumeFrom !== "string" && typeof resumeFrom !== "number") return null;
  const [number] = /^\d+(?=@|$)/.exec(String(resumeFrom)) ?? [];
  return number === undefined ? null : findCheckpoint(await mesh.job(Number(number)));
}
