import type { PeerHandlers } from "../../../proto/gen/gpumesh/v1/Peer.ts";
import type { ApiContext } from "../../api/api-context.ts";
import { locateUpload } from "../../api/jobs/job-uploads.ts";
import { packTree } from "../../artifacts/trees/pack-tree.ts";
import { unary } from "../../mesh/peer-handlers.ts";
import { abortedBy } from "../../mesh/server-streams.ts";
import type { NodeStorage } from "./open-storage.ts";
import { stream } from "./result-calls.ts";

/** Below the limit of a message. */
const PIECE_BYTES_MAX = 1_048_576;

/** The calls between daemons that give a job's upload back. */
export function uploadCalls({
  context,
  blobStore,
  transfers,
}: Pick<NodeStorage, "blobStore" | "transfers"> & { readonly context: ApiContext }) {
  return {
    LocateUpload: unary(({ request }) => locateUpload(context, request)),
    ReadHeldUpload: (call) =>
      stream(call, async function* () {
        const { id = "", tree = false, nodes = [] } = call.request.upload ?? {};
        const archive = tree
          ? packTree(transfers, id)
          : await blobStore.bring(id, { holders: nodes, gang: [] }, abortedBy(call));
        let skipBytes = call.request.offset;
        for await (const piece of archive) {
          for (let at = skipBytes; at < piece.length; at += PIECE_BYTES_MAX)
            yield { data: piece.subarray(at, at + PIECE_BYTES_MAX) };
          skipBytes = Math.max(0, skipBytes - piece.length);
        }
      }),
  } satisfies Partial<PeerHandlers>;
}
