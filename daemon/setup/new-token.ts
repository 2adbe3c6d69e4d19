import { randomUUID } from "node:crypto";
import { loadApi } from "../../proto/load.ts";
import { unusedCredentials } from "../mesh/tls/channels.ts";
import { askMesh } from "./ask-mesh.ts";
import type { DataFolder } from "./data-folder.ts";
import { channelToDaemon, readOwnDaemon } from "./own-daemon.ts";

/** Asks the mesh for a join token, through the daemon that runs on this folder. */
export async function newJoinToken(folder: DataFolder): Promise<string> {
  const { address, channel } = channelToDaemon(await readOwnDaemon(folder));
  const api = new (loadApi().Api)(address, unusedCredentials, { channelOverride: channel });
  const request = { requestId: randomUUID(), validMs: 0 };
  const reply = await askMesh(address, api, "createJoinToken", request);
  return reply.token;
}
