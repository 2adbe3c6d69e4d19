import type { LaunchInput, NodePaths } from "./launch-input.ts";
import { mainId } from "../model/job/components.ts";
import type { JobId } from "../model/ids.ts";
import { hasCodeFolder, namesJobTemp, startsEmpty } from "../model/job/code-folder.ts";

/** The folders and files of an attempt on one node. */
export interface Layout {
  /** The job's own space on the node's disk. */
  readonly jobTemp: string;
  /**
   * TMPDIR. Each part has its own, so that parts on one machine never share MPI's session folders. The path is short
   * enough for sockets.
   */
  readonly tmp: string;
  /** This node's copy of the job's uploaded code. */
  readonly code: string;
  readonly mounts: string;
  /** A link to what the set-up of the job's code has made. */
  readonly setup: string;
  /** A template for the path, so that special characters in the attempt's folder are not read as variables. */
  readonly logs: string;
  /** The output of commands that run beside those of the launch. */
  readonly remote: string;
  readonly hostFile: string;
  readonly mpichHostFile: string;
  /** Empty until the first rank that mpirun starts on the node begins. Only MPI jobs have it. */
  readonly rankMark: string;
  /** The job touches it when it has saved its work. */
  readonly checkpointMark: string;
  /** Empty until the job has to stop. Then it has the Unix time, in seconds, at which its processes are killed. */
  readonly stopFile: string;
  /** The path below a common prefix that distinguishes this attempt's folders from all others. */
  readonly segment: string;
}

/** Names in the attempt's folder. */
export const CHECKPOINT_MARK_NAME = "checkpointed";
/** A job may touch it before it saves, so that the mesh knows how long that takes. */
export const SAVE_BEGIN_NAME = `${CHECKPOINT_MARK_NAME}.begin`;
/** Has what the node has learned from the attempt's marks, for a restarted daemon. */
export const LAST_SAVE_NAME = `${CHECKPOINT_MARK_NAME}.names`;
/** Exists if the attempt resumes from shared storage, or from a named mark. It then has the path of the marked file. */
export const RESUMED_FILE_NAME = "resumed";
export const STOP_FILE_NAME = "stop-at";
export const REMOTE_FOLDER_NAME = "rsh";
export const LOGS_FOLDER_NAME = "logs";
export const RANK_MARK_NAME = "ranks";
export const CODE_FOLDER_NAME = "code";
export const USAGE_FOLDER_NAME = "usage";
export const SETUP_LINK_NAME = "setup";
const JOB_TEMP_NAME = "work";
export const TMP_FOLDER_NAME = "tmp";
const OTHER_TMP_NAME = ".gm";
/** In an attempt's folder: TMPDIR by either name, and `$GPUMESH_JOB_TEMP`. */
export const SCRATCH_FOLDER_NAMES = [TMP_FOLDER_NAME, OTHER_TMP_NAME, JOB_TEMP_NAME] as const;

/**
 * Whether a job that starts empty does so in `code`, where each file is a result. The files of the mesh cannot move below
 * the job's folder instead, because root must not follow a name that the job can replace.
 */
export function hasEmptyFolder({ spec, attempt }: Pick<LaunchInput, "spec" | "attempt">): boolean {
  return startsEmpty(spec) && !attempt.startsInAttemptFolder;
}

/** Whether the node puts files into `code` that are no results. A job that starts empty keeps its layout if it inherits some. */
export function getsFiles(input: Pick<LaunchInput, "spec" | "attempt">): boolean {
  return hasCodeFolder(input.spec) || (hasEmptyFolder(input) && input.attempt.inputs !== undefined);
}

/** Job files may write into these folders of an empty working directory without making them. */
export const PREMADE_FOLDER_NAMES = [LOGS_FOLDER_NAME, TMP_FOLDER_NAME, JOB_TEMP_NAME] as const;

/**
 * The name of TMPDIR, which is deleted when the attempt ends. A job that starts empty may put results into `tmp`, so its
 * TMPDIR has another name, as short for sockets. Checkpoints need `tmp`, also in the Python client.
 */
export function tmpFolderName({ spec, attempt }: Pick<LaunchInput, "spec" | "attempt">): string {
  const ownsTmp = startsEmpty(spec) && spec.checkpoint === undefined && !attempt.omitsTmpAndShared;
  return ownsTmp ? OTHER_TMP_NAME : TMP_FOLDER_NAME;
}

/** Whether `./work` of an empty working directory is `$GPUMESH_JOB_TEMP`. A job that names the one may mean the other. */
function containsJobTemp(input: Pick<LaunchInput, "spec" | "attempt">): boolean {
  return hasEmptyFolder(input) && !input.spec.shared && namesJobTemp(input.spec);
}

/** The number that all components of a job have in common with each other, and with the jobs that it resumes. */
export function findFirstJob({ job, spec, attempt }: Pick<LaunchInput, "job" | "spec" | "attempt">): JobId {
  return attempt.main?.firstJob ?? spec.resumes?.first ?? mainId({ id: job, spec });
}

/** Whether the path is the folder or lies below it. Both are normalised. */
export function isWithin(path: string, folder: string): boolean {
  return `${path}/`.startsWith(`${folder}/`);
}

/** In the folder of data sets: private ones, and uploaded environments. Only root can enter it, and mounts them for their jobs. */
export const PRIVATE_FOLDER_NAME = "private";

/** Where the node has its data sets. */
export function dataFolderOf({ dataSets, attemptDir }: Pick<NodePaths, "dataSets" | "attemptDir">): string {
  return dataSets ?? `${attemptDir}/data-sets`;
}

export function layoutOf(input: LaunchInput): Layout {
  const { attemptDir, shortAttemptDir = attemptDir } = input.paths;
  const { workspace, experiment } = input.spec;
  return {
    jobTemp: `${attemptDir}/${containsJobTemp(input) ? `${CODE_FOLDER_NAME}/` : ""}${JOB_TEMP_NAME}`,
    tmp: `${shortAttemptDir}/${tmpFolderName(input)}`,
    code: `${attemptDir}/${CODE_FOLDER_NAME}`,
    mounts: `${attemptDir}/mounts`,
    setup: `${shortAttemptDir}/${SETUP_LINK_NAME}`,
    logs: `$GPUMESH_ATTEMPT_DIR/${LOGS_FOLDER_NAME}`,
    remote: `${attemptDir}/${REMOTE_FOLDER_NAME}`,
    hostFile: `${shortAttemptDir}/hostfile`,
    mpichHostFile: `${shortAttemptDir}/hostfile.mpich`,
    rankMark: `${attemptDir}/${RANK_MARK_NAME}`,
    checkpointMark: `${attemptDir}/${CHECKPOINT_MARK_NAME}`,
    stopFile: `${attemptDir}/${STOP_FILE_NAME}`,
    segment: `${workspace}/${experiment}/${input.job}/${input.attempt.number}`,
  };
}
