import type { Mesh, StoredContent } from "../../../client/client.ts";
import { note, type Cli } from "../../../cli.ts";
import { bytesText } from "../../../output/bytes.ts";
import { Progress } from "../../../output/progress.ts";
import type { Listing } from "./files-of-folder.ts";
import { estimatePackedBytes, packFolder, type PackOptions } from "./pack-folder.ts";

interface StoredFolder {
  readonly content: StoredContent;
  readonly fileCount: number;
  /** Such as `2 files, 11 bytes`. */
  readonly amount: string;
  /** Such as `sent 11 bytes`; null if the mesh had everything. */
  readonly sent: string | null;
}

/** Stores the listed files in the mesh. All sizes that users see are those of their files, without tar's headers. */
export async function storeFolder(
  cli: Cli,
  mesh: Pick<Mesh, "putContent">,
  folder: string,
  { files, bytes, warnings }: Listing,
  options: PackOptions = {},
): Promise<StoredFolder> {
  for (const warning of warnings) note(cli, `warning: ${warning}`);
  const packedBytes = estimatePackedBytes(files);
  const unpacked = (packed: number): number => Math.ceil(bytes * Math.min(1, packed / packedBytes));
  const progress = new Progress(cli, `uploading ${folder}`, bytes);
  let before = { bytes: 0, sentBytes: 0 };
  const content = await mesh
    .putContent(
      () => packFolder(folder, files, options),
      (now) => {
        const step = unpacked(now.bytes) - unpacked(before.bytes);
        if (now.sentBytes > before.sentBytes) progress.add(step);
        else progress.skip(step);
        before = now;
      },
    )
    .finally(() => progress.end());
  const fileCount = files.filter(({ type }) => type !== "directory").length;
  return {
    content,
    fileCount,
    amount: `${fileCount} ${fileCount === 1 ? "file" : "files"}, ${bytesText(bytes)}`,
    sent: before.sentBytes === 0 ? null : `sent ${bytesText(unpacked(before.sentBytes))}`,
  };
}
