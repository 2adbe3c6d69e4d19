import { hash } from "node:crypto";
import { existsSync, mkdirSync } from "node:fs";
import { rm } from "node:fs/promises";
import { join } from "node:path";
import { listNames } from "../../runtime/list-names.ts";
import { isBlockDigest } from "../../transfer/digest.ts";
import { writeMark } from "../../runtime/node-files.ts";

/**
 * The digests whose bytes the users of one workspace have sent to this node, as empty files. Such a user is spared the upload of
 * those alone, because anybody may learn a digest.
 */
export class Receipts {
  readonly #folder: string | undefined;

  /** @param folder from `receiptsFolder`; undefined for a user of the whole mesh, who needs none */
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

export function receiptsFolder(root: string, workspace: string | undefined): string | undefined {
  return workspace && join(root, hash("sha256", workspace));
}

/** Deletes the receipts for bytes that the node no longer has. */
export async function collectReceipts(
  root: string,
  isStored: (digest: string) => Promise<boolean>,
): Promise<void> {
  for (const workspace of await listNames(root))
    for (const digest of await listNames(join(root, workspace)))
      if (!(await isStored(digest))) await rm(join(root, workspace, digest));
}
