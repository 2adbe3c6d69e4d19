import { realpath } from "node:fs/promises";
import type { Content__Output } from "../../../proto/gen/gpumesh/v1/Content.ts";
import type { FindFolderReply__Output } from "../../../proto/gen/gpumesh/v1/FindFolderReply.ts";
import type { TreeFile } from "../../../transfer/listed-file.ts";
import { ApiError } from "../api-error.ts";
import { BrokenCall } from "../broken-call.ts";
import type { Connection } from "../connection.ts";
import { Retrying } from "../retrying.ts";
import type { Storage__Output } from "../../../proto/gen/gpumesh/v1/Storage.ts";
import { putChunks } from "./put-chunks.ts";

export interface PutProgress {
  /** Bytes of the content that the mesh has now, whether or not they were sent. */
  readonly bytes: number;
  readonly sentBytes: number;
  /** For a tree: the bytes that were really sent, after compression and with the manifest. */
  readonly wireBytes?: number;
  /** For a tree that one node has whole: the bytes that it has passed on to the second. */
  readonly replicatedBytes?: number;
}

export interface PutTreeOptions {
  /** Only jobs of this user may use it, as their environment. */
  readonly isPrivate?: boolean;
  /** It is for `SubmitOptions.code`, and text is sent compressed. */
  readonly isCode?: boolean;
  /** A folder in which uploads remember digests, so that they do not read unchanged files again. */
  readonly cacheFolder?: string | undefined;
  readonly onProgress?: (progress: PutProgress) => void;
  /** Is called before a node gets the first block, with the free space of its disk. */
  readonly onTarget?: ((target: { readonly node: string; readonly freeBytes: number }) => void) | undefined;
}

export interface UploadedTree extends Content__Output {
  readonly tree: true;
}

export interface ContentCalls {
  /**
   * Stores files of a folder on two nodes, for `setDataSet` or a job: up to three million, of any size. Only blocks that the mesh lacks
   * are sent, also after an interruption.
   */
  putTree(folder: string, files: readonly TreeFile[], options?: PutTreeOptions): Promise<UploadedTree>;
  /**
   * Stores a content on two nodes of the mesh, for `SubmitOptions.code`. Only what the mesh lacks is sent.
   *
   * @param open gives the content from its beginning; called again after a broken connection
   */
  putContent(
    open: () => AsyncIterable<Uint8Array>,
    onProgress?: (progress: PutProgress) => void,
  ): Promise<Content__Output>;
  /** The same as a tree, for `SubmitOptions.items`. */
  putItems(
    open: () => AsyncIterable<Uint8Array>,
    onProgress?: (progress: PutProgress) => void,
  ): Promise<UploadedTree>;
  /**
   * The space that artifacts take, and those that lack a copy.
   *
   * @param options.measure also asks the nodes, or only `node`, what fills their disks
   */
  storage(options?: { readonly measure?: boolean; readonly node?: string }): Promise<Storage__Output>;
  /** Like `nodesWithout`, but lists the nodes that did not answer apart. */
  findFolder(
    folder: string,
    nodes: readonly string[],
    options?: { readonly runAs?: string },
  ): Promise<FindFolderReply__Output>;
  /** The first of these nodes, up to 64, that do not have the folder or do not let jobs enter it. */
  nodesWithout(
    folder: string,
    nodes: readonly string[],
    options?: { readonly runAs?: string },
  ): Promise<readonly string[]>;
}

export function contentCalls(connection: Connection): ContentCalls {
  /** Repeats an upload until it gets no further. After progress it stays with the daemon, which has the bytes so far. */
  const upload = async <T>(
    send: (onProgress: (progress: PutProgress) => void) => Promise<T>,
    onProgress?: (progress: PutProgress) => void,
  ): Promise<T> => {
    await connection.checkVersion();
    const retrying = new Retrying(connection, connection.signalWith(undefined));
    const full = new Set<string>();
    for (let furthest = 0; ;) {
      const { address } = connection;
      let bytes = 0;
      try {
        return await send((progress) => {
          ({ bytes } = progress);
          onProgress?.(progress);
        });
      } catch (error) {
        if (error instanceof ApiError && error.code === "RESOURCE_EXHAUSTED") {
          connection.moveOnFrom(address);
          if (full.has(address)) throw error;
          full.add(address);
          continue;
        }
        if (!(error instanceof BrokenCall)) throw error;
        if (bytes > furthest) retrying.succeeded();
        else await retrying.after(address, error);
        furthest = Math.max(furthest, bytes);
      }
    }
  };
  return {
    async putTree(folder, files, { onProgress, ...options } = {}) {
      connection.pin();
      const { putTree } = await import("./transfer-calls.ts");
      const tree = await upload(
        (report) => putTree(connection, { folder, files, ...options }, report),
        onProgress,
      );
      return { ...tree, folder: await realpath(folder) };
    },
    async putItems(open, onProgress) {
      connection.pin();
      const { putItems } = await import("./transfer-calls.ts");
      return upload((report) => putItems(connection, open(), report), onProgress);
    },
    putContent: (open, onProgress) =>
      upload((report) => putChunks(connection, open(), connection.signalWith(undefined), report), onProgress),
    storage: (options = {}) => connection.unary("getStorage", options),
    findFolder: (path, nodes, options) =>
      connection.unary("findFolder", { path, nodes: [...nodes], ...options, listsSilent: true }),
    async nodesWithout(path, nodes, options) {
      return (await connection.unary("findFolder", { path, nodes: [...nodes], ...options })).lacking;
    },
  };
}
