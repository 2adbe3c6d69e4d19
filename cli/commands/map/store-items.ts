import { statSync } from "node:fs";
import { join } from "node:path";
import { OFFSET_BYTES } from "../../../model/job/items.ts";
import type { Cli } from "../../cli.ts";
import type { Mesh, StoredContent } from "../../client/client.ts";
import { Progress } from "../../output/progress.ts";
import type { FolderFile } from "../submit/code/files-of-folder.ts";
import { estimatePackedBytes, packFolder } from "../submit/code/pack-folder.ts";

/**
 * Stores the items in the form that `Items` in submit.proto describes.
 *
 * @param folder has the items as files, which then travel with their batches; null if they are only names
 */
export async function storeItems(
  cli: Cli,
  mesh: Mesh,
  items: readonly string[],
  batch: number,
  folder: string | null,
): Promise<StoredContent> {
  const files = folder === null ? [] : items.map((path) => describeFile(folder, path));
  // The command would take such a file for an option.
  const names = items.map((item) => (folder !== null && item.startsWith("-") ? `./${item}` : item));

  async function* content(): AsyncGenerator<Uint8Array, void> {
    const offsets = [0];
    let bytes = 0;
    for (let first = 0; first < names.length; first += batch) {
      const list = [Buffer.from(`${names.slice(first, first + batch).join("\0")}\0`)];
      for (const section of [
        list,
        folder === null ? [] : packFolder(folder, files.slice(first, first + batch)),
      ]) {
        for await (const piece of section) {
          bytes += piece.length;
          yield piece;
        }
        offsets.push(bytes);
      }
    }
    const table = Buffer.alloc(offsets.length * OFFSET_BYTES);
    for (const [nth, offset] of offsets.entries())
      table.writeUIntBE(offset, nth * OFFSET_BYTES, OFFSET_BYTES);
    yield table;
  }

  const size = names.reduce((sum, name) => sum + name.length + 1, estimatePackedBytes(files));
  const progress = new Progress(cli, "uploading the items", size);
  let before = 0;
  return mesh
    .putItems(content, ({ bytes }) => {
      progress.add(bytes - before);
      before = bytes;
    })
    .finally(() => progress.end());
}

function describeFile(folder: string, path: string): FolderFile {
  const { size, mode } = statSync(join(folder, path));
  return { type: "file", path, size, mode };
}
