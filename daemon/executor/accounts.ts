/** Gives a user passwd(5) and group(5) entries in a file tree that lacks them. Many programs fail for a uid without a name. */
import { constants } from "node:fs";
import { chown, open, readFile, stat, writeFile, type FileHandle } from "node:fs/promises";
import { resolve } from "node:path";
import { hasErrorCode } from "../../runtime/errors.ts";
import { runCommand } from "../../runtime/run-command.ts";
import { systemPath } from "./processes/system-programs.ts";
import type { User } from "./run-as.ts";

export interface Group {
  readonly name: string;
  readonly gid: number;
}

/** Names a file without opening it, so that a device or a pipe does nothing (open(2)). Node has no constant for it. */
const O_PATH = 0o10_000_000;
const DATABASE_BYTES_MAX = 4 * 2 ** 20;

/** The user's groups on this node. A user that the node does not know has only the primary one. */
export async function findGroups(user: User): Promise<readonly Group[]> {
  if (user.isOfMesh === true) return [{ name: user.name, gid: user.gid }];
  const known = (await ask("id", "-G", "--", user.name)).match(/\d+/g) ?? [];
  const gids = [...new Set([user.gid, ...known.map(Number)])];
  const names = await findGroupNames(gids);
  return gids.map((gid) => ({ name: names.get(gid) ?? `group${gid}`, gid }));
}

/** The names of those groups that this node has. */
export async function findGroupNames(gids: readonly number[]): Promise<ReadonlyMap<number, string>> {
  const entries = (await ask("getent", "group", ...gids.map(String))).matchAll(/^([^:\n]+):[^:]*:(\d+):/gm);
  return new Map(Array.from(entries, ([, name = "", gid]) => [Number(gid), name]));
}

/**
 * Adds the user and the groups to etc/passwd and etc/group below `root`. That is the root of a container, or a folder
 * with copies of the node's files, which `PartSetup.readable` can mount over them. Safe to repeat.
 *
 * The tree is not trusted: links, special files and mounts in it are left alone.
 */
export async function addAccount(root: string, user: User, groups: readonly Group[]): Promise<void> {
  const { name, uid, gid } = user;
  const home = /[:\n]/.test(user.home) ? "/" : user.home;
  await addEntries(root, "passwd", [`${name}:x:${uid}:${gid}::${home}:/bin/sh`]);
  await addEntries(
    root,
    "group",
    groups.map((group) => `${group.name}:x:${group.gid}:${name}`),
  );
}

/** Makes the user the owner of these folders of a container, but not of their content. Links and mounts are left alone. */
export async function giveFolders(root: string, { uid, gid }: User, paths: readonly string[]): Promise<void> {
  for (const path of paths)
    if (resolve("/", path) !== "/") await changeFolder(root, path, (folder) => chown(folder, uid, gid));
}

function addEntries(root: string, database: string, entries: readonly string[]): Promise<void> {
  return changeFolder(root, "/etc", async (etc, pin) => {
    await createIfMissing(`${etc}/${database}`);
    const file = await pin(`${etc}/${database}`, constants.O_NOFOLLOW);
    const found = await stat(file);
    if (!found.isFile() || found.size > DATABASE_BYTES_MAX || !(await areOnOneMount(etc, file))) return;
    await writeFile(file, withEntries(await readFile(file, "utf8"), entries));
  });
}

/** Returns a path that leads to the same file whatever is renamed meanwhile. */
type Pin = (path: string, flags: number) => Promise<string>;

/** Calls `change` only if the tree below `root` has the folder, with no link or mount on the way. */
async function changeFolder(
  root: string,
  path: string,
  change: (folder: string, pin: Pin) => Promise<void>,
): Promise<void> {
  const handles: FileHandle[] = [];
  const pin: Pin = async (file, flags) => {
    const handle = await open(file, O_PATH | flags);
    handles.push(handle);
    return `/proc/self/fd/${handle.fd}`;
  };
  try {
    const top = await pin(root, 0);
    // The pid of a container that has just ended may belong to a process of the node by now.
    if (await isNodeRoot(top)) return;
    let folder = top;
    for (const name of resolve("/", path).split("/").slice(1))
      folder = await pin(`${folder}/${name}`, constants.O_NOFOLLOW | constants.O_DIRECTORY);
    if (await areOnOneMount(top, folder)) await change(folder, pin);
  } catch (error) {
    if (!hasErrorCode(error, "ENOENT", "ENOTDIR", "EROFS")) throw error;
  } finally {
    await Promise.all(handles.map((handle) => handle.close()));
  }
}

/** Appends the entries that the text does not have with the same name and id. The first match of a lookup counts. */
function withEntries(text: string, entries: readonly string[]): string {
  const key = (line: string): string => line.split(":", 3).toSpliced(1, 1).join(":");
  const lines = text.split("\n").filter((line) => line !== "");
  const known = new Set(lines.map(key));
  return [...lines, ...entries.filter((entry) => !known.has(key(entry))), ""].join("\n");
}

async function createIfMissing(path: string): Promise<void> {
  try {
    const file = await open(path, "wx");
    try {
      await file.chmod(0o644);
    } finally {
      await file.close();
    }
  } catch (error) {
    if (!hasErrorCode(error, "EEXIST")) throw error;
  }
}

async function isNodeRoot(path: string): Promise<boolean> {
  const [found, own] = await Promise.all([stat(path), stat("/")]);
  return found.dev === own.dev && found.ino === own.ino;
}

async function areOnOneMount(...pinned: readonly string[]): Promise<boolean> {
  const infos = await Promise.all(pinned.map((path) => readFile(path.replace("/fd/", "/fdinfo/"), "utf8")));
  return new Set(infos.map((info) => /^mnt_id:.*$/m.exec(info)?.[0])).size === 1;
}

async function ask(program: string, ...words: readonly string[]): Promise<string> {
  const end = await runCommand(program, words, { timeoutMs: 10_000, env: { PATH: systemPath } });
  if (end.kind === "failed")
    throw new Error(`cannot look up the account's groups with ${program}: ${end.reason}`);
  return end.kind === "exited" ? end.stdout : "";
}
