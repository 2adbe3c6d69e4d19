import type { FilePiece__Output } from "../../../proto/gen/gpumesh/v1/FilePiece.ts";
import type { JobFiles__Output } from "../../../proto/gen/gpumesh/v1/JobFiles.ts";
import { BrokenCall } from "../broken-call.ts";
import type { Connection } from "../connection.ts";
import { Retrying } from "../retrying.ts";

/** A file that a job has written on one of its nodes. */
export interface JobFile {
  /** Empty for a file of a checkpoint. */
  readonly node: string;
  /** Begins with `code/`, `logs/`, `work/`, `home/` or `outputs/ID/`, except in a checkpoint. */
  readonly path: string;
  readonly size: number;
  /** Unix ms. */
  readonly changedAtMs: number;
  /** Where a symbolic link leads, as the job wrote it; empty for a file. */
  readonly link: string;
  /** The permission bits; 0 or absent if they are not known. */
  readonly mode?: number;
  /** Identifies the part of the checkpoint that has it, so that all files of a list are read from the same checkpoint. */
  readonly checkpoint?: string;
  /** Only of a file that may still change. It is `saving` while a save in the checkpoint directory is not over, and empty if any whole version will do. */
  readonly version?: string;
}

export interface JobFileList {
  /** The listed attempt. Give it to the calls that read the files, because the job may restart. Absent for a checkpoint. */
  readonly attempt?: number;
  readonly files: readonly JobFile[];
  /** The nodes whose files are not all known, with the reason. */
  readonly faults: readonly { readonly node: string; readonly reason: string }[];
  /** The nodes that rebooted during the attempt: their newest files may be truncated or missing. Absent for none. */
  readonly rebooted?: readonly string[];
  /** The files that were changed on their node after the attempt. Absent for none. */
  readonly edited?: readonly Pick<JobFile, "node" | "path">[];
  /** The job neither ran in place, nor had code or inputs. */
  readonly startedEmpty?: true;
  /** Only of a main component: the job's other components, whose files are listed and read by their own numbers. */
  readonly sidecars?: readonly { readonly id: number; readonly name: string }[];
  /** The working directory of a job that ran in place. Only its checkpoint directory is listed. */
  readonly inPlace?: { readonly path: string; readonly nodes: readonly string[] };
}

export interface JobDownload {
  readonly file: JobFile;
  /** A file of this machine, whose folder exists. If the file exists too, the download goes on at its end. */
  readonly to: string;
}

export interface DownloadOptions<D> {
  readonly attempt?: number;
  readonly signal?: AbortSignal;
  readonly onBytes?: (bytes: number) => void;
  readonly onComplete?: (download: D) => void;
}

export interface FileCalls {
  /**
   * The files that a running or ended job has written into its own folders on its nodes, in the newest attempt by
   * default. With `checkpoint`, the files of its newest replicated checkpoint.
   */
  jobFiles(
    id: number,
    options?: {
      readonly attempt?: number;
      readonly checkpoint?: boolean;
      readonly checkpointName?: string;
      /** First wait up to 20 s for the end of a save, so that the listed files belong to one. */
      readonly awaitSave?: boolean;
    },
  ): Promise<JobFileList>;
  /**
   * One whole version of one of these files from `offset`, or a log as far as it is, however often the connection breaks.
   * It waits for a save of the file to end, and fails with ABORTED if the job changes the file meanwhile.
   */
  readJobFile(
    id: number,
    file: Pick<JobFile, "node" | "path" | "checkpoint">,
    options?: {
      readonly attempt?: number;
      readonly offset?: number;
      /** Read a damaged or changing file as it is, instead of failing. */
      readonly unchecked?: boolean;
      /** Take no other version than this listed one, so that several files belong to one save. */
      readonly version?: string;
      /** Read a changing file as far as it is. */
      readonly tail?: boolean;
      /** Gets the version that is read, before its first bytes. */
      readonly onVersion?: (version: string) => void;
    },
  ): AsyncIterable<Uint8Array>;
  /**
   * The job's uploaded code as a tar file, for its user and for operators. It has no bytes if the job has no code. With
   * `data`, it is the uploaded folder of that name instead.
   */
  readJobUpload(
    id: number,
    options?: { readonly data?: string; readonly offset?: number; readonly signal?: AbortSignal },
  ): AsyncIterable<Uint8Array>;
  /** The digest of each 4 MiB of a result; none if its node has none. */
  jobFileDigests(
    id: number,
    file: JobFile,
    options?: { readonly attempt?: number },
  ): Promise<readonly string[]>;
  /**
   * Downloads files of one node, or of one checkpoint, straight from the node that has them. Returns those that are left
   * for `readJobFile`, for example because this machine cannot reach that node.
   */
  downloadJobFiles<D extends JobDownload>(
    id: number,
    downloads: readonly D[],
    options?: DownloadOptions<D>,
  ): Promise<readonly D[]>;
}

export function fileCalls(connection: Connection): FileCalls {
  /** Calls `read` again when the connection has broken. */
  const steadily = async function* <T>(read: () => AsyncIterable<T>): AsyncGenerator<T, void> {
    const retrying = new Retrying(connection, connection.signalWith(undefined));
    for (;;) {
      const { address } = connection;
      try {
        for await (const message of read()) {
          retrying.succeeded();
          yield message;
        }
        return;
      } catch (error) {
        if (!(error instanceof BrokenCall)) throw error;
        await retrying.after(address, error);
      }
    }
  };
  const signal = connection.signalWith(undefined);
  return {
    async jobFiles(jobId, { attempt = 0, checkpoint = false, ...named } = {}) {
      await connection.checkVersion();
      let messages: JobFiles__Output[] = [];
      const begun = steadily(() => {
        messages = [];
        return connection.stream<JobFiles__Output>(
          (api) => api.listJobFiles({ jobId, attempt, checkpoint, withInPlace: true, ...named }),
          signal,
        );
      });
      for await (const message of begun) messages.push(message);
      return toList(messages);
    },
    async downloadJobFiles(jobId, downloads, options = {}) {
      const { downloadJobFiles } = await import("./transfer-calls.ts");
      return downloadJobFiles(connection, jobId, downloads, options);
    },
    async jobFileDigests(jobId, { node, path, size, checkpoint }, { attempt = 0 } = {}) {
      if (checkpoint !== undefined) return [];
      const request = { jobId, attempt, node, path, offset: size, withDigests: true, tail: true };
      let all: string[] = [];
      const pieces = steadily(() => {
        all = [];
        return connection.stream<FilePiece__Output>((api) => api.readJobFile(request), signal);
      });
      for await (const { digests } of pieces) all.push(...digests);
      return all;
    },
    async *readJobUpload(jobId, { data: name = "", offset: start = 0, signal: given } = {}) {
      let offset = start;
      const pieces = steadily(() =>
        connection.stream<FilePiece__Output>(
          (api) => api.readJobUpload({ jobId, data: name, offset }),
          connection.signalWith(given),
        ),
      );
      for await (const { data } of pieces) {
        offset += data.length;
        yield data;
      }
    },
    async *readJobFile(
      jobId,
      { node, path, checkpoint = "" },
      { attempt = 0, offset = 0, unchecked = false, version: listed = "", tail = false, onVersion } = {},
    ) {
      let [at, version] = [offset, listed];
      const pieces = steadily(() => {
        const request = { jobId, attempt, node, path, checkpoint, offset: at, unchecked, version, tail };
        return connection.stream<FilePiece__Output>((api) => api.readJobFile(request), signal);
      });
      for await (const { data, version: read } of pieces) {
        if (read !== undefined && at === offset) {
          version = read;
          onVersion?.(read);
        }
        at += data.length;
        yield data;
      }
    },
  };
}

function toList(messages: readonly JobFiles__Output[]): JobFileList {
  const inPlace = messages.filter((message) => message.inPlace !== "");
  const edited = messages.flatMap(({ node, edited: paths }) => paths.map((path) => ({ node, path })));
  const rebooted = messages.filter(({ mayBeTruncated }) => mayBeTruncated).map(({ node }) => node);
  const { attempt, sidecars = [] } = messages[0] ?? {};
  return {
    ...(attempt !== undefined && { attempt }),
    files: messages.flatMap(({ node, files, checkpoint }) =>
      files.map((file) => ({ node, ...file, ...(checkpoint !== "" && { checkpoint }) })),
    ),
    faults: messages.flatMap(({ node, fault }) => (fault === "" ? [] : [{ node, reason: fault }])),
    ...(sidecars.length > 0 && { sidecars }),
    ...(edited.length > 0 && { edited }),
    ...(rebooted.length > 0 && { rebooted }),
    ...(messages.some(({ startedEmpty }) => startedEmpty) && { startedEmpty: true }),
    ...(inPlace[0] && {
      inPlace: { path: inPlace[0].inPlace, nodes: inPlace.map(({ node }) => node).toSorted() },
    }),
  };
}
