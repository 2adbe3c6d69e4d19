import type * as grpc from "@grpc/grpc-js";
import { loadMesh } from "../../../proto/load.ts";
import { peerIdentity, unusedCredentials } from "../tls/channels.ts";

/** The name of the daemon at the other end of the channel. Rejects with the call's error. */
export function whoAnswers(address: string, channel: grpc.Channel, timeoutMs: number): Promise<string> {
  const client = new (loadMesh().Acquaintance)(address, unusedCredentials, { channelOverride: channel });
  return new Promise((resolve, reject) => {
    // An introduction without addresses changes nothing.
    const call = client.meet({}, { deadline: Date.now() + timeoutMs }, (error) => {
      const context = call.getAuthContext();
      if (error !== null) reject(error);
      else resolve((context && peerIdentity({ getAuthContext: () => context }))?.name ?? "");
    });
  });
}
