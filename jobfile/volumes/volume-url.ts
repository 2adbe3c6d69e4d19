import { collapseSlashes } from "../../model/job/bucket-path.ts";
import type { Volume } from "../../model/job/volume.ts";

/** What a URL says of a volume. */
export type UrlVolume = Pick<Volume, "kind" | "source" | "endpoint" | "user">;

export const VOLUME_URL_ALLOWED =
  "s3://BUCKET/FOLDER, gs://BUCKET/FOLDER, azblob://ACCOUNT/CONTAINER, smb://SERVER/SHARE, nfs://SERVER/EXPORT, node://NODE/FOLDER, fileserver://NAME/FOLDER, the https:// URL of an Azure " +
  "container or file share, or an absolute path on the node";

const PATTERNS: readonly (readonly [
  RegExp,
  (groups: Readonly<Record<string, string | undefined>>) => UrlVolume,
])[] = [
  [/^(?<path>\/(?!\/).*)$/, ({ path = "" }) => ({ kind: "folder", source: path })],
  [
    /^(?<scheme>s3|gs):\/\/(?<bucket>[\w.-]+)(?<folder>\/.*)?$/,
    ({ scheme, bucket, folder }) => ({
      kind: scheme === "gs" ? "gcs" : "s3",
      source: joined(bucket, folder),
    }),
  ],
  [
    /^azblob:\/\/(?<account>[^/:@]+)\/(?<container>[^/]+)(?<folder>\/.*)?$/,
    ({ account = "", container, folder }) => blobs(account, joined(container, folder)),
  ],
  [
    /^https:\/\/(?<account>[^/.]+)\.blob\.(?<cloud>[\w.-]+)\/(?<container>[^/?]+)(?<folder>\/[^?]*)?$/,
    ({ account = "", cloud = "", container, folder }) => ({
      ...blobs(account, joined(container, folder)),
      ...(cloud !== "core.windows.net" && { endpoint: `https://${account}.blob.${cloud}` }),
    }),
  ],
  [
    /^https:\/\/(?<account>[^/.]+)(?<cloud>\.file\.[\w.-]+)(?<share>\/[^/?]+)(?<folder>\/[^?]*)?$/,
    ({ account = "", cloud = "", share = "", folder }) => ({
      kind: "smb",
      source: `${account}${cloud}${joined(share, folder)}`,
      user: account,
    }),
  ],
  [
    /^(?:smb:)?\/\/(?:(?<user>[^/@]+)@)?(?<server>\[[\da-fA-F:.]+\]|[\w.-]+)(?<port>:\d+)?(?<share>\/[^/]+)(?<folder>\/.*)?$/,
    ({ user, server = "", port = "", share = "", folder }) => ({
      kind: "smb",
      source: `${server}${port}${joined(share, folder)}`,
      ...(user !== undefined && { user }),
    }),
  ],
  [
    /^node:\/\/(?<node>[a-z0-9](?:[a-z0-9-]*[a-z0-9])?)(?<path>\/.*)$/,
    ({ node = "", path = "" }) => ({ kind: "node", source: `${node}:${path}` }),
  ],
  // Without a node: see `fileServerOf`.
  [
    /^fileserver:\/\/(?<name>(?!\.)[\w.-]{1,64})(?<folder>\/.*)?$/,
    ({ name, folder }) => ({ kind: "node", source: joined(name, folder) }),
  ],
  [
    /^nfs:\/\/(?<server>\[[\da-fA-F:.]+\]|[\w.-]+)(?<path>\/.*)?$/,
    ({ server = "", path = "/" }) => ({ kind: "nfs", source: `${server}:${path}` }),
  ],
];

/** Null for what is not the URL of a volume. */
export function parseVolumeUrl(url: string): UrlVolume | null {
  for (const [pattern, volumeOf] of PATTERNS) {
    const groups = pattern.exec(url)?.groups;
    if (groups !== undefined) return volumeOf(groups);
  }
  return null;
}

function blobs(account: string, source: string): UrlVolume {
  return { kind: "azureBlob", source, user: account };
}

function joined(first = "", folder = ""): string {
  return collapseSlashes(first + folder);
}
