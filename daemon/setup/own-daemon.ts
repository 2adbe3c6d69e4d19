import type * as grpc from "@grpc/grpc-js";
import { openChannel } from "../mesh/tls/channels.ts";
import { readDaemonCredentials, type Credentials } from "../security/credentials-store.ts";
import { SetupError, type DaemonConfig, type DataFolder } from "./data-folder.ts";
import { localAddress } from "./listen-address.ts";

/** Who the daemon of a data folder is. */
export interface OwnDaemon {
  readonly config: DaemonConfig;
  readonly credentials: Credentials;
}

export async function readOwnDaemon(folder: DataFolder): Promise<OwnDaemon> {
  const config = folder.readConfig();
  const found = await readDaemonCredentials(folder.identity);
  if (config === null || found.kind === "absent")
    throw new SetupError(
      `${folder.path} is not the data folder of a daemon; give the right folder with --data`,
    );
  if (found.kind === "fault") throw new SetupError(found.message);
  return { config, credentials: found.credentials };
}

/** Opens a channel to the running daemon, with its own certificate. The caller closes it. */
export function channelToDaemon({ config, credentials }: OwnDaemon): {
  readonly address: string;
  readonly channel: grpc.Channel;
} {
  const [address, name] = [localAddress(config), config.name];
  return { address, channel: openChannel({ address, peerName: name, identity: credentials }) };
}
