/** Gives an account of the mesh a home and a name on this node, and leaves the node's user database as it is. */
import { existsSync, readFileSync } from "node:fs";
import { chmod, lchown, mkdir, rename } from "node:fs/promises";
import { dirname, join } from "node:path";
import { writeDisposable } from "../../runtime/node-files.ts";
import { findPasswdEntry } from "../../runtime/passwd.ts";
import { addAccount, findGroupNames, findGroups } from "./accounts.ts";
import type { FolderMount } from "./containers/folder-mount.ts";
import type { User } from "./run-as.ts";

const DATABASES = ["/etc/passwd", "/etc/group"];
/** glibc asks the cache daemon first, which knows only the node's files (nscd(8)). */
const NSCD_FOLDER = "/var/run/nscd";

/** Why this node cannot run commands under the account; null if it can. */
export async function whyUnusable({ name, uid, gid }: User): Promise<string | null> {
  const cure = `an owner can name an existing account instead: gpumesh user set ${name} --account NAME`;
  if (!isMapped(uid)) return `uid ${uid} of ${name} is not mapped in this node's user namespace; ${cure}`;
  const holders = [findPasswdEntry(String(uid))?.name, (await findGroupNames([gid])).get(gid)];
  const other = holders.find((holder) => holder !== undefined && holder !== name);
  return other === undefined
    ? null
    : `the uid or gid of ${name} (${uid}) is already used by ${other} on this node; ${cure}`;
}

/** Makes the home, and in `folder` a copy of the node's user database that has the account. Safe to repeat. */
export async function prepareAccount(folder: string, user: User): Promise<void> {
  if (existsSync(folder)) return;
  await mkdir(dirname(user.home), { recursive: true });
  await chmod(dirname(user.home), 0o711);
  await mkdir(user.home, { recursive: true });
  await chmod(user.home, 0o700);
  await lchown(user.home, user.uid, user.gid);

  const draft = `${folder}.new`;
  await copyUserDatabase(draft, user);
  await rename(draft, folder);
}

/** Copies the node's user database to `folder`, and adds the account there. */
export async function copyUserDatabase(folder: string, user: User): Promise<void> {
  for (const path of ["/etc", NSCD_FOLDER]) await mkdir(join(folder, path), { recursive: true });
  for (const path of DATABASES) writeDisposable(join(folder, path), readFileSync(path), 0o644);
  await addAccount(folder, user, await findGroups(user));
}

/**
 * The mounts that show that copy to a command; none if there is no copy. The command must not gain privileges: sudo would
 * take it for the node's user of the same name.
 */
export function accountMounts(folder: string): readonly FolderMount[] {
  return [...DATABASES, NSCD_FOLDER]
    .map((target) => ({ source: join(folder, target), target }))
    .filter(({ source, target }) => existsSync(source) && existsSync(target));
}

/** An unprivileged container often has only 65536 ids (user_namespaces(7)). */
function isMapped(uid: number): boolean {
  const path = "/proc/self/uid_map";
  if (!existsSync(path)) return true;
  return [...readFileSync(path, "utf8").matchAll(/(\d+) +\d+ +(\d+)/g)].some(
    ([, first, count]) => uid >= Number(first) && uid < Number(first) + Number(count),
  );
}
