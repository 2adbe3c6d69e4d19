import { X509Certificate } from "node:crypto";
import { rmSync } from "node:fs";
import { join } from "node:path";
import { mustBeWritable, wantsContext } from "../context-location.ts";
import type { DataFolder } from "../data-folder.ts";
import { SetupError } from "../data-folder.ts";
import { spkiDigestOf } from "../../security/ca.ts";
import { readClientContext, writeClientContext } from "../../security/credentials-store.ts";

/** The user who gets the client's credentials of this machine. */
export interface ContextOwner {
  readonly uid: number;
  readonly gid: number;
  /** The folder for the credentials. */
  readonly contextDir: string;
}

/** Where root keeps new credentials until their owner has them. An interrupted set-up finds them again. */
export function pendingContext(folder: DataFolder): string {
  return join(folder.path, "new-context");
}

/**
 * Throws a SetupError if the owner already has the credentials of another mesh, or cannot write new ones.
 *
 * @param digest the digest of the key of the mesh's authority; null for a mesh that does not exist yet
 */
export async function checkContext(owner: ContextOwner, digest: string | null): Promise<void> {
  await asOwner(owner, async () => {
    if (await wantsContext(owner.contextDir, digest)) await mustBeWritable(owner.contextDir);
  });
}

export async function hasDamagedContext(owner: ContextOwner): Promise<boolean> {
  const found = await asOwner(owner, () => readClientContext(owner.contextDir));
  return found.kind === "fault";
}

/**
 * Gives the pending credentials to their owner. Does nothing if there are none. Machines may share a home folder: the owner then
 * keeps those of the first machine.
 */
export async function handOverContext(folder: DataFolder, owner: ContextOwner): Promise<void> {
  const pending = pendingContext(folder);
  const found = await readClientContext(pending);
  if (found.kind === "fault") throw new SetupError(found.message);
  if (found.kind === "absent") return;
  const { authorityPem } = found.context.credentials;
  const digest = spkiDigestOf(new X509Certificate(authorityPem));
  await asOwner(owner, async () => {
    if (await wantsContext(owner.contextDir, digest, authorityPem))
      await writeClientContext(owner.contextDir, found.context);
  });
  rmSync(pending, { recursive: true });
}

/**
 * Runs this with the rights of the owner. So the files belong to them, and also a home folder on a file server that
 * refuses root is open. Nothing else may run in this process meanwhile.
 */
export async function asOwner<T>({ uid, gid }: ContextOwner, act: () => Promise<T>): Promise<T> {
  process.setegid?.(gid);
  process.seteuid?.(uid);
  try {
    return await act();
  } finally {
    process.seteuid?.(0);
    process.setegid?.(0);
  }
}
