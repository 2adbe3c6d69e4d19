import fs from "node:fs";
import { readdir } from "node:fs/promises";
import { dirname } from "node:path";
import { files } from "../../guarded-fs/files.ts";
import { readMounts } from "../../guarded-fs/mount-location.ts";
import type { FindOptions, FoundFile } from "./find-files.ts";
import type { WrittenFolder } from "./made-results.ts";

const { O_DIRECTORY, O_NOFOLLOW, O_RDONLY, S_IRUSR, S_IXOTH, S_IXUSR } = fs.constants;
export const SMALL_ENTRIES_MAX = 64;
/** The size of a folder itself bounds the number of its names, before they are read. */
const FOLDER_BYTES_MAX = 4_096;

/**
 * Lists as `findFiles` does, without a process. Null if only find(1) can tell: for many entries, on a file system that may
 * hang, in a folder that is locked or not the user's own, and after any error.
 *
 * Each folder is checked once it is open, and its entries are reached through that file. So no link that the job swaps in
 * leads to the names of another user.
 *
 * @param owner the user whose rights count; undefined for this process's own
 */
export async function listSmallFolder(
  { path, newerThan, except = [] }: Omit<WrittenFolder, "name">,
  owner: number | undefined,
  { prefix = "", encoding = "utf8", onlyUnreadable = false }: FindOptions,
): Promise<FoundFile[] | null> {
  const found: FoundFile[] = [];
  let entries = 0;
  const grants = ({ uid, mode }: fs.BigIntStats, rights: number): boolean =>
    Number(uid) === (owner ?? process.getuid?.()) && (Number(mode) & rights) === rights;

  /** @param above the folder's path in the listing, in latin1 */
  const walk = async (folder: Buffer, above: string, sinceNs: bigint | undefined): Promise<boolean> => {
    using stack = new DisposableStack();
    const file = stack.adopt(fs.openSync(folder, O_RDONLY | O_DIRECTORY | O_NOFOLLOW), fs.closeSync);
    const own = fs.fstatSync(file, { bigint: true });
    if (own.size > FOLDER_BYTES_MAX || (owner !== undefined && !grants(own, S_IRUSR | S_IXUSR))) return false;
    // It waits while the job makes a file there, so it leaves the event loop.
    const names = await readdir(`/proc/self/fd/${file}`, "latin1");
    entries += names.length;
    if (entries > SMALL_ENTRIES_MAX) return false;
    for (const name of names) {
      const below = Buffer.from(above + name, "latin1");
      if (except.includes(below.toString())) continue;
      const entry = Buffer.from(`/proc/self/fd/${file}/${name}`, "latin1");
      const facts = fs.lstatSync(entry, { bigint: true });
      if (facts.isDirectory() && !(await walk(entry, `${above}${name}/`, sinceNs))) return false;
      if (!facts.isFile() && !facts.isSymbolicLink()) continue;
      if (sinceNs !== undefined && facts.ctimeNs <= sinceNs) continue;
      if (onlyUnreadable) {
        if (facts.isFile() && !grants(facts, S_IRUSR)) return false;
        continue;
      }
      const link = facts.isFile() ? "" : fs.readlinkSync(entry, encoding);
      found.push({
        path: prefix + below.toString(encoding),
        size: link === "" ? Number(facts.size) : 0,
        link,
        // Rounded as the seconds that find prints are, so that a file has one time in all listings.
        changedAtMs: Math.floor(Number(`${facts.mtimeNs}e-9`) * 1_000),
        mode: Number(facts.mode) & 0o777,
        ...(facts.nlink > 1 && { linkGroup: `${facts.dev}:${facts.ino}` }),
      });
    }
    return true;
  };

  try {
    const root = files.ownPath(path);
    if (
      root === null ||
      readMounts()
        .keys()
        .some((mount) => mount.startsWith(`${root}/`))
    )
      return null;
    for (let above = root; owner !== undefined && above !== "/";) {
      const facts = fs.lstatSync((above = dirname(above)), { bigint: true });
      if ((Number(facts.mode) & S_IXOTH) === 0 && !grants(facts, S_IXUSR)) return null;
    }
    if (newerThan !== undefined && files.ownPath(newerThan) === null) return null;
    const mark = newerThan === undefined ? undefined : fs.lstatSync(newerThan, { bigint: true });
    if (mark?.isFile() === false) return null;
    return (await walk(Buffer.from(root), "", mark?.mtimeNs)) ? found : null;
  } catch {
    return null;
  }
}
