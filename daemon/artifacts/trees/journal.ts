import * as fs from "node:fs";
import { join } from "node:path";
import type { StoredTree } from "./block-store.ts";
import { withDaemonRights } from "./rights.ts";
import { unlessGone } from "./scan-folder.ts";

/** The last line of a journal. */
export const JOURNAL_END = "end";
const READ_BYTES_MAX = 65_536;

/** The digests of the blocks that a snapshot stores, one on each line, so that the second holder can fetch them meanwhile. */
export class Journal {
  readonly #path: string;

  /** @param name the snapshot's tree has it under this name, which differs from try to try */
  constructor(tree: StoredTree, name: string) {
    if (!/^\w+$/.test(name)) throw new Error(`${JSON.stringify(name)} is not the name of a journal`);
    this.#path = join(tree.folder, `journal.${name}`);
  }

  add(line: string): void {
    withDaemonRights(() => fs.appendFileSync(this.#path, `${line}\n`));
  }

  read(offset: number): Buffer {
    const buffer = Buffer.allocUnsafe(READ_BYTES_MAX);
    const file = unlessGone(() => fs.openSync(this.#path, "r"));
    try {
      return buffer.subarray(0, file === null ? 0 : fs.readSync(file, buffer, 0, buffer.length, offset));
    } finally {
      if (file !== null) fs.closeSync(file);
    }
  }
}
