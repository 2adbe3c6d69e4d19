import { loadMesh } from "../../proto/load.ts";
import { whyCloneIsRefused } from "../../model/node/clone.ts";
import { readBootId } from "../executor/boot-clock.ts";
import { whoAnswers } from "../mesh/members/who-answers.ts";
import { openChannel, unusedCredentials } from "../mesh/tls/channels.ts";
import type { Credentials } from "../security/credentials-store.ts";
import type { DaemonConfig, DataFolder } from "../setup/data-folder.ts";
import { NodeRefused } from "./refusal.ts";

const CALL_TIMEOUT_MS = 3_000;

/**
 * Throws NodeRefused if this node already answers at the address that the mesh has for it. Call it before the daemon
 * listens or speaks: the clone of a single voter would lead a mesh of its own, and no leader could refuse it.
 */
export async function refuseClone(
  folder: DataFolder,
  { name, advertise }: DaemonConfig,
  identity: Credentials,
): Promise<void> {
  const address = folder.readDirectory()?.byName(name)?.address ?? "";
  const isSameMachine = address === advertise && (folder.readWelcomedBoot() ?? readBootId()) === readBootId();
  if (address === "" || isSameMachine) return;
  const channel = openChannel({ address, peerName: name, identity });
  const there = await whoAnswers(address, channel, CALL_TIMEOUT_MS).catch(() => null);
  // So that doctor can say why this machine is missing.
  if (there === name)
    await new Promise((done) => {
      const original = new (loadMesh().Peer)(address, unusedCredentials, { channelOverride: channel });
      original.dial({ cloneAddress: advertise }, { deadline: Date.now() + CALL_TIMEOUT_MS }, done);
    });
  channel.close();
  if (there === name) throw new NodeRefused(whyCloneIsRefused(name, address));
}
