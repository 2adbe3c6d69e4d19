import { z } from "zod";
import { name, text } from "../schema-words.ts";
import type { Attempt, JobSpec } from "./job.ts";
import type { SecretValue } from "../secrets/secret.ts";

/** What nodes can mount; each kind has a file in `daemon/volumes/`. */
export const VOLUME_KINDS = [
  "s3",
  "gcs",
  "azureBlob",
  "smb",
  "nfs",
  "folder",
  "node",
  "rclone",
  "command",
] as const;
export type VolumeKind = (typeof VOLUME_KINDS)[number];

export const ADDRESSING_STYLES = ["path", "virtual"] as const;

/** The settings that only S3 has. */
export interface S3Settings {
  readonly region?: string;
  /** Requested with each upload: `AES256`, `aws:kms`, or `aws:kms:KEY`. */
  readonly encryption?: string;
  /** Whether the bucket's name is in the path of a request, or in its host name. */
  readonly addressing?: (typeof ADDRESSING_STYLES)[number];
}

/** The name of one that the storage has. */
export function findS3Setting(storage: Partial<Record<keyof S3Settings, unknown>>): string | undefined {
  return (["region", "encryption", "addressing"] as const).find((field) => storage[field] !== undefined);
}

/** Storage that each node of a job mounts before any rank starts. */
export interface Volume extends S3Settings {
  /** Where it is mounted: a path below the job's mount root, such as `data` or `team/data`. */
  readonly path: string;
  readonly kind: VolumeKind;
  /**
   * What is mounted: `BUCKET/FOLDER`, `CONTAINER/FOLDER`, `SERVER:PORT/SHARE/FOLDER`, `SERVER:/EXPORT`, a folder of the
   * node, `NODE:/PATH`, `NODE:12.1/shared` or the name of a file server with a folder below it, rclone's `REMOTE:PATH`, or a command line, to which the node adds the folder to mount on.
   */
  readonly source: string;
  /** The URL of the server; absent for that of the cloud. */
  readonly endpoint?: string;
  /** The access key's id, the storage account, or the user. */
  readonly user?: string;
  /** What belongs to the user. For rclone it is the text of a configuration file. Absent without credentials. */
  readonly password?: SecretValue;
  /** For a bucket: the machine's own cloud identity stands for user and password. */
  readonly identity?: true;
  readonly readOnly?: true;
  /** Options of the file system, separated by commas, for kinds that the kernel mounts. */
  readonly options?: string;
}

export const BUCKET_KINDS: readonly VolumeKind[] = ["s3", "gcs", "azureBlob"];

/** Where a job's mount root has the volumes of its pool. A job has no volumes of its own there. */
export const POOL_FOLDER = ".pool";

/** Where a job's mount root has the folder of its first node that all of its nodes share. */
export const GANG_FOLDER = ".gang";

/** Where it has the first node's attempt folder, for a job with `sharedWorkingDirectory`. */
export const FIRST_PART_FOLDER = ".first";

/** In a node's facts, the kind that stands for serving and mounting a gang's shared folder. */
export const SHARED_KIND = "shared";

/** The cure for a node that lacks that kind; empty if it has it, or is too old to say. */
export function whyNotSharing(
  volumes: readonly { readonly kind: string; readonly missing?: string }[] = [],
): string {
  return volumes.find(({ kind }) => kind === SHARED_KIND)?.missing ?? "";
}

/** Whether the job's other nodes or components work in the folder of its first node. */
export function needsSharing(
  spec: Pick<JobSpec, "sharedWorkingDirectory" | "nodeCount" | "component">,
): boolean {
  return spec.sharedWorkingDirectory === true && (spec.nodeCount > 1 || spec.component !== undefined);
}

export function isOfPool({ path }: Pick<Volume, "path">): boolean {
  return path.startsWith(`${POOL_FOLDER}/`);
}

/** The job as the nodes of an attempt get it: with the volumes of its pool. */
export function withPoolVolumes(spec: JobSpec, { volumes: ofPool }: Pick<Attempt, "volumes">): JobSpec {
  if (ofPool === undefined) return spec;
  const placed = ofPool.map((volume) => ({ ...volume, path: `${POOL_FOLDER}/${volume.path}` }));
  return { ...spec, volumes: [...(spec.volumes ?? []), ...placed] };
}

const secretValue: z.ZodType<SecretValue> = z.union([z.object({ sealed: text }), z.object({ kept: text })]);

export const volume: z.ZodType<Volume> = z.object({
  path: name,
  kind: z.enum(VOLUME_KINDS),
  source: text,
  endpoint: text.exactOptional(),
  region: text.exactOptional(),
  encryption: text.exactOptional(),
  addressing: z.enum(ADDRESSING_STYLES).exactOptional(),
  user: text.exactOptional(),
  password: secretValue.exactOptional(),
  identity: z.literal(true).exactOptional(),
  readOnly: z.literal(true).exactOptional(),
  options: text.exactOptional(),
});
