import { isTooOldToRoll } from "../../migration/rolling.ts";
import type { ApiClient } from "../../proto/gen/gpumesh/v1/Api.ts";
import { ApiError } from "./api-error.ts";

/**
 * The calls that go to a mesh of any version: `status`, `node list` and `mesh upgrade` need them. The audit trail is
 * read without a leader, which alone tells the version.
 */
export const FOR_ANY_VERSION: ReadonlySet<keyof ApiClient> = new Set([
  "getMesh",
  "listNodes",
  "listPools",
  "listVoters",
  "listAudit",
] as const);

/**
 * Rejects with an ApiError for a mesh before 0.9.0, also if only its leader is upgraded. Such a mesh would drop the fields that it
 * does not know, and carry out the rest.
 */
export async function checkLeaderVersion(
  mesh: { readonly version: string; readonly format?: number | undefined },
  listPools: () => Promise<Parameters<typeof isTooOldToRoll>[1]>,
): Promise<void> {
  const { version } = mesh;
  if (/^0\.[1-8]\./.test(version))
    throw new ApiError(
      "UNIMPLEMENTED",
      `the mesh runs gpumesh ${version}, and this client needs 0.9.0 or later. For the steps to upgrade the mesh: gpumesh mesh upgrade gpumesh-VERSION-linux-x64.tar.gz`,
    );
  if (version.startsWith("0.9.") && isTooOldToRoll(mesh, await listPools()))
    throw new ApiError(
      "UNIMPLEMENTED",
      `the upgrade of the mesh to ${version} is not finished, which this client needs. Until then, use the client of ${version}. If gpumesh node list shows no older node, restart one daemon`,
    );
}
