import { chown, mkdir } from "node:fs/promises";
import { errorMessage } from "../../../../runtime/errors.ts";
import type { BlobStore } from "../../../artifacts/blobs/blob-store.ts";
import { publishFolder } from "../../../artifacts/publish-folder.ts";
import { removeFolder } from "../../../artifacts/remove-folder.ts";
import { untar } from "../../../artifacts/untar.ts";
import { runAs } from "../../../executor/run-as.ts";
import { READY, type Readiness } from "../../part/hooks/hook.ts";
import type { WantedData } from "../../part/job-storage.ts";

/** The files are read-only, so a job cannot change by mistake what others read too. */
const UNPACK = `umask 022; tar -x --no-same-owner --no-same-permissions -f - && chmod -R a-w,a+rX .`;

/** For a data set that is stored as a tar file, as `putContent` does. */
export async function bringTarData(
  contents: BlobStore,
  { name, content, gang, onBytes }: WantedData,
  place: string,
  signal: AbortSignal,
): Promise<Readiness> {
  let chunks: AsyncIterable<Buffer>;
  try {
    chunks = await contents.bringUpload(content, gang, signal, onBytes);
  } catch (error) {
    const reason = `the data set ${name} cannot be fetched: ${errorMessage(error)}`;
    return { kind: "refused", reason, outage: "code" };
  }
  // An interrupted call leaves nothing under the final name.
  const draft = `${place}.new`;
  try {
    await removeFolder(draft);
    await mkdir(draft, { mode: 0o755 });
    await unpack(chunks, draft, signal);
    await publishFolder(draft, place);
    return READY;
  } catch (error) {
    await removeFolder(draft).catch(() => undefined);
    return { kind: "refused", reason: `the data set ${name} cannot be unpacked: ${errorMessage(error)}` };
  }
}

/**
 * Root unpacks as nobody. The files come from users who submit jobs, and could otherwise be devices, or programs that run
 * as root.
 */
async function unpack(chunks: AsyncIterable<Buffer>, folder: string, signal: AbortSignal): Promise<void> {
  const as = runAs(process.getuid?.() === 0 ? "nobody" : undefined);
  if (as.kind === "refused") throw new Error(as.reason);
  const user = as.kind === "user" ? as.user : null;
  if (user !== null) await chown(folder, user.uid, user.gid);
  await untar(chunks, { script: UNPACK, cwd: folder, user }, signal);
}
