import type { PutTreeOutput__Output } from "../../../proto/gen/gpumesh/v1/PutTreeOutput.ts";
import { downloadFiles } from "../../../transfer/download-files.ts";
import { Interrupted, resuming, toFault } from "../../../transfer/faults.ts";
import { isUnsettled } from "../../../transfer/file-version.ts";
import type { TreeFile } from "../../../transfer/listed-file.ts";
import { describeTooMany, storedPath, TREE_FILES_MAX } from "../../../transfer/manifest.ts";
import { TransferStream, type Grant } from "../../../transfer/stream.ts";
import { uploadPieces, uploadTree, type UploadOptions } from "../../../transfer/upload-tree.ts";
import { WHOLE_LOG_BYTES_MAX } from "../../../model/job/log-gap.ts";
import { isLogFile } from "../../../model/job/log-name.ts";
import { ApiError } from "../api-error.ts";
import { BrokenCall } from "../broken-call.ts";
import type { Connection } from "../connection.ts";
import type { PutProgress, PutTreeOptions, UploadedTree } from "./content-calls.ts";
import type { DownloadOptions, JobDownload } from "./file-calls.ts";

/* The calls that move bytes on a stream to a transfer process. They are loaded only when they are used. */

/** One try, with the current daemon. Throws `BrokenCall` if another may succeed. */
export async function putTree(
  connection: Connection,
  {
    folder,
    files,
    isPrivate = false,
    isCode = false,
    cacheFolder,
    onTarget,
  }: PutTreeOptions & { readonly folder: string; readonly files: readonly TreeFile[] },
  onProgress: (progress: PutProgress) => void,
): Promise<UploadedTree> {
  const fileCount = files.reduce((count, { type }) => count + Number(type !== "directory"), 0);
  if (fileCount > TREE_FILES_MAX) throw new ApiError("INVALID_ARGUMENT", describeTooMany(folder, "files"));
  return sendTree(connection, { isPrivate, isCode, onTarget }, onProgress, (stream, options) =>
    uploadTree(stream, folder, files, { ...options, cacheFolder }),
  );
}

/** The same for the items of a map, which wait for their job as code does. */
export function putItems(
  connection: Connection,
  pieces: AsyncIterable<Uint8Array>,
  onProgress: (progress: PutProgress) => void,
): Promise<UploadedTree> {
  return sendTree(connection, { isCode: true }, onProgress, (stream, options) =>
    uploadPieces(stream, pieces, options),
  );
}

async function sendTree(
  connection: Connection,
  { isPrivate = false, isCode = false, onTarget }: PutTreeOptions,
  onProgress: (progress: PutProgress) => void,
  upload: (stream: TransferStream, options: UploadOptions) => Promise<void>,
): Promise<UploadedTree> {
  const { address, credentials } = connection;
  const signal = connection.signalWith(undefined);
  const progress = { bytes: 0, sentBytes: 0, wireBytes: 0 };
  const onStored = (fileBytes: number, wireBytes: number): void => {
    progress.bytes += fileBytes;
    progress.sentBytes += wireBytes > 0 ? fileBytes : 0;
    progress.wireBytes += wireBytes;
    onProgress({ ...progress });
  };
  for await (const { grant, stored, freeBytes, replicatedBytes } of connection.stream<PutTreeOutput__Output>(
    (api) => api.putTree({ isPrivate, isCode }),
    signal,
  )) {
    if (stored) return { ...stored, tree: true };
    if (replicatedBytes !== undefined) onProgress({ ...progress, replicatedBytes });
    if (!grant) continue;
    if (freeBytes !== undefined) onTarget?.({ node: grant.node, freeBytes });
    // This client may know the daemon under another address than the mesh does.
    const stream = new TransferStream({ ...grant, address }, { credentials, signal });
    try {
      await upload(stream, { hash: "blake3", compresses: isCode, onStored });
    } catch (error) {
      signal.throwIfAborted();
      const { name, message } = toFault(error);
      if (name === "UnreadableFile") throw error;
      if (error instanceof Interrupted) throw new BrokenCall("UNAVAILABLE", message);
      throw new ApiError(
        name === "DiskFull" ? "RESOURCE_EXHAUSTED" : "INTERNAL",
        `node ${grant.node}: ${message}`,
      );
    } finally {
      stream.close();
    }
  }
  throw new BrokenCall("UNAVAILABLE", "the daemon ended the stream");
}

/** See `FileCalls.downloadJobFiles`. */
export async function downloadJobFiles<D extends JobDownload>(
  connection: Connection,
  jobId: number,
  downloads: readonly D[],
  { attempt = 0, signal: given, onBytes, onComplete }: DownloadOptions<D>,
): Promise<readonly D[]> {
  if (connection.isForwarded) return downloads;
  const { node = "", checkpoint = "" } = downloads[0]?.file ?? {};
  const signal = connection.signalWith(given);
  // A transfer would give the gap of a log as zeros.
  const mayHaveGap = ({ file }: D): boolean =>
    checkpoint === "" && isLogFile(file.path) && file.size > WHOLE_LOG_BYTES_MAX;
  const isRelayed = (one: D): boolean => mayHaveGap(one) || isUnsettled(one.file.version);
  if (downloads.every(isRelayed)) return downloads;
  const left = new Set(
    downloads
      .filter((one) => !isRelayed(one))
      .map((one) => ({
        one,
        path: storedPath(one.file.path),
        size: one.file.size,
        version: one.file.version,
        to: one.to,
      })),
  );
  try {
    await resuming(async (moved) => {
      const request = { jobId, attempt, node, checkpoint };
      for await (const grant of connection.stream<Grant>((api) => api.grantJobFiles(request), signal)) {
        const stream = new TransferStream(grant, { credentials: connection.credentials, signal });
        await downloadFiles(stream, left, {
          onBytes: (bytes) => (moved(), onBytes?.(bytes)),
          onComplete: (download) => (left.delete(download), onComplete?.(download.one)),
          onRefused: () => undefined,
        }).finally(() => stream.close());
      }
    });
  } catch (error) {
    signal.throwIfAborted();
    if (!(error instanceof Interrupted || error instanceof BrokenCall || error instanceof ApiError))
      throw error;
  }
  return [...Array.from(left, ({ one }) => one), ...downloads.filter(isRelayed)];
}
