import { status } from "@grpc/grpc-js";
import type { ResetGpusReply } from "../../../proto/gen/gpumesh/v1/ResetGpusReply.ts";
import type { ResetGpusRequest__Output } from "../../../proto/gen/gpumesh/v1/ResetGpusRequest.ts";
import { callUnary } from "../../../proto/unary.ts";
import { checkRequestId, freshStore, type ApiContext } from "../api-context.ts";
import { CallError } from "../../mesh/call-error.ts";
import { invalid, knownNodes } from "./drain-calls.ts";

const GPUS_MAX = 64;
const NODE_TIMEOUT_MS = 4_000;

/** Passes the request on to its node, which knows best whether the GPUs are in use. */
export async function resetGpus(
  context: ApiContext,
  request: ResetGpusRequest__Output,
): Promise<ResetGpusReply> {
  const { requestId, node, gpus, mig } = request;
  checkRequestId(requestId);
  if (gpus.length > GPUS_MAX) throw invalid(`gpus has ${gpus.length} names; give at most ${GPUS_MAX}`);
  if (!["", "on", "off"].includes(mig)) throw invalid("mig must be on, off or empty");
  knownNodes(await freshStore(context), [node]);
  const connection = context.peers.connection(node);
  if (connection === null) throw unanswered(node);
  return callUnary(connection.peer, "resetOwnGpus", request, { timeoutMs: NODE_TIMEOUT_MS }).catch(() =>
    Promise.reject(unanswered(node)),
  );
}

function unanswered(node: string): CallError {
  return new CallError(
    status.FAILED_PRECONDITION,
    `node ${node} does not answer: see gpumesh node show ${node}`,
  );
}
