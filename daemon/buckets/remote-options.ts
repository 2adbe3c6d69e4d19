import { defined } from "../../scheduler/model/defined.ts";
import type { Volume } from "../../scheduler/model/job/volume.ts";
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

/** The options of rclone's remote. Without credentials and `identity`, the bucket must be public, and no metadata service is asked. */
export function remoteOptions(
  { kind, endpoint, user = "", identity }: Volume,
  password: string,
): Readonly<Record<string, string>> {
  if (kind === "s3") {
    const server =
      endpoint === undefined
        ? { provider: "AWS" }
        : { provider: "Other", endpoint, force_path_style: "true" };
    return {
      type: "s3",
      ...server,
      // See `transferVariables`.
      use_multipart_etag: "false",
      ...(identity ? { env_auth: "true" } : { access_key_id: user, secret_access_key: password }),
    };
  }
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

/**
 * After a transfer, rclone takes S3's ETag for an MD5 sum, which it is not in a bucket that encrypts with KMS. The server
 * still checks each upload against its Content-MD5.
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
