import { existsSync } from "node:fs";
import { basename, dirname } from "node:path";
import { unpackedMark } from "../output/job-files.ts";
import { runAs } from "../../executor/run-as.ts";
import { untar } from "../../artifacts/untar.ts";

/** An interrupted call leaves nothing under the final name. */
const SCRIPT = `rm -rf "$1.new" && mkdir "$1.new" && tar -x --no-same-owner -f - -C "$1.new" && mv -T "$1.new" "$1" && : >"$2"`;

/**
 * Unpacks a job's uploaded code, as the job's user. So the files belong to that user, and no link that the user
 * has made can lead the daemon elsewhere. Does nothing if the folder is there already.
 */
export async function unpackCode(
  chunks: AsyncIterable<Buffer>,
  folder: string,
  user: string | undefined,
  signal: AbortSignal,
): Promise<void> {
  if (existsSync(folder)) return;
  const as = runAs(user);
  if (as.kind === "refused") throw new Error(as.reason);
  const words = [basename(folder), unpackedMark(folder)];
  const place = { cwd: dirname(folder), user: as.kind === "user" ? as.user : null };
  await untar(chunks, { script: SCRIPT, words, ...place }, signal);
}
