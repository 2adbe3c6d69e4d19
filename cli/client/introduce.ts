import { loadMesh } from "../../proto/load.ts";
import { callErrorOf, BrokenCall } from "./broken-call.ts";
import type { ClientContext } from "./context.ts";
import { openDaemonChannel } from "./daemon-channel.ts";

/** Busy machines take seconds for a handshake. */
const TIMEOUT_MS = 15_000;

/**
 * Tells the daemon at `address` where to look for the others. Returns null, or else in one line why the daemon did not
 * take it.
 */
export async function introduce(
  address: string,
  others: readonly string[],
  context: ClientContext,
): Promise<string | null> {
  const line = openDaemonChannel(address, context);
  const peerDiscovery = line.of(loadMesh().Acquaintance);
  const deadline = Date.now() + TIMEOUT_MS;
  const error = await new Promise<unknown>((resolve) => {
    peerDiscovery.meet({ address: "", others: [...others] }, { deadline }, (failure) => resolve(failure));
  });
  line.close();
  const failure = callErrorOf(error, "unary");
  if (failure instanceof BrokenCall) return failure.fault.error;
  return failure instanceof Error ? failure.message : null;
}
