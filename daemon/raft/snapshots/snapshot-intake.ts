import type * as grpc from "@grpc/grpc-js";
import type { SnapshotPart__Output } from "../../../proto/gen/gpumesh/v1/SnapshotPart.ts";
import type { SnapshotReceipt } from "../../../proto/gen/gpumesh/v1/SnapshotReceipt.ts";
import type { IncomingStream } from "../transport/incoming-stream.ts";
import type { StateRecord } from "../log/raft-log.ts";
import { RefusedStream } from "../transport/refused-stream.ts";
import { readable } from "../transport/tolerant-definition.ts";
import type { SnapshotTransfer } from "../transport/transport.ts";

/** Far more than a sender puts in one chunk. */
const CHUNK_RECORDS_MAX = 4096;
const RECORD_KEY_LENGTH_MAX = 1024;

export type SnapshotCall = grpc.ServerDuplexStream<SnapshotPart__Output, SnapshotReceipt>;

/** Reads one snapshot from its stream. Resolves when `receive` has stored all of it. */
export async function takeSnapshot(
  call: SnapshotCall,
  stream: IncomingStream,
  receive: (transfer: SnapshotTransfer) => Promise<void>,
): Promise<void> {
  // The default iterator destroys the call at the sender's end, before the status is sent (Node 24.24, lib/internal/streams/readable.js).
  const parts: AsyncIterator<SnapshotPart__Output> = call.iterator({ destroyOnReturn: false });
  const first = await parts.next();
  const header = first.done === true ? null : readable(first.value).header;
  if (!header?.message) throw new RefusedStream("malformed", "a snapshot begins without its header");
  await stream.greet(header.hello);
  const message = stream.message(header.message, "MsgSnap");
  const totals = { count: header.recordCount, sum: header.recordSum };
  await receive({ message, totals, chunks: chunksOf(call, stream, parts) });
}

async function* chunksOf(
  call: SnapshotCall,
  stream: IncomingStream,
  parts: AsyncIterator<SnapshotPart__Output>,
): AsyncGenerator<readonly StateRecord[]> {
  for (let next = await parts.next(); next.done !== true; next = await parts.next()) {
    const { chunk } = readable(next.value);
    if (!chunk) throw new RefusedStream("malformed", "a snapshot message contains no chunk");
    // The sender may have been removed, or a newer process may have replaced it.
    stream.hear(0);
    const { records } = chunk;
    if (records.length > CHUNK_RECORDS_MAX) {
      throw new RefusedStream("oversized", `a chunk has ${records.length} records`);
    }
    if (records.some(({ key }) => key === "" || key.length > RECORD_KEY_LENGTH_MAX)) {
      throw new RefusedStream("malformed", "a record's key is empty or too long");
    }
    yield records;
    // The reader asks for the next chunk after storing this one, so this acknowledges the stored chunk.
    call.write({});
  }
}
