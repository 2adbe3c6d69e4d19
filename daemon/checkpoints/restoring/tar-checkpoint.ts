import { errorMessage } from "../../../runtime/errors.ts";
import type { CheckpointRecord } from "../../../model/job/checkpoint.ts";
import { READY, type Readiness } from "../../agent/part/hooks/hook.ts";
import { runScript } from "../../agent/part/hooks/run-script.ts";
import type { CheckpointLocation, RestoreProgress } from "../../agent/part/job-storage.ts";
import type { BlobStore } from "../../artifacts/blobs/blob-store.ts";
import { untar } from "../../artifacts/untar.ts";
import { runAs } from "../../executor/run-as.ts";

const UNPACK = "tar -x --no-same-owner -f -";

/** Restores a checkpoint without a snapshot. Each of its parts is a tar file of what one node had saved. */
export async function restoreTarCheckpoint(
  blobStore: Pick<BlobStore, "bring">,
  { entry, folder, user }: Pick<CheckpointLocation, "entry" | "folder" | "user">,
  { name, parts }: CheckpointRecord,
  { signal, onBytes }: RestoreProgress,
): Promise<Readiness> {
  const gang = entry.attempt.parts.map(({ node }) => node);
  const own = parts[entry.partIndex];
  // Of files with the same name the last one counts: the one that this node's ranks had saved.
  const order = [...parts.filter((part) => part !== own).toReversed(), ...(own ? [own] : [])];
  try {
    const archives: AsyncIterable<Buffer>[] = [];
    for (const { id, nodes } of order)
      archives.push(await blobStore.bring(id, { holders: nodes, gang }, signal, onBytes));
    const as = runAs(user);
    if (as.kind === "refused") throw new Error(as.reason);
    const fault = await runScript('mkdir -p -- "$1"', [folder], user);
    if (fault !== null) throw new Error(fault);
    for (const archive of archives)
      await untar(
        archive,
        { script: UNPACK, cwd: folder, user: as.kind === "user" ? as.user : null },
        signal,
      );
    return READY;
  } catch (error) {
    signal.throwIfAborted();
    return {
      kind: "refused",
      reason: `checkpoint ${name} cannot be fetched: ${errorMessage(error)}`,
      outage: "code",
    };
  }
}
