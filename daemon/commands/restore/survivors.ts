import * as grpc from "@grpc/grpc-js";
import { loadApi } from "../../../proto/load.ts";
import type { Member } from "../../mesh/members/directory.ts";
import { channelErrorOf, openChannel, unusedCredentials } from "../../mesh/tls/channels.ts";
import type { Credentials } from "../../security/credentials-store.ts";
import { whoAnswers } from "../../mesh/members/who-answers.ts";

const CALL_TIMEOUT_MS = 10_000;
/** Any node that answers knows whether there is a leader, so a large mesh needs only a sample. */
const ADDRESSES_MAX = 64;

/** The daemon at an address from the backup. */
type Survivor =
  | { readonly kind: "member"; readonly address: string; readonly name: string; readonly hasLeader: boolean }
  /** `foreign` has another authority. `refusing` has retired the backup's key, or knows that the node was removed. */
  | { readonly kind: "foreign" | "refusing"; readonly address: string };

/** Calls the members of the backup, voters first. */
export async function findSurvivors(
  members: readonly Member[],
  identity: Credentials,
): Promise<readonly Survivor[]> {
  const asked = members
    .filter(({ address }) => address !== "")
    .toSorted((a, b) => Number(b.raftRole === "voter") - Number(a.raftRole === "voter"))
    .slice(0, ADDRESSES_MAX);
  const found = await Promise.all(asked.map(({ address }) => probe(address, identity)));
  return found.filter((one) => one !== null);
}

/**
 * Why a restore would split or miss the mesh; null if nothing speaks against it.
 *
 * @param replaced the nodes that the restore replaces or excludes
 */
export function whyNotRestore(survivors: readonly Survivor[], replaced: readonly string[]): string | null {
  const members = survivors.filter((one) => one.kind === "member");
  const led = members.find(({ hasLeader }) => hasLeader);
  if (led !== undefined)
    return `the mesh is running: ${led.name} (${led.address}) reports a leader. To restore the backup, first stop the daemons of all voters`;
  const voter = members.find(({ name }) => replaced.includes(name));
  if (voter !== undefined)
    return `${voter.name} (${voter.address}) is still running, and may have a newer state than the backup. Stop its daemon, and first try this on that node: gpumesh mesh recover`;
  // Beside members, a foreign daemon has only inherited an address.
  const stranger = survivors.find(({ kind }) => kind === "refusing" || members.length === 0);
  if (stranger === undefined) return null;
  return (
    `the daemon at ${stranger.address} refuses a certificate from this backup: since the backup, the CA key was rotated (gpumesh mesh rotate-ca) or this voter was removed. ` +
    "Restore a newer backup; or stop all daemons, restore this backup, and join every node again"
  );
}

async function probe(address: string, identity: Credentials): Promise<Survivor | null> {
  const channel = openChannel({ address, peerName: null, identity });
  const client = [address, unusedCredentials, { channelOverride: channel }] as const;
  const limit = (): grpc.CallOptions => ({ deadline: Date.now() + CALL_TIMEOUT_MS });
  try {
    const name = await whoAnswers(address, channel, CALL_TIMEOUT_MS);
    const hasLeader = await new Promise<boolean>((resolve) => {
      new (loadApi().Api)(...client).listVoters({}, limit(), (error) => resolve(error === null));
    });
    return { kind: "member", address, name, hasLeader };
  } catch (error) {
    if ((error as grpc.ServiceError).code === grpc.status.PERMISSION_DENIED)
      return { kind: "refusing", address };
    const { code } = channelErrorOf(error, address);
    return code === "other-mesh" || code === "turned-away" ? { kind: "foreign", address } : null;
  } finally {
    channel.close();
  }
}
