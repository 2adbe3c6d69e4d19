import { existsSync } from "node:fs";
import { basename, dirname } from "node:path";
import { runAs } from "../../../executor/run-as.ts";
import { untar } from "../../../artifacts/untar.ts";
import { errorMessage } from "../../../../runtime/errors.ts";
import type { WantedCode } from "../../part/job-storage.ts";
import { READY, type Readiness } from "../../part/hooks/hook.ts";
import type { BlobStore } from "../../../artifacts/blobs/blob-store.ts";

/** Gets code that was uploaded as a tar file, and unpacks it for the job's user. */
export async function bringTar(
  contents: BlobStore,
  { code, gang, folder, user, onBytes }: WantedCode,
  signal: AbortSignal,
): Promise<Readiness> {
  let chunks: AsyncIterable<Buffer>;
  try {
    chunks = await contents.bringUpload(code, gang, signal, onBytes);
  } catch (error) {
    return {
      kind: "refused",
      reason: `the job's code cannot be fetched: ${errorMessage(error)}`,
      outage: "code",
    };
  }
  try {
    await unpackCode(chunks, folder, user, signal);
    return READY;
  } catch (error) {
    return { kind: "refused", reason: `the job's code cannot be unpacked: ${errorMessage(error)}` };
  }
}

/** An interrupted call leaves nothing under the final name. */
const SCRIPT = `rm -rf "$1.new" && mkdir "$1.new" && tar -x --no-same-owner -f - -C "$1.new" && mv -T "$1.new" "$1"`;

/**
 * Unpacks a job's uploaded code, as the job's user. So the files belong to that user, and no link that the user
 * has made can lead the daemon elsewhere. Does nothing if the folder is there already.
 */
async function unpackCode(
  chunks: AsyncIterable<Buffer>,
  folder: string,
  user: string | undefined,
  signal: AbortSignal,
): Promise<void> {
  if (existsSync(folder)) return;
  const as = runAs(user);
  if (as.kind === "refused") throw new Error(as.reason);
  const words = [basename(folder)];
  const place = { cwd: dirname(folder), user: as.kind === "user" ? as.user : null };
  await untar(chunks, { script: SCRIPT, words, ...place }, signal);
}
