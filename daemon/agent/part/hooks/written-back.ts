// A job that writes a config back as it was uploaded has not changed it. So it must not override its user's edit for the next job.
import { hash } from "node:crypto";
import { existsSync } from "node:fs";
import { join } from "node:path";
import { buffer } from "node:stream/consumers";
import { parseUploads, unpackedMark } from "../../../../model/job/upload-list.ts";
import { storedPath } from "../../../../transfer/manifest.ts";
import { findFiles, TREE_CHANGES_NAME } from "../../../artifacts/results/find-files.ts";
import { isSameUpload, readList } from "../../../artifacts/results/uploaded-files.ts";
import { readScript } from "./run-script.ts";

/** A training that replaces an uploaded model keeps its size, and its end must not wait for a comparison. */
const COMPARED_BYTES_MAX = 1_048_576;
/** `readScript` limits the output. */
const FILES_AT_ONCE = 200;
const DIGEST = `cd "$1" && shift && sha256sum -z -- "$@"`;
const NOTE = String.raw`cd "$1" && shift && printf '~./%s\0' "$@" >>${TREE_CHANGES_NAME}`;

/**
 * Adds the uploads that the job has written with the same bytes to its `TREE_CHANGES_NAME`. A last newline does not count,
 * because `json.dump` writes none.
 */
export async function noteWrittenBack(
  folder: string,
  user: string | undefined,
  readUpload: (path: string) => AsyncIterable<Buffer>,
): Promise<void> {
  const list = join(folder, TREE_CHANGES_NAME);
  const uploads = parseUploads(existsSync(list) ? readList(list) : "");
  if (uploads.size === 0) return;
  const paths: string[] = [];
  for await (const files of findFiles({ path: folder, newerThan: unpackedMark(folder) }, user))
    for (const file of files) {
      const upload = uploads.get(storedPath(file.path));
      if (upload?.link !== "" || file.link !== "" || isSameUpload(upload, file)) continue;
      if (upload.size <= COMPARED_BYTES_MAX && Math.abs(file.size - upload.size) <= 1) paths.push(file.path);
    }
  for (let start = 0; start < paths.length; start += FILES_AT_ONCE) {
    const some = paths.slice(start, start + FILES_AT_ONCE);
    const { output } = await readScript(DIGEST, [folder, ...some.map((path) => `./${path}`)], user);
    const written = new Set(output.split("\0"));
    const same: string[] = [];
    for (const path of some) {
      const bytes = await buffer(readUpload(path));
      const other = bytes.at(-1) === 0x0a ? bytes.subarray(0, -1) : Buffer.concat([bytes, Buffer.from("\n")]);
      if ([bytes, other].some((one) => written.has(`${hash("sha256", one)}  ./${path}`))) same.push(path);
    }
    const { fault = null } = same.length > 0 ? await readScript(NOTE, [folder, ...same], user) : {};
    if (fault !== null) throw new Error(fault);
  }
}
