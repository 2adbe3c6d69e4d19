import type { Cli } from "../../../../cli.ts";
import type { Mesh } from "../../../../client/client.ts";
import type { Listing } from "../files-of-folder.ts";
import { estimatePackedBytes, packFolder, type PackOptions } from "../pack-folder.ts";
import { upload, type StoredFolder } from "../store-folder.ts";

/** Stores the listed files as a tar file, in a mesh that is too old for a tree. */
export function storeFolder(
  cli: Cli,
  mesh: Pick<Mesh, "putContent" | "nodes">,
  folder: string,
  listing: Listing,
  options: PackOptions = {},
): Promise<StoredFolder> {
  const { files, bytes } = listing;
  const packedBytes = estimatePackedBytes(files);
  // All sizes that users see are those of their files, without tar's headers.
  const unpacked = (packed: number): number => Math.ceil(bytes * Math.min(1, packed / packedBytes));
  return upload(cli, mesh, folder, listing, unpacked, (onProgress) =>
    mesh.putContent(() => packFolder(folder, files, options), onProgress),
  );
}
