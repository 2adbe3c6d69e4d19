import { type ClientReadableStream, status } from "@grpc/grpc-js";
import type { HeldCheckpointRequest } from "../../../proto/gen/gpumesh/v1/HeldCheckpointRequest.ts";
import type { JobFiles } from "../../../proto/gen/gpumesh/v1/JobFiles.ts";
import type { ListJobFilesRequest__Output } from "../../../proto/gen/gpumesh/v1/ListJobFilesRequest.ts";
import type { PeerClient } from "../../../proto/gen/gpumesh/v1/Peer.ts";
import type { ReadJobFileRequest__Output } from "../../../proto/gen/gpumesh/v1/ReadJobFileRequest.ts";
import { CallError, callErrorOf } from "../../mesh/call-error.ts";
import { locateFiles, type Neighbours } from "./locate-files.ts";
import { relayFirst, sourceAt } from "./relay-first.ts";

/** As many as a checkpoint may have. */
const HOLDERS_MAX = 16;

/**
 * Lists the newest checkpoint of a job. The reply identifies each part by its root hash and its holders, so that its files can
 * still be read when the job's record has only newer ones.
 */
export async function* listCheckpoint(
  neighbours: Neighbours,
  { jobId, checkpointName, writtenOnly }: ListJobFilesRequest__Output & { readonly writtenOnly: boolean },
  signal: AbortSignal,
): AsyncGenerator<JobFiles, void> {
  const { checkpoints } = await locateFiles(neighbours, jobId);
  const newest = checkpoints.findLast(({ name }) => name === (checkpointName ?? name));
  const { parts = [], snapshot } = newest ?? {};
  if (parts.length === 0)
    throw refusal(`job ${jobId} has no replicated checkpoint; to see why: gpumesh job show ${jobId}`);

  // The first of several trees has no files.
  for (const part of snapshot && parts.length > 1 ? parts.slice(1) : parts) {
    const checkpointJson = JSON.stringify({ ...newest, parts: [part] });
    const request = { jobId, tree: part.id, checkpointJson, writtenOnly };
    const sources = part.nodes.map((node) =>
      sourceAt<JobFiles>(neighbours.peers, node, (peer) => peer.listHeldCheckpoint(request)),
    );
    try {
      for await (const page of relayFirst(sources, signal))
        yield { ...page, checkpoint: [part.id, ...part.nodes].join(" ") };
    } catch (error) {
      throw refusal(
        `the checkpoint of job ${jobId} cannot be read on ${part.nodes.join(" or ")}: ${callErrorOf(error).details}`,
      );
    }
  }
}

/** Passes on the answer of a holder of a checkpoint that `listCheckpoint` has listed. */
export async function* relayFromHolder<Reply>(
  neighbours: Neighbours,
  { jobId, checkpoint, path, offset, writtenOnly }: ReadJobFileRequest__Output,
  signal: AbortSignal,
  ask: (peer: PeerClient, request: HeldCheckpointRequest) => ClientReadableStream<NoInfer<Reply>>,
): AsyncGenerator<Reply, void> {
  const [tree = "", ...listedHolders] = checkpoint.split(" ", 1 + HOLDERS_MAX);
  const step = (await locateFiles(neighbours, jobId)).checkpoints
    .map((one) => ({ ...one, parts: one.parts.filter(({ id }) => id === tree) }))
    .findLast(({ parts }) => parts.length > 0);
  const holders = step?.parts[0]?.nodes ?? listedHolders;
  if (holders.length === 0) throw new CallError(status.NOT_FOUND, `job ${jobId} has no such checkpoint`);
  const request = {
    jobId,
    tree,
    checkpointJson: step === undefined ? "" : JSON.stringify(step),
    path,
    offset,
    writtenOnly,
  };
  const sources = holders.map((node) =>
    sourceAt<Reply>(neighbours.peers, node, (peer) => ask(peer, request)),
  );
  yield* relayFirst<Reply>(sources, signal);
}

function refusal(reason: string): CallError {
  return new CallError(status.FAILED_PRECONDITION, reason);
}
