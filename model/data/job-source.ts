import { locatePath } from "../job/locate-path.ts";
import type { JobSpec } from "../job/job.ts";
import { defined } from "../defined.ts";

export const JOB_SCHEME = "job://";
export const JOB_SOURCE_FORM = `${JOB_SCHEME}JOB[@saveN]/FOLDER, such as ${JOB_SCHEME}12/out/best`;

/** A folder of a job, as `job://JOB[@saveN]/FOLDER` names it. */
export interface JobSource {
  /** A number or a name, as commands take it. */
  readonly job: string;
  /** The `saveNumber` of a checkpoint. It has a prefix, because `12@2` names an attempt in `--resume-from`. */
  readonly checkpoint?: number;
  /** Relative, and empty for the whole working directory. */
  readonly folder: string;
}

const SOURCE = /^job:\/\/([^/@]+)(?:@save([1-9]\d{0,8}))?(?:\/(.*))?$/s;
/** `--data` splits its word at colons and commas. */
const RESERVED = /[%:,]/g;
const ESCAPED = /%(?:25|3A|2C)/gi;

/** Undefined for any other text, and for a folder with `..`. */
export function parseJobSource(from: string | undefined): JobSource | undefined {
  const [, job, checkpoint, path = ""] = SOURCE.exec(from ?? "") ?? [];
  const folder = normalize(path.replaceAll(ESCAPED, (text) => decodeURIComponent(text)));
  if (job === undefined || folder.split("/").includes("..")) return undefined;
  return defined({ job, checkpoint: checkpoint === undefined ? undefined : Number(checkpoint), folder });
}

export function formatJobSource({ job, checkpoint, folder }: JobSource): string {
  const path = normalize(folder).replaceAll(RESERVED, (sign) => encodeURIComponent(sign));
  return `${JOB_SCHEME}${job}${checkpoint === undefined ? "" : `@save${checkpoint}`}${path && `/${path}`}`;
}

/** The job's checkpoint directory as a folder of a source; null unless its text says where in the working directory it is. */
export function findCheckpointFolder({ checkpoint }: Pick<JobSpec, "checkpoint">): string | null {
  const path = checkpoint?.path;
  return path === undefined || path.includes("$") || locatePath(path) !== "workingDirectory"
    ? null
    : normalize(path);
}

function normalize(path: string): string {
  return path
    .split("/")
    .filter((name) => name !== "" && name !== ".")
    .join("/");
}

/** Both are relative, and the empty folder has every path. */
export function isWithin(path: string, folder: string): boolean {
  return folder === "" || `${path}/`.startsWith(`${folder}/`);
}
