import type { ApiClient } from "../../proto/gen/gpumesh/v1/Api.ts";
import { ApiError } from "./api-error.ts";

/**
 * The calls that go to a mesh of any version: `status`, `node list` and `mesh upgrade` need them. The audit trail is
 * read without a leader, which alone tells the version.
 */
export const FOR_ANY_VERSION: ReadonlySet<keyof ApiClient> = new Set([
  "getMesh",
  "listNodes",
  "listVoters",
  "listAudit",
] as const);

/** Throws an ApiError for a leader before 0.9.0. It would drop the fields that it does not know, and carry out the rest. */
export function checkLeaderVersion(version: string): void {
  if (!/^0\.[1-8]\./.test(version)) return;
  throw new ApiError(
    "UNIMPLEMENTED",
    `the mesh runs gpumesh ${version}, and this client needs 0.9.0 or later. For the steps to upgrade the mesh: gpumesh mesh upgrade gpumesh-VERSION-linux-x64.tar.gz`,
  );
}
