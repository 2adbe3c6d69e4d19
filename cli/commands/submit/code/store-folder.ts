import { join } from "node:path";
import type { PutProgress, PutTreeOptions } from "../../../client/calls/content-calls.ts";
import type { Mesh, StoredContent } from "../../../client/client.ts";
import { note, type Cli } from "../../../cli.ts";
import { CliError, EXIT } from "../../../exit-code.ts";
import { formatBytes } from "../../../../runtime/byte-size.ts";
import { Progress } from "../../../output/progress.ts";
import { StatusLine } from "../../../output/status-line.ts";
import { filesOfFolder, type Listing, type ListOptions } from "./files-of-folder.ts";

interface StoredFolder {
  readonly content: StoredContent;
  readonly fileCount: number;
  /** Such as `2 files, 11 bytes`. */
  readonly amount: string;
  /** Such as `sent 11 bytes`; null if the mesh had everything. */
  readonly sent: string | null;
}

/** As `filesOfFolder`, and shows how far it is. */
export function listWithProgress(cli: Cli, folder: string, options: ListOptions): Listing {
  const line = new StatusLine(cli);
  const onProgress = (files: number): void => line.update(() => `listing ${folder}: ${files} files so far`);
  try {
    return filesOfFolder(folder, { ...options, onProgress, envFiles: cli.envFiles?.paths });
  } finally {
    line.end();
  }
}

/** Stores the listed files in the mesh as a tree. */
export async function storeTree(
  cli: Cli,
  mesh: Pick<Mesh, "putTree" | "nodes">,
  folder: string,
  listing: Listing,
  { isPrivate = false, isCode = false } = {},
): Promise<StoredFolder> {
  const home = cli.environment["HOME"];
  const cacheFolder = home ? join(home, ".cache/gpumesh/uploads") : undefined;
  // Only the upload shows how much the node has already, so this is no refusal.
  const onTarget: PutTreeOptions["onTarget"] = ({ node, freeBytes }) => {
    if (listing.bytes <= freeBytes) return;
    const sizes = `${folder} has ${formatBytes(listing.bytes)}, but ${node} has only ${formatBytes(freeBytes)} free`;
    note(cli, `warning: ${sizes}. Unless it has the rest already, press Ctrl-C and free some space`);
  };
  try {
    return await upload(cli, mesh, folder, listing, (onProgress) =>
      mesh.putTree(folder, listing.files, { isPrivate, isCode, cacheFolder, onProgress, onTarget }),
    );
  } catch (error) {
    if (!(error instanceof Error && error.name === "UnreadableFile")) throw error;
    const cure = isPrivate ? "" : ", or put its name into .gpumeshignore";
    throw new CliError(`${error.message}; try again${cure}`, EXIT.failed);
  }
}

/** Shows the progress of `put`, and sums it up. */
async function upload(
  cli: Cli,
  mesh: Pick<Mesh, "nodes">,
  folder: string,
  { files, bytes, warnings }: Listing,
  put: (onProgress: (progress: PutProgress) => void) => Promise<StoredContent>,
): Promise<StoredFolder> {
  for (const warning of warnings) note(cli, `warning: ${warning}`);
  const progress = new Progress(cli, `uploading ${folder}`, bytes);
  let replication: StatusLine | undefined;
  let before: PutProgress = { bytes: 0, sentBytes: 0 };
  const content = await put((now) => {
    const { replicatedBytes } = now;
    if (replicatedBytes !== undefined) {
      replication ??= new StatusLine(cli);
      return replication.update(() => `replicating ${folder}: ${formatBytes(replicatedBytes)} so far`);
    }
    const step = now.bytes - before.bytes;
    if (now.sentBytes > before.sentBytes) progress.add(step);
    else progress.skip(step);
    before = now;
  }).finally(() => {
    progress.end();
    replication?.end();
  });
  if (content.nodes.length === 1 && (await mesh.nodes()).length > 1)
    note(
      cli,
      `warning: only ${content.nodes[0]} has this upload; it will be replicated as soon as another node can store it`,
    );
  const fileCount = files.reduce((count, { type }) => count + Number(type !== "directory"), 0);
  return {
    content,
    fileCount,
    amount: `${fileCount} ${fileCount === 1 ? "file" : "files"}, ${formatBytes(bytes)}`,
    sent: (before.wireBytes ?? before.sentBytes) === 0 ? null : `sent ${formatBytes(before.sentBytes)}`,
  };
}
