import type { RequestOf } from "../../proto/unary.ts";
import { errorMessage } from "../../runtime/errors.ts";
import type { Logger } from "../../runtime/logger.ts";
import { callPeer, type MemberCalls } from "../mesh/call-peer.ts";
import { LeaderClient, type MeshAccess } from "../mesh/leader-client.ts";
import type { Directory } from "../mesh/members/directory.ts";
import { preferred } from "../mesh/members/preferred.ts";
import type { Peers } from "../mesh/peers.ts";

const ASK_MS_MAX = 3_000;
const NODES_TRIED_MAX = 8;

/** The access of a node's stores to those of other nodes. */
export interface StorageMesh extends MeshAccess {
  readonly directory: Directory;
  readonly peers: Peers;
  readonly log: Logger;
}

/**
 * Has a second node fetch an upload, if one can. Returns its holders. The leader adds a missing copy later.
 *
 * @param partners are asked before the leader's choice
 */
export async function makeSecondCopy<Name extends keyof MemberCalls>(
  { self, directory, peers, leaderName, log }: StorageMesh,
  id: string,
  name: Name,
  request: RequestOf<MemberCalls[Name]>,
  partners: readonly string[] = [],
): Promise<string[]> {
  const others = directory
    .members()
    .flatMap((one) => (one.name === self || one.address === "" ? [] : one.name));
  if (others.length === 0) return [self];
  const { nodes } = await new LeaderClient(peers, leaderName)
    .call(ASK_MS_MAX, "peer.placeArtifact", { id })
    // There is no leader.
    .catch(() => ({ nodes: preferred(others, id).slice(0, NODES_TRIED_MAX) }));
  for (const node of new Set([...partners.filter((partner) => partner !== self), ...nodes]))
    try {
      // Without a deadline: the other node gives up when nothing moves.
      await callPeer(peers, node, new AbortController().signal, name, request);
      return [self, node];
    } catch (error) {
      log(`upload ${id} was not copied: ${errorMessage(error)}`, "warn");
    }
  return [self];
}
