import * as fs from "node:fs";
import { normalize } from "node:path";
import { promisify } from "node:util";
import { takeBuffer } from "../../../transfer/buffers.ts";
import { isWholeBlock } from "../../../transfer/direct-io.ts";
import { NO_DATA } from "../../../transfer/frames.ts";
import { pathOnDisk, shownPath } from "../../../transfer/manifest.ts";
import { findFiles } from "../results/find-files.ts";
import { runAs } from "../../executor/run-as.ts";
import type { MadeResults, WrittenFolder } from "../results/made-results.ts";
import type { Service } from "./grants.ts";

const { O_NOFOLLOW, O_NONBLOCK, O_RDONLY, S_IROTH } = fs.constants;
const readInPool = promisify(fs.read);

export interface Results extends Pick<MadeResults, "folders" | "user"> {
  /** Copies are below a folder that only the daemon can enter, so it lists them itself. */
  readonly isCopy?: boolean;
}

interface ServedFolder extends WrittenFolder {
  /** Without links, with one character for each byte. */
  readonly real: string;
  readonly uid: number;
}

/** Lists and reads the files in a job's folders. To be disposed of when its stream has closed. */
export function serveResults({ folders, user, isCopy }: Results): Service & AsyncDisposable {
  const as = runAs(user);
  if (as.kind === "refused") throw new Error(as.reason);
  const served = folders.flatMap((folder): ServedFolder[] => {
    const found = fs.statSync(folder.path, { throwIfNoEntry: false });
    return found ? [{ ...folder, real: fs.realpathSync.native(folder.path, "latin1"), uid: found.uid }] : [];
  });
  const pages = listPages(served, isCopy ? undefined : user);
  const service: Service = async (request) => {
    if (request.verb === "list") return (await pages.next()).value ?? NO_DATA;
    if (request.verb !== "read") return undefined;
    const { path, offset, length } = request;
    const buffer = takeBuffer(length);
    const file = openResult(served, path, as.kind === "user" ? as.user.uid : null);
    try {
      const bytes = isWholeBlock(buffer)
        ? (await readInPool(file, buffer, 0, length, offset)).bytesRead
        : fs.readSync(file, buffer, 0, length, offset);
      return buffer.subarray(0, bytes);
    } finally {
      fs.closeSync(file);
    }
  };
  return Object.assign(service, { [Symbol.asyncDispose]: async () => void (await pages.return(undefined)) });
}

async function* listPages(
  folders: readonly WrittenFolder[],
  user: string | undefined,
): AsyncGenerator<Buffer, undefined> {
  for (const folder of folders)
    for await (const files of findFiles(folder, user, { prefix: `${folder.name}/`, encoding: "latin1" }))
      yield Buffer.from(JSON.stringify(files));
}

/** The job's user may have put links anywhere, so this checks the file that it has opened, not the name. */
function openResult(folders: readonly ServedFolder[], path: string, owner: number | null): number {
  const folder = folders.find(({ name }) => path.startsWith(`${name}/`));
  const below = path.slice((folder?.name.length ?? 0) + 1);
  if (
    folder === undefined ||
    folder.except?.some((name) => `${below}/`.startsWith(`${name}/`)) ||
    normalize(`/${below}`) !== `/${below}`
  )
    throw new Error(`the job has no file ${shownPath(path)}`);
  const file = fs.openSync(pathOnDisk(folder.path, below), O_RDONLY | O_NOFOLLOW | O_NONBLOCK);
  const found = fs.fstatSync(file);
  const mayRead =
    owner === null || found.uid === owner || (folder.uid === owner && (found.mode & S_IROTH) !== 0);
  if (
    found.isFile() &&
    mayRead &&
    fs.readlinkSync(`/proc/self/fd/${file}`, "latin1") === `${folder.real}/${below}`
  )
    return file;
  fs.closeSync(file);
  throw new Error("Permission denied");
}
