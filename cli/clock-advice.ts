import { clockAdvice, clockOf } from "../proto/daemon-clock.ts";
import { parseAddress } from "../model/text/address.ts";
import { MeshUnreachable, readContext } from "./client/client.ts";

/**
 * If a call failed because of the times in a certificate, compares this machine's clock with that of the daemon. Null if
 * the clocks are not the cause.
 */
export async function adviceOnClocks(error: unknown, folder: string): Promise<string | null> {
  const suspect =
    error instanceof MeshUnreachable ? error.tried.find((tried) => tried.error.includes("clock")) : undefined;
  const address = parseAddress(suspect?.address ?? "");
  if (suspect === undefined || address === null) return null;
  const { ca } = await readContext(folder);
  const theirs = await clockOf(address, ca);
  return theirs === null ? null : clockAdvice(new Date(), theirs, suspect.address);
}
