import { randomUUID } from "node:crypto";
import { setTimeout as sleep } from "node:timers/promises";
import { status, type StatusObject } from "@grpc/grpc-js";
import type { SharedFolder } from "../../proto/gen/gpumesh/v1/SharedFolder.ts";
import { loadMesh } from "../../proto/load.ts";
import { openChannel, unusedCredentials, watchConnecting } from "../mesh/tls/channels.ts";
import type { DataFolder } from "../setup/data-folder.ts";
import { readOwnDaemon } from "../setup/own-daemon.ts";
import { attachOnGrant } from "../volumes/sftp/attach-on-grant.ts";
import { RESUME_MS_MAX, type SftpSession } from "../volumes/sftp/session.ts";

const RETRY_MS = 200;
const CONNECT_MS_MAX = 5_000;

/** Connects a session to another node's daemon, and again after each break. Returns why it has ended. */
export async function connectSession(
  session: SftpSession,
  folder: DataFolder,
  node: string,
  wanted: Omit<SharedFolder, "session" | "resume">,
): Promise<string> {
  const id = randomUUID();
  for (let giveUpAt = 0; ; await sleep(RETRY_MS)) {
    // Both may have changed since the last connection.
    const { credentials } = await readOwnDaemon(folder);
    const address = folder.readDirectory()?.byName(node)?.address ?? "";
    if (address === "") return `this mesh has no node ${node} with a known address`;
    const channel = openChannel({ address, peerName: node, identity: credentials });
    const call = new (loadMesh().Peer)(address, unusedCredentials, {
      channelOverride: channel,
    }).shareFolder();
    const resume = session.isResumable;
    if (resume) watchConnecting(channel, CONNECT_MS_MAX, () => call.cancel());
    call.on("error", () => undefined).write({ open: { ...wanted, session: id, resume } });
    attachOnGrant(session, call, { node, address }, credentials);
    const { code, details } = await new Promise<StatusObject>((resolve) => call.once("status", resolve));
    channel.close();
    if (code === status.OK || session.hasEnded) return `${node}: the sftp-server of this mount has ended`;
    if (code === status.FAILED_PRECONDITION) return `${node}: ${details}`;
    if (call.readableDidRead && session.isResumable) giveUpAt = performance.now() + RESUME_MS_MAX;
    if (performance.now() > giveUpAt) return `${node} does not answer: ${details}`;
  }
}
