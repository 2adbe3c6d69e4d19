import { status, type ServerWritableStream } from "@grpc/grpc-js";
import { jobId } from "../../../model/ids.ts";
import type { Content } from "../../../proto/gen/gpumesh/v1/Content.ts";
import type { FilePiece } from "../../../proto/gen/gpumesh/v1/FilePiece.ts";
import type { ReadJobUploadRequest__Output } from "../../../proto/gen/gpumesh/v1/ReadJobUploadRequest.ts";
import { located } from "../../../state/artifacts/holders.ts";
import { CatalogueLookup } from "../../../state/artifacts/lookup.ts";
import { CallError, callErrorOf } from "../../mesh/call-error.ts";
import { abortedBy, writeAll } from "../../mesh/server-streams.ts";
import { freshStore, type ApiContext } from "../api-context.ts";
import { askLeader } from "../middleware/ask-leader.ts";
import type { JobReader } from "./job-reader.ts";
import type { Neighbours } from "./locate-files.ts";
import { refuseRemoved } from "./read-log.ts";
import { relayFirst, sourceAt } from "./relay-first.ts";

/** Streams a job's code, or a folder of its `data`, as a tar file from one of its holders. */
export async function readJobUpload(
  neighbours: Neighbours,
  reader: JobReader,
  call: ServerWritableStream<ReadJobUploadRequest__Output, FilePiece>,
): Promise<void> {
  const { job, writtenOnly } = reader;
  const { request } = call;
  refuseRemoved(job);
  if (writtenOnly)
    throw new CallError(
      status.PERMISSION_DENIED,
      `job ${request.jobId} belongs to ${job.submittedBy}, so its uploads need the role operator; for its job file alone: gpumesh job show ${request.jobId} -o yaml`,
    );
  const upload = await askLeader(neighbours, neighbours.leaderName(), "peer.locateUpload", request);
  const signal = abortedBy(call);
  async function* read(offset: number): AsyncGenerator<FilePiece, void> {
    const sources = upload.nodes.map((node) =>
      sourceAt<FilePiece>(neighbours.peers, node, (peer) => peer.readHeldUpload({ upload, offset })),
    );
    try {
      if (upload.id !== "") yield* relayFirst(sources, signal);
    } catch (error) {
      const { code, details } = callErrorOf(error);
      // After UNAVAILABLE the client asks again, and another holder goes on.
      throw new CallError(
        code === status.UNAVAILABLE ? code : status.DATA_LOSS,
        `the upload of job ${request.jobId} cannot be read on ${upload.nodes.join(" or ")}: ${details}`,
      );
    }
  }
  await writeAll(reader.readUpload(request.offset, read), call);
}

/** On the leader: the upload with its present holders. It has no id if the job has no code. */
export async function locateUpload(
  context: ApiContext,
  { jobId: id, data: name }: ReadJobUploadRequest__Output,
): Promise<Content> {
  const view = (await freshStore(context)).view();
  const { code, data = [] } = (view.job(jobId(id)) ?? view.array(jobId(id)))?.spec ?? {};
  const content = name === "" ? code : data.find((one) => one.upload && one.name === name)?.content;
  if (content === undefined && name === "") return {};
  if (content === undefined) throw new CallError(status.NOT_FOUND, `job ${id} has uploaded no data ${name}`);
  if (!new CatalogueLookup(view, context.now()).needs(content.id))
    throw new CallError(
      status.FAILED_PRECONDITION,
      `the ${name === "" ? "code" : `data ${name}`} of job ${id} has expired; for its job file alone: gpumesh job show ${id} -o yaml`,
    );
  const { nodes, ...rest } = located(view, content);
  return { ...rest, nodes: [...nodes] };
}
