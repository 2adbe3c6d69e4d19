import { z } from "zod";
import { isReservedPath } from "../../model/job/bucket-path.ts";
import { ADDRESSING_STYLES, BUCKET_KINDS, findS3Setting } from "../../model/job/volume.ts";
import { SECRET_NAME_PATTERN } from "../../model/secrets/secret.ts";
import { LIST_ENTRIES_MAX } from "../limits.ts";
import { filledText, readable, record, relativePath, text } from "../schema/schema-parts.ts";
import { parseVolumeUrl, VOLUME_URL_ALLOWED } from "./volume-url.ts";

/** Options with which a job's user gets no more rights on the node than the job has. */
const OPTIONS =
  /^(?:(?:vers|nfsvers|minorversion|proto|port|timeo|retrans|rsize|wsize|ac(?:reg|dir)(?:min|max)|actimeo|lookupcache|nconnect|sec|domain|cache|(?:file|dir)_mode)=[\w.:-]+|rw|ro|sync|tcp|udp|hard|soft|softerr|(?:no)?(?:lock|cto|ac|atime|diratime|relatime|resvport|serverino|sharesock|brl|perm|exec)|mfsymlinks|seal|nostrictsync)(?:,(?=.)|$)/;
export const MOUNT_OPTIONS_ALLOWED =
  'NFS or SMB mount options, such as "vers=4.2,nconnect=8": vers, proto, port, timeo, retrans, rsize, wsize, actimeo, nconnect, sec, domain, cache, hard, soft, nolock, nobrl and the like';

/** A key has 1,024 bytes. An export needs the rest for the job's folder, the copy, and a file's digest as its name. */
const FOLDER_BYTES_MAX = 768;
/** As `--export` and `--volume` take them after the URL. */
const OPTION_FIELD =
  /,(user|password|secret|identity|endpoint|region|encryption|addressing|every|readOnly|options)=/;

const url = readable(parseVolumeUrl, () => VOLUME_URL_ALLOWED).superRefine(checkFolder);
const SECRET_NAME = "the name of a secret: 1 to 127 letters, digits, - and _";
const ONE_LINE = "text of one line";
const REGION = "a region, such as eu-central-1";
const ENCRYPTION = "AES256, aws:kms, or aws:kms:KEY with the id or ARN of a key";

export const volume = record({
  url: url
    .describe("Such as `s3://BUCKET/FOLDER` or `nfs://SERVER/EXPORT`, or an absolute path on the node.")
    .optional(),
  rclone: filledText("an rclone remote with its path, such as drive:datasets")
    .describe("In place of url: a remote of rclone with its path, such as `drive:datasets`.")
    .optional(),
  command: filledText("a mount command without its mount path")
    .describe("In place of url: a mount command, to which the mount point is appended.")
    .optional(),
  endpoint: z
    .string("the URL of the server")
    .regex(/^https?:\/\/[^\s?#]+$/, "the URL of the server, such as https://minio.example:9000")
    .describe("For a bucket: the server, if it is not the cloud's own.")
    .optional(),
  region: z
    .string(REGION)
    .regex(/^[\w-]{1,64}$/, REGION)
    .describe("For S3: the bucket's region.")
    .optional(),
  encryption: z
    .string(ENCRYPTION)
    .regex(/^(?:AES256|aws:kms(?::[\w:/-]{1,2048})?)$/, ENCRYPTION)
    .describe("For S3: `AES256`, `aws:kms` or `aws:kms:KEY`. Default: as the bucket encrypts.")
    .optional(),
  addressing: z
    .enum(ADDRESSING_STYLES, "path or virtual")
    .describe("For S3: `virtual` puts the bucket's name before the host of `endpoint`. Default: path.")
    .optional(),
  user: z
    .string(ONE_LINE)
    .regex(/^[^\0\r\n,]+$/, "a user, storage account or access key, in one line and without a comma")
    .describe("The user, storage account or access key.")
    .optional(),
  password: text("a password")
    .describe("Only in job files. It is taken out of the file and stored encrypted.")
    .optional(),
  secret: z
    .string(SECRET_NAME)
    .regex(SECRET_NAME_PATTERN, SECRET_NAME)
    .describe(
      "The secret that has the password, from the job file, your environment or the mesh. Default: VOLUME_PASSWORD.",
    )
    .optional(),
  identity: z
    .boolean("true or false")
    .describe(
      "For a bucket: use the machine's own cloud identity, if the pool has `cloudIdentity`. Default: false.",
    )
    .optional(),
  readOnly: z
    .boolean("true or false")
    .describe("The job cannot write to the volume. Default: false.")
    .optional(),
  options: readable(
    (text) => areMountOptions(text) || null,
    () => MOUNT_OPTIONS_ALLOWED,
  )
    .describe("Mount options of NFS or SMB, such as `vers=4.2,nconnect=8`.")
    .optional(),
});

/** Other storage would ignore them. */
export function checkS3Settings(storage: z.infer<typeof volume>, context: z.RefinementCtx): void {
  const field = findS3Setting(storage);
  if (field !== undefined && !storage.url?.startsWith("s3://"))
    context.addIssue({ code: "custom", path: [field], message: `${field} only with an s3:// URL` });
}

/** The volumes of gpumesh's own form, by the paths on which they are mounted. */
export const volumes = z
  .record(
    relativePath("the mount path under the mount root"),
    z.union([url, volume.superRefine(checkS3Settings)], `a URL, or an object with url, rclone or command`),
    "a map of mount folders to volumes",
  )
  .refine((map) => Object.keys(map).length <= LIST_ENTRIES_MAX, `at most ${LIST_ENTRIES_MAX} volumes`);

export function areMountOptions(options: string): boolean {
  let rest = options;
  while (rest !== "") {
    const match = OPTIONS.exec(rest);
    if (match === null) return false;
    rest = rest.slice(match[0].length);
  }
  return true;
}

const BUCKET = "s3://BUCKET/FOLDER, gs://BUCKET/FOLDER or azblob://ACCOUNT/CONTAINER/FOLDER";

export const bucketAddress = readable(findBucketFolder, () => BUCKET).superRefine(checkFolder);

function findBucketFolder(written: string): string | null {
  const storage = parseVolumeUrl(written);
  return storage !== null && BUCKET_KINDS.includes(storage.kind) ? storage.source : null;
}

/** Reports a bucket's URL that would lead to another folder than its user means. */
function checkFolder(written: string, context: z.RefinementCtx): void {
  const folder = findBucketFolder(written);
  if (folder === null) return;
  const allow = (message: string): void => context.addIssue({ code: "custom", message });
  const [, field] = OPTION_FIELD.exec(written) ?? [];
  if (field !== undefined && (!written.endsWith("/") || /=https?:/.test(written)))
    allow(
      `{url: ..., ${field}: ...}, because only options take fields after commas. If they are part of a folder's name, end the URL with a slash`,
    );
  if (isReservedPath(folder) || /\p{Cc}/u.test(folder))
    allow(
      'a folder without ".", "..", control characters, and what rclone or MinIO reserve, such as ‛ and xl.meta',
    );
  if (new TextEncoder().encode(folder).length > FOLDER_BYTES_MAX)
    allow(`a bucket and folder of at most ${FOLDER_BYTES_MAX} bytes`);
}

/** A bucket that is not mounted, with its credentials as for a volume. */
export const bucketShape = {
  url: bucketAddress.describe(`${BUCKET}.`),
  ...volume.pick({
    endpoint: true,
    region: true,
    encryption: true,
    addressing: true,
    user: true,
    secret: true,
    identity: true,
  }).shape,
};
