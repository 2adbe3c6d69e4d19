import { pipeline } from "node:stream/promises";
import { pack, type Pack } from "tar-stream";
import type { Transfers } from "../streams/transfers.ts";

type TreeReader = Pick<Transfers, "list" | "listFolders" | "read">;

/** For links and folders. */
const FIXED_TIME = new Date("2000-01-01T00:00:00Z");

/** A stored tree as a tar file. Each holder gives the same bytes, so a reader can go on with another. */
export function packTree(trees: TreeReader, id: string): AsyncIterable<Buffer> {
  const archive = pack();
  fill(archive, trees, id).catch((error: unknown) => archive.destroy(error as Error));
  return archive as AsyncIterable<Buffer>;
}

async function fill(archive: Pack, trees: TreeReader, id: string): Promise<void> {
  const addEmpty = (header: Parameters<Pack["entry"]>[0]) =>
    new Promise<void>((resolve, reject) => {
      archive.entry({ ...header, mtime: FIXED_TIME }, "", (error) => (error ? reject(error) : resolve()));
    });
  async function* read(path: string): AsyncGenerator<Uint8Array, void> {
    for await (const { data } of trees.read(id, path, 0)) yield data;
  }
  for (const name of await trees.listFolders(id)) await addEmpty({ type: "directory", name });
  for await (const files of trees.list(id))
    for (const { path: name, link, size, mode, changedAtMs } of files)
      if (link === "")
        await pipeline(read(name), archive.entry({ name, size, mode, mtime: new Date(changedAtMs) }));
      else await addEmpty({ type: "symlink", name, linkname: link });
  archive.finalize();
}
