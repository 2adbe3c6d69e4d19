import { realpathSync } from "node:fs";
import { join } from "node:path";
import type { Mesh } from "../../../client/client.ts";
import { note, requireOwnProcess, type Cli } from "../../../cli.ts";
import { CliError, EXIT } from "../../../exit-code.ts";
import { formatBytes } from "../../../../runtime/byte-size.ts";
import type { FolderFile, Listing } from "./files-of-folder.ts";
import type { ProjectData } from "../../../../model/data/project-data.ts";
import { shellWord } from "../../../../model/text/shell-word.ts";
import { PendingUpload } from "../pending-upload.ts";
import { lacksFileList } from "../resume-from.ts";
import { locatePath } from "../../../../model/job/locate-path.ts";
import { requireUploadedSave } from "./require-uploaded-save.ts";

const GIB_MAX = 1;
export const BYTES_MAX = GIB_MAX * 1024 ** 3;
const LARGEST_NAMED = 5;

export interface CodeRequest {
  /** The directory of an automatic checkpoint. */
  readonly checkpoint: string | undefined;
  /** As in a job file. */
  readonly resumeFrom?: unknown;
  readonly followLinks: boolean;
  /** The prefix of an environment that is uploaded by itself. */
  readonly environment?: string | undefined;
  /** Files that are uploaded by themselves. */
  readonly without?: ReadonlySet<string>;
  /** Data sets take the place of these folders. */
  readonly data: readonly ProjectData[];
  /** The paths that the job's commands name. */
  readonly named: readonly string[];
  readonly commandLines: readonly string[];
  /** The jobs whose files it gets. */
  readonly inputsFrom: readonly string[];
  /** The dependencies whose files the job may need. */
  readonly after: readonly string[];
  /** It waits for jobs of the same submit. The two lists above lack them. */
  readonly isInChain?: boolean;
}

/** Lists the files of the folder for one job. Their upload says what it does. */
export async function prepareCode(
  cli: Cli,
  mesh: Mesh,
  folder: string,
  request: CodeRequest,
): Promise<PendingUpload> {
  const { checkpoint, resumeFrom, followLinks, named, environment, without, data } = request;
  requireOwnProcess(cli);
  const { describeIgnored } = await import("./ignored-folders.ts");
  const { requireInputs } = await import("./require-inputs.ts");
  const { listWithProgress, storeTree } = await import("./store-folder.ts");
  const listing = listWithProgress(cli, folder, {
    followLinks,
    named,
    without,
    dataFolders: data.map(({ path }) => path),
    except: environment && realpathSync(environment),
    bytesMax: BYTES_MAX,
  });
  const { files } = listing;
  checkCodeSize(folder, listing);
  const lacked = requireInputs(folder, listing, request);
  const savesInCopy = checkpoint !== undefined && locatePath(checkpoint) === "workingDirectory";
  if (savesInCopy && resumeFrom !== undefined && (await lacksFileList(mesh, resumeFrom)))
    requireUploadedSave(folder, checkpoint, files);
  return new PendingUpload(
    () => async () => {
      const { content, amount, sent } = await storeTree(cli, mesh, folder, listing, { isCode: true });
      note(
        cli,
        `the job runs on a copy of ${folder} (${amount}): ${sent ?? "nothing has changed since it was last sent"}`,
      );
      note(cli, "files that it writes there reach only the jobs that wait for it");
      if (lacked.length > 0) note(cli, describeIgnored(lacked));
      if (
        checkpoint !== undefined &&
        files.some(({ type, path }) => type !== "directory" && path.startsWith(join(checkpoint, "/")))
      )
        note(
          cli,
          `your local folder ${checkpoint} is uploaded with the code, so the job may resume from its files; to start from scratch, add ${join("/", checkpoint)} to .gpumeshignore`,
        );
      return content;
    },
    realpathSync(folder),
  );
}

export function checkCodeSize(folder: string, { files, bytes }: Listing): void {
  if (bytes <= BYTES_MAX) return;
  const largest = files
    .toSorted((one, other) => other.size - one.size)
    .slice(0, LARGEST_NAMED)
    .map(({ path, size }) => `  ${formatBytes(size)}  ${path}`);
  const lines = [
    `${folder} has more than ${GIB_MAX} GiB of files, the limit of an upload. The largest files found so far:`,
    ...largest,
    `To send a folder or file as a data set, which has no such limit, give --data ${shellWord(`./${findLargeEntry(files) ?? "FOLDER"}`)}.`,
    "Or leave files out with .gitignore or .gpumeshignore, or give --no-upload if the nodes have the folder.",
  ];
  throw new CliError(lines.join("\n"), EXIT.failed);
}

/** A top-level folder or file that takes more than half of the limit. */
function findLargeEntry(files: readonly FolderFile[]): string | undefined {
  const sizes = new Map<string, number>();
  for (const { path, size } of files) {
    const [top = ""] = path.split("/", 1);
    sizes.set(top, (sizes.get(top) ?? 0) + size);
  }
  return sizes.entries().find(([, size]) => size > BYTES_MAX / 2)?.[0];
}
