import type { ClientUnaryCall, requestCallback } from "@grpc/grpc-js";
import type { PeerClient } from "../../proto/gen/gpumesh/v1/Peer.ts";
import type { PlaceArtifactReply__Output } from "../../proto/gen/gpumesh/v1/PlaceArtifactReply.ts";
import { errorMessage } from "../../runtime/errors.ts";
import type { Logger } from "../../runtime/logger.ts";
import { supports } from "../../scheduler/model/format.ts";
import { callPeer } from "../mesh/call-peer.ts";
import { LeaderClient, type MeshAccess } from "../mesh/leader-client.ts";
import type { Directory } from "../mesh/members/directory.ts";
import { preferred } from "../mesh/members/preferred.ts";

const ASK_MS_MAX = 3_000;
const NODES_TRIED_MAX = 8;

/** Has a second node fetch an upload, if one can. Returns its holders. The leader adds a missing copy later. */
export async function makeSecondCopy(
  {
    self,
    directory,
    peers,
    leaderName,
    log,
  }: MeshAccess & { readonly directory: Directory; readonly log: Logger },
  id: string,
  fetch: (peer: PeerClient, done: requestCallback<unknown>) => ClientUnaryCall,
): Promise<string[]> {
  const others = directory
    .members()
    .flatMap(({ name, address }) => (name === self || address === "" ? [] : name));
  if (others.length === 0) return [self];
  const { nodes } = await new LeaderClient(peers, leaderName)
    .call<Pick<PlaceArtifactReply__Output, "nodes">>(ASK_MS_MAX, ({ peer }, options, done) =>
      peer.placeArtifact({ id }, options, done),
    )
    // There is no leader, or an older one.
    .catch(() => ({ nodes: preferred(others, id).slice(0, NODES_TRIED_MAX) }));
  for (const node of nodes)
    try {
      // Without a deadline: the other node gives up when nothing moves.
      await callPeer(peers, node, new AbortController().signal, ({ peer }, done) => fetch(peer, done));
      return [self, node];
    } catch (error) {
      log(`upload ${id} was not copied: ${errorMessage(error)}`, "warn");
    }
  return [self];
}

/** Whether an upload may use BLAKE3. Without a leader's answer it takes SHA-256, which every node understands. */
export function takesBlake3({ peers, leaderName }: MeshAccess): Promise<boolean> {
  return new LeaderClient(peers, leaderName)
    .call<PlaceArtifactReply__Output>(ASK_MS_MAX, ({ peer }, options, done) =>
      peer.placeArtifact({ id: "upload" }, options, done),
    )
    .then(
      (mesh) => supports(mesh, "blake3"),
      () => false,
    );
}
