import { crc32 } from "node:zlib";
import { status } from "@grpc/grpc-js";
import { shellWord } from "../../../model/text/shell-word.ts";
import type { FilePiece } from "../../../proto/gen/gpumesh/v1/FilePiece.ts";
import { formatVersion, hasVersion, SAVING, type FileVersion } from "../../../transfer/file-version.ts";
import type { OpenFile } from "../../guarded-fs/files.ts";
import type { FileFacts } from "../../guarded-fs/local-files.ts";
import { CallError } from "../../mesh/call-error.ts";

const PIECE_BYTES = 262_144;

/** As in ReadJobFileRequest. */
export interface VersionRequest {
  readonly jobId: number;
  readonly path: string;
  readonly offset: number;
  readonly version: string;
}

export type ReadableFile = Pick<OpenFile, "facts" | "read">;

/**
 * The bytes of one version of a file, from the offset to its size in `before`. The last piece is held back until the file
 * is proven unchanged, so a client that only counts bytes fails too.
 *
 * @param mayGrow the job may append to it meanwhile, as to a log
 */
export async function* readVersion(
  file: ReadableFile,
  before: FileFacts,
  request: VersionRequest,
  mayGrow: boolean,
): AsyncGenerator<FilePiece, void> {
  const { size } = before;
  const version = formatVersion(toVersion(before));
  let [checksum, end] = [0, request.offset];
  let held: Buffer | undefined;
  for await (const data of readRange(file, request.offset, size)) {
    if (held !== undefined) yield { data: held, size, version };
    [held, checksum, end] = [data, crc32(data, checksum), end + data.length];
  }
  const after = await file.facts();
  if (end < size || !(isUnwritten(before, after) || (mayGrow && after.size > size))) throw changed(request);
  // A file that was written anew may be longer too, and a program may set its time back.
  if (after.ctimeMs !== before.ctimeMs || after.size !== size) {
    let again = 0;
    for await (const data of readRange(file, request.offset, size)) again = crc32(data, again);
    if (again !== checksum) throw changed(request);
  }
  if (held !== undefined) yield { data: held, size, version };
}

async function* readRange(file: ReadableFile, start: number, end: number): AsyncGenerator<Buffer, void> {
  for (let offset = start; offset < end;) {
    const data = await file.read(offset, Math.min(PIECE_BYTES, end - offset));
    if (data.length === 0) return;
    yield data;
    offset += data.length;
  }
}

/** A rename or a new link changes only a file's ctime. */
export function isUnwritten(before: FileFacts, after: FileFacts): boolean {
  return before.size === after.size && before.mtimeMs === after.mtimeMs;
}

export function toVersion({ size, changedAt }: FileFacts): FileVersion {
  return { size, changedAtMs: changedAt };
}

/** Throws unless the file is in the version that the caller has asked for. */
export function requireVersion(found: FileVersion, request: VersionRequest): void {
  if (!hasVersion(found, request.version))
    throw request.version === SAVING ? stillSaving(request) : changed(request);
}

function changed({ jobId, path }: VersionRequest): CallError {
  return new CallError(status.ABORTED, `job ${jobId} changed ${path} during the download: try again`);
}

export function killedInSave({ jobId, path }: Pick<VersionRequest, "jobId" | "path">): CallError {
  return new CallError(
    status.ABORTED,
    `the job that was saving ${path} was stopped or has failed, so the file may be cut: fetch the newest replicated checkpoint, if there is one: gpumesh job files get ${jobId} --checkpoint`,
  );
}

export function writtenLater({ jobId, path }: VersionRequest): CallError {
  return new CallError(
    status.ABORTED,
    `${path} was written after the end of job ${jobId}: fetch it from the job that wrote it, or print it as it is: gpumesh job files cat ${jobId} ${shellWord(path)} --unchecked`,
  );
}

export function stillSaving({ jobId, path }: VersionRequest): CallError {
  return new CallError(
    status.ABORTED,
    `job ${jobId} is still saving ${path}: try again later, or fetch its newest replicated checkpoint, if it has one: gpumesh job files get ${jobId} --checkpoint; for a file that stays open: gpumesh job files cat ${jobId} ${shellWord(path)} --unchecked`,
  );
}
