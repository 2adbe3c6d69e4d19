import { join } from "node:path";
import type { Mesh, StoredContent } from "../../../client/client.ts";
import { note, type Cli } from "../../../cli.ts";
import { CliError, EXIT } from "../../../exit-code.ts";
import { bytesText } from "../../../output/bytes.ts";
import { Progress } from "../../../output/progress.ts";
import type { FolderFile } from "./files-of-folder.ts";

const BYTES_MAX = 1024 ** 3;
const LARGEST_NAMED = 5;

/**
 * Stores the files of the folder in the mesh, for one job, and says what it does.
 *
 * @param checkpoint the job's checkpoint directory
 */
export async function sendCode(
  cli: Cli,
  mesh: Mesh,
  folder: string,
  checkpoint?: string,
): Promise<StoredContent> {
  const { filesOfFolder } = await import("./files-of-folder.ts");
  const { packFolder } = await import("./pack-folder.ts");
  const files = await filesOfFolder(folder);
  const bytes = files.reduce((sum, { size }) => sum + size, 0);
  if (bytes > BYTES_MAX) throw tooLarge(folder, files, bytes);
  const what = `${folder} (${files.length} ${files.length === 1 ? "file" : "files"}, ${bytesText(bytes)})`;
  const progress = new Progress(cli, `uploading ${folder}`, bytes);
  let [done, sent] = [0, 0];
  const stored = await mesh
    .putContent(
      () => packFolder(folder, files),
      (now) => {
        progress.add(now.bytes - done);
        [done, sent] = [now.bytes, now.sentBytes];
      },
    )
    .finally(() => progress.end());
  const news = sent === 0 ? "nothing has changed since it was last sent" : `sent ${bytesText(sent)}`;
  note(cli, `it runs on a copy of ${what}: ${news}`);
  if (checkpoint !== undefined && files.some(({ path }) => path.startsWith(join(checkpoint, "/"))))
    note(
      cli,
      `the copy includes the files that are already in ${checkpoint}, so the job may resume from them; to start afresh, add ${join("/", checkpoint)} to .gpumeshignore`,
    );
  return stored;
}

function tooLarge(folder: string, files: readonly FolderFile[], bytes: number): CliError {
  const largest = files
    .toSorted((one, other) => other.size - one.size)
    .slice(0, LARGEST_NAMED)
    .map(({ path, size }) => `  ${bytesText(size)}  ${path}`);
  const lines = [
    `${folder} has ${bytesText(bytes)} of files; at most ${bytesText(BYTES_MAX)} travel with a job. The largest are`,
    ...largest,
    "Leave them out with .gitignore or .gpumeshignore, or give --no-upload if the nodes have the folder.",
  ];
  return new CliError(lines.join("\n"), EXIT.failed);
}
