import { status, type handleUnaryCall, type ServerUnaryCall } from "@grpc/grpc-js";
import type { PeerHandlers } from "../../../proto/gen/gpumesh/v1/Peer.ts";
import { errorMessage } from "../../../runtime/errors.ts";
import type { ApiContext } from "../../api/api-context.ts";
import { CallError } from "../../api/call-error.ts";
import { takeCheckpointReport } from "../../api/jobs/checkpoint-report.ts";
import { peerKey, peerIdentity } from "../../mesh/tls/channels.ts";
import { isDiskFull, type Transfers } from "../transfer/transfers.ts";
import type { CaptureRequest } from "./checkpoint-directory.ts";
import type { Checkpoints } from "./checkpoints.ts";

/** The calls between daemons about checkpoints and the trees that hold them. */
export function checkpointPeerCalls({
  checkpoints,
  transfers,
  context,
}: {
  readonly checkpoints: Checkpoints;
  readonly transfers: Transfers;
  readonly context: ApiContext;
}): Pick<
  PeerHandlers,
  | "GrantTransfer"
  | "KeepTree"
  | "ReleaseTree"
  | "ObserveDirectory"
  | "CaptureDirectory"
  | "GetSnapshotStatus"
  | "ReportCheckpoint"
> {
  return {
    GrantTransfer: forDaemons((call) => transfers.grantBlocks(call.request.tree, peerKey(call))),
    KeepTree: forDaemons(async ({ request: { id, from } }, signal) => {
      await transfers.fetch({ id, from }, { signal }).catch(async (error: unknown) => {
        // After any other failure the blocks stay for the next try.
        if (isDiskFull(error)) await checkpoints.release([id]).catch(() => undefined);
        throw error;
      });
      return {};
    }),
    ReleaseTree: forDaemons(({ request }) => checkpoints.release([request.id]).then(() => ({}))),
    ObserveDirectory: forDaemons(({ request }) =>
      checkpoints
        .directory(request.attempt)
        .observe()
        .catch((error: unknown) => ({ fault: errorMessage(error) })),
    ),
    CaptureDirectory: forDaemons(async ({ request: { attempt, generation, at, version } }, signal) => {
      const request = { generation, version, at: at as CaptureRequest["at"] };
      return (await checkpoints.directory(attempt).capture(request, { signal })) ?? {};
    }),
    GetSnapshotStatus: forDaemons(async ({ request }) => checkpoints.status(request.attempt)),
    ReportCheckpoint: forDaemons((call) =>
      takeCheckpointReport(context, call.request, peerIdentity(call)?.name ?? ""),
    ),
  };
}

/** The signal aborts when the caller has left. */
function forDaemons<Request, Reply>(
  handle: (call: ServerUnaryCall<Request, Reply>, signal: AbortSignal) => Promise<NoInfer<Reply>>,
): handleUnaryCall<Request, Reply> {
  return (call, callback) => {
    if (peerIdentity(call)?.role !== "daemon")
      return callback(
        new CallError(status.PERMISSION_DENIED, "only daemons of this mesh may make this call"),
      );
    const gone = new AbortController();
    call.on("cancelled", () => gone.abort());
    Promise.try(handle, call, gone.signal).then(
      (reply) => callback(null, reply),
      (error: unknown) =>
        callback(
          error instanceof CallError ? error : new CallError(status.FAILED_PRECONDITION, errorMessage(error)),
        ),
    );
  };
}
