import { hash } from "node:crypto";
import { existsSync, mkdirSync } from "node:fs";
import { rm } from "node:fs/promises";
import { join } from "node:path";
import { isConfined, type Principal } from "../../model/users/principal.ts";
import { listNames } from "../../runtime/list-names.ts";
import { isBlockDigest } from "../../transfer/digest.ts";
import { writeMark } from "../../runtime/node-files.ts";

/**
 * The digests whose bytes one user has sent to this node, as empty files. That user is spared the upload of those alone, because
 * anybody may learn a digest.
 */
export class Receipts {
  readonly #folder: string | undefined;

  /** @param folder from `receiptsFolder`; undefined for an operator of the whole mesh, who needs none */
  constructor(folder: string | undefined) {
    this.#folder = folder;
  }

  has(digest: string): boolean {
    return this.#folder === undefined || (isBlockDigest(digest) && existsSync(join(this.#folder, digest)));
  }

  add(digest: string): void {
    if (this.#folder === undefined) return;
    mkdirSync(this.#folder, { recursive: true, mode: 0o700 });
    writeMark(join(this.#folder, digest));
  }
}

export function receiptsFolder(root: string, user: Principal): string | undefined {
  return isConfined(user) ? join(root, nameFolder(user.workspace ?? "", user.name)) : undefined;
}

export function hasReceipt(root: string, workspace: string, user: string, id: string): boolean {
  return new Receipts(join(root, nameFolder(workspace, user))).has(id);
}

/** Deletes the receipts for bytes that the node no longer has. */
export async function collectReceipts(
  root: string,
  isStored: (digest: string) => Promise<boolean>,
): Promise<void> {
  for (const user of await listNames(root))
    for (const digest of await listNames(join(root, user)))
      if (!(await isStored(digest))) await rm(join(root, user, digest));
}

function nameFolder(workspace: string, user: string): string {
  return hash("sha256", workspace) + hash("sha256", user);
}
