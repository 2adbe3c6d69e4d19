import { execFile } from "node:child_process";
import { statSync } from "node:fs";
import { rename } from "node:fs/promises";
import { dirname } from "node:path";
import { promisify } from "node:util";
import { syncToDisk } from "../../runtime/node-files.ts";
import { removeFolder } from "./remove-folder.ts";
import { isOfEarlierBoot } from "./earlier-boot.ts";

/** Gives a complete folder its final name. After a power failure, a folder of that name is whole or absent. */
export async function publishFolder(draft: string, place: string): Promise<void> {
  await syncFileSystem(draft);
  await rename(draft, place);
  await syncToDisk(dirname(place));
}

/** One syncfs(2) instead of an fsync for each of up to a million files. */
export async function syncFileSystem(folder: string): Promise<void> {
  await promisify(execFile)("sync", ["-f", folder]);
}

/** A draft is completed by the sizes of its files. Those prove nothing if the machine has booted since they were written. */
export async function dropDraftOfEarlierBoot(draft: string): Promise<void> {
  const changedAtMs = statSync(draft, { throwIfNoEntry: false })?.ctimeMs ?? Infinity;
  if (isOfEarlierBoot(changedAtMs)) await removeFolder(draft);
}
