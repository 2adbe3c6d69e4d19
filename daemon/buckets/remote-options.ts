import { defined } from "../../model/defined.ts";
import { collapseSlashes } from "../../model/job/bucket-path.ts";
import type { Volume } from "../../model/job/volume.ts";
import { accountSignature } from "./azure-blob.ts";

/** A mount cannot get a new signature, so this outlasts the longest time limit. It ends with the account key. */
const SIGNED_MS = 11 * 365 * 24 * 3_600_000;

/** The variables by which the clouds' libraries find a metadata service elsewhere. */
const METADATA_VARIABLES = [
  "AWS_EC2_METADATA_SERVICE_ENDPOINT",
  "GCE_METADATA_HOST",
  "IDENTITY_ENDPOINT",
  "IDENTITY_HEADER",
];

/**
 * A folder of a remote, for rclone's command line. Without the final slash, rclone asks S3 whether it is a file. From 1.74.4
 * on, it takes a wrong key or an outage for a yes (NewFs in backend/s3/s3.go; tried with 1.75.2).
 */
export function nameFolder(remote: string, path: string): string {
  return `${remote}:${collapseSlashes(path)}/`;
}

/** The options of rclone's remote. Without credentials and `identity`, the bucket must be public, and no metadata service is asked. */
export function remoteOptions(bucket: Volume, password: string): Readonly<Record<string, string>> {
  const { kind, endpoint, user = "", identity } = bucket;
  if (kind === "s3")
    return {
      type: "s3",
      ...s3Options(bucket),
      ...(identity ? { env_auth: "true" } : { access_key_id: user, secret_access_key: password }),
    };
  if (kind === "gcs") {
    // Without `anonymous`, rclone falls back to the machine's credentials (NewFs in backend/googlecloudstorage).
    const key =
      password === ""
        ? { anonymous: "true" }
        : { service_account_credentials: password.replaceAll(/[\r\n]/g, "") || "{}" };
    return {
      type: "google cloud storage",
      bucket_policy_only: "true",
      ...defined({ endpoint }),
      ...(identity ? { env_auth: "true" } : key),
    };
  }
  if (identity) return { type: "azureblob", account: user, use_msi: "true", ...defined({ endpoint }) };
  // rclone took its option `endpoint` for a part of a host name until version 1.60, and takes it for a URL since then.
  return endpoint === undefined
    ? { type: "azureblob", account: user, key: password }
    : {
        type: "azureblob",
        sas_url: `${endpoint}?${accountSignature(user, password, Date.now() + SIGNED_MS)}`,
      };
}

/** An rclone ignores the options that are newer than itself. */
function s3Options({ endpoint, region, encryption, addressing }: Volume): Readonly<Record<string, string>> {
  const [, kmsKey] = /^aws:kms:(.+)/.exec(encryption ?? "") ?? [];
  const common = defined({
    region,
    server_side_encryption: kmsKey === undefined ? encryption : "aws:kms",
    sse_kms_key_id: kmsKey,
    // See `transferVariables`.
    use_multipart_etag: "false",
    // A key that may only write into a bucket cannot create it, and a typing error should not.
    no_check_bucket: "true",
  });
  if (endpoint === undefined) return { ...common, provider: "AWS" };
  return {
    ...common,
    provider: "Other",
    endpoint,
    force_path_style: String(addressing !== "virtual"),
    // rclone 1.60 reads an upload back by its version id, to which R2 answers 501 (rclone's changelog of 1.61).
    no_head: "true",
  };
}

/**
 * After a transfer, rclone takes S3's ETag for an MD5 sum, which it is not in a bucket that encrypts with KMS. The server
 * still checks the upload of a local file against its Content-MD5.
 */
export function transferVariables({ kind }: Volume): Readonly<Record<string, string>> {
  return kind === "s3" ? { RCLONE_IGNORE_CHECKSUM: "true" } : {};
}

/** Those of the daemon's own environment. */
export function identityVariables({ identity }: Volume): Readonly<Record<string, string>> {
  return identity
    ? (defined(Object.fromEntries(METADATA_VARIABLES.map((name) => [name, process.env[name]]))) as Record<
        string,
        string
      >)
    : {};
}
