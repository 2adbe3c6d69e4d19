import { findPasswdEntry, type PasswdEntry } from "../../runtime/passwd.ts";
import { formatAccount, isMeshUid, parseMeshAccount, type Account } from "../../model/users/account.ts";
import { withoutInheritedFiles } from "./processes/inherited-files.ts";
import { needProgram } from "./processes/system-programs.ts";

/** The user that the commands of a part run as. */
export type RunAs =
  /** As the daemon itself. */
  | { readonly kind: "daemon" }
  | { readonly kind: "user"; readonly user: User }
  /** The commands cannot run, for this reason. */
  | { readonly kind: "refused"; readonly reason: string };

export interface User extends PasswdEntry {
  /** The mesh has made the account. It gets none of the groups that a user of the node with the same name has. */
  readonly isOfMesh?: true;
}

/** Finds a user as `findUser` does. Only root may run commands as another user. */
export function runAs(name: string | undefined): RunAs {
  if (name === undefined) return { kind: "daemon" };
  const user = findUser(name);
  if (user === undefined) return { kind: "refused", reason: `there is no user ${name} on this node` };
  const own = process.getuid?.();
  if (user.uid === own) return { kind: "daemon" };
  if (own === 0) return { kind: "user", user };
  const reason = `the daemon of this node is not root, so it cannot run commands as ${user.name}`;
  return { kind: "refused", reason };
}

/**
 * The user that runs a job on this node; undefined for the daemon's own.
 *
 * @param byDefault the user for jobs that name none; undefined for the daemon's own
 */
export function userOfJob(
  {
    runAs: named,
    account,
    confined,
  }: { readonly runAs?: string; readonly account?: Account; readonly confined?: boolean },
  byDefault: string | undefined,
): string | undefined {
  return (
    named ??
    (account && formatAccount(account)) ??
    byDefault ??
    (confined === true && process.getuid?.() === 0 ? "nobody" : undefined)
  );
}

/** Whether commands of this user have the rights of the daemon or of root. */
export function hasDaemonRights(name: string | undefined): boolean {
  if (name === undefined) return true;
  const uid = findUser(name)?.uid;
  return uid === 0 || uid === process.getuid?.();
}

/** The command line that runs another one with the rights of this user. Only root may use it. */
export function asUser(user: User, argv: readonly string[]): readonly string[] {
  return withoutInheritedFiles([...dropPrivileges(user), ...argv]);
}

/**
 * The words of `asUser` for a process that has none of the daemon's files open.
 *
 * @param gids in place of the user's supplementary groups
 */
export function dropPrivileges(user: User, gids?: readonly number[]): readonly string[] {
  const setpriv = needProgram("setpriv", "util-linux");
  const groups = gids === undefined ? groupsOption(user) : `--groups=${gids.join(",")}`;
  const ids = ["--reuid", String(user.uid), "--regid", String(user.gid), groups];
  return [setpriv, ...ids, ...(user.isOfMesh === true ? ["--no-new-privs"] : []), "--"];
}

/** The option of setpriv(1) for the user's supplementary groups; null is root. */
export function groupsOption(user: User | null): string {
  return user?.isOfMesh === true ? "--clear-groups" : "--init-groups";
}

/** As `findUser`; without a name, the daemon's own user. */
export function findAccount(name: string | undefined): User | undefined {
  return findUser(name ?? String(process.getuid?.()));
}

/** By name, by uid, or as `formatAccount` writes it. Undefined for a user that neither the machine nor the mesh has. */
export function findUser(name: string): User | undefined {
  const account = parseMeshAccount(name);
  if (account !== undefined) return meshUser(account.name, account.uid);
  return (
    findPasswdEntry(name) ??
    (/^\d+$/.test(name) && isMeshUid(Number(name)) ? meshUser(name, Number(name)) : undefined)
  );
}

/** Its home depends on the data folder: see `PartSetup.home`. */
function meshUser(name: string, uid: number): User {
  return { name, uid, gid: uid, home: "/nonexistent", isOfMesh: true };
}
