import type { Pool__Output } from "../../proto/gen/gpumesh/v1/Pool.ts";
import { loadApi } from "../../proto/load.ts";
import { errorMessage } from "../../runtime/errors.ts";
import { unusedCredentials } from "../mesh/tls/channels.ts";
import { askMesh } from "../setup/ask-mesh.ts";
import { SetupError, type DataFolder } from "../setup/data-folder.ts";
import { channelToDaemon, readOwnDaemon } from "../setup/own-daemon.ts";

/** Throws if this node is the last voter, and pools have machines. A broken node can be uninstalled, with a warning. */
export async function refuseWhileRenting(folder: DataFolder, warn: (text: string) => void): Promise<void> {
  if (!isLastVoter(folder)) return;
  let pools: readonly Pool__Output[];
  try {
    pools = await listPools(folder);
  } catch (error) {
    return warn(
      `Warning: if this mesh still rents machines, delete them in the cloud's console. Its daemon could not be asked: ${errorMessage(error)}`,
    );
  }
  const rented = pools
    .filter(({ machines }) => machines.length > 0)
    .map(({ name, machines }) => `${machines.length} in pool ${name}`);
  if (rented.length === 0) return;
  throw new SetupError(
    `this is the last voter, and the mesh still rents machines (${rented.join(", ")}), so nothing was changed. ` +
      "Delete them first: gpumesh pool delete --all. To uninstall anyway and leave them running, add --force",
  );
}

function isLastVoter(folder: DataFolder): boolean {
  const members = folder.readDirectory()?.members() ?? [];
  const [voter, ...others] = members.filter(({ raftRole }) => raftRole === "voter");
  return voter !== undefined && others.length === 0 && voter.name === folder.readConfig()?.name;
}

async function listPools(folder: DataFolder): Promise<readonly Pool__Output[]> {
  const { address, channel } = channelToDaemon(await readOwnDaemon(folder));
  const api = new (loadApi().Api)(address, unusedCredentials, { channelOverride: channel });
  const reply = await askMesh(address, api, "listPools", {});
  return reply.pools;
}
