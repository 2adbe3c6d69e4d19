import * as fs from "node:fs";
import { downloadFiles, stampFile, type Download } from "../../../transfer/download-files.ts";
import { checkPath, parentPath, pathOnDisk, shownPath } from "../../../transfer/manifest.ts";
import type { TransferStream } from "../../../transfer/stream.ts";
import type { FoundFile } from "../results/find-files.ts";
import type { User } from "../../executor/run-as.ts";

export interface Copy {
  /** Of the job's folders, such as `outputs/MODEL`. */
  readonly names: readonly string[];
  /** Gets those folders. It is created so that only the daemon's user can enter it. */
  readonly folder: string;
  /** Owns all that is inside; null for the daemon's user. */
  readonly user: User | null;
}

/**
 * Copies the files that a stream lists, and writes through no link. A second call goes on where the first has ended.
 *
 * @throws an error named UnreadableResults if the source cannot read one
 */
export async function copyResults(
  stream: TransferStream,
  { names, folder, user }: Copy,
  onBytes: (bytes: number) => void,
): Promise<void> {
  const own = (path: fs.PathLike): void => void (user && fs.lchownSync(path, user.uid, user.gid));
  const made = new Set([""]);
  const makeFolder = (path: string): void => {
    if (made.has(path)) return;
    const onDisk = prepare(path);
    if (!fs.lstatSync(onDisk, { throwIfNoEntry: false })?.isDirectory()) fs.mkdirSync(onDisk);
    own(onDisk);
    made.add(path);
  };
  const prepare = (path: string): fs.PathLike => {
    checkPath(path);
    makeFolder(parentPath(path));
    const onDisk = pathOnDisk(folder, path);
    if (fs.lstatSync(onDisk, { throwIfNoEntry: false })?.isSymbolicLink()) fs.unlinkSync(onDisk);
    return onDisk;
  };
  const links: FoundFile[] = [];
  async function* downloads(): AsyncGenerator<FoundFile & Download, void> {
    for (let page; (page = await stream.request({ verb: "list" })).length > 0;)
      for (const file of JSON.parse(page.toString()) as FoundFile[])
        if (file.link === "") yield { ...file, to: prepare(file.path) };
        else links.push(file);
  }

  fs.mkdirSync(folder, { recursive: true, mode: 0o700 });
  names.forEach(makeFolder);
  await downloadFiles(stream, downloads(), {
    onBytes,
    onComplete: ({ to, changedAtMs, mode }) => {
      own(to);
      stampFile(to, changedAtMs, mode);
    },
    onRefused: ({ path }, { message }) => {
      throw Object.assign(new Error(`${shownPath(path)}: ${message}`), { name: "UnreadableResults" });
    },
  });
  for (const { path, link, changedAtMs } of links) {
    const to = prepare(path);
    fs.symlinkSync(Buffer.from(link, "latin1"), to);
    own(to);
    stampFile(to, changedAtMs, undefined);
  }
}
