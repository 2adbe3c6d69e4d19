import { remoteMountCommand, RCLONE_NEEDS } from "./rclone.ts";
import type { Tool } from "./tool.ts";

/**
 * S3 and everything that speaks its protocol. Without credentials the bucket must be public: rclone looks for no others
 * unless `env_auth` is set, so it never asks the cloud for those of the machine.
 */
export const s3ByRclone: Tool = {
  ...RCLONE_NEEDS,
  mounting: async ({ source, endpoint, user = "", readOnly }, password, place) => {
    const server =
      endpoint === undefined
        ? { provider: "AWS" }
        : { provider: "Other", endpoint, force_path_style: "true" };
    const options = { type: "s3", ...server, access_key_id: user, secret_access_key: password };
    return remoteMountCommand(options, source, readOnly, place);
  },
};
