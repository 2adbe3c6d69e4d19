import { identityVariables, remoteOptions, transferVariables } from "../buckets/remote-options.ts";
import { RCLONE_NEEDS, remoteMountCommand } from "./rclone.ts";
import { isMinio } from "./server-reach.ts";
import type { Tool } from "./tool.ts";

/** S3 and everything that speaks its protocol, Google Cloud Storage, and Azure Blob. */
export const bucketByRclone: Tool = {
  ...RCLONE_NEEDS,
  mounting: async (volume, password, place) => {
    // In a plain listing, MinIO replaces control characters, and the file cannot be opened. Ceph and IBM get
    // encoded listings wrong (`list` in rclone's backend/s3/s3.go), so only MinIO is asked for them.
    const listing = (await isMinio(volume)) ? { list_url_encode: "true" } : {};
    const mounting = remoteMountCommand(
      { ...remoteOptions(volume, password), ...listing },
      volume.source,
      volume.readOnly,
      place,
    );
    const variables = Object.entries({ ...identityVariables(volume), ...transferVariables(volume) }).map(
      (pair) => pair.join("="),
    );
    const withVariables = (argv: readonly string[] = []) => ["env", ...variables, ...argv];
    return variables.length === 0
      ? mounting
      : {
          ...mounting,
          argv: withVariables(mounting.argv),
          existence: withVariables(mounting.existence),
          fileTest: withVariables(mounting.fileTest),
        };
  },
};
