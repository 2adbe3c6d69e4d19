import { spawnSync } from "node:child_process";
import { readFileSync } from "node:fs";
import { needProgram } from "./processes/system-programs.ts";

/** The user that the commands of a part run as. */
export type RunAs =
  /** As the daemon itself. */
  | { readonly kind: "daemon" }
  | { readonly kind: "user"; readonly user: User }
  /** The commands cannot run, for this reason. */
  | { readonly kind: "refused"; readonly reason: string };

export interface User {
  readonly name: string;
  readonly uid: number;
  readonly gid: number;
  readonly home: string;
}

/** Finds a user by name or number. Only root may run commands as another user. */
export function runAs(name: string | undefined): RunAs {
  if (name === undefined) return { kind: "daemon" };
  const user = findUser(name);
  if (user === undefined) return { kind: "refused", reason: `there is no user ${name} on this node` };
  const own = process.getuid?.();
  if (user.uid === own) return { kind: "daemon" };
  if (own === 0) return { kind: "user", user };
  const reason = `the daemon of this node is not root, so it cannot run commands as ${name}`;
  return { kind: "refused", reason };
}

/**
 * The user that runs a job on this node; undefined for the daemon's own.
 *
 * @param byDefault the user for jobs that name none; undefined for the daemon's own
 */
export function userOfJob(
  { runAs: named, confined }: { readonly runAs?: string; readonly confined?: boolean },
  byDefault: string | undefined,
): string | undefined {
  return named ?? byDefault ?? (confined === true && process.getuid?.() === 0 ? "nobody" : undefined);
}

/** Whether commands of this user have the rights of the daemon or of root. */
export function hasDaemonRights(name: string | undefined): boolean {
  if (name === undefined) return true;
  const uid = findUser(name)?.uid;
  return uid === 0 || uid === process.getuid?.();
}

/** The command line that runs another one with the rights of this user. Only root may use it. */
export function asUser({ uid, gid }: User, argv: readonly string[]): readonly string[] {
  const setpriv = needProgram("setpriv", "util-linux");
  return [setpriv, "--reuid", String(uid), "--regid", String(gid), "--init-groups", "--", ...argv];
}

/** As `findUser`; without a name, the daemon's own user. */
export function findAccount(name: string | undefined): User | undefined {
  return findUser(name ?? String(process.getuid?.()));
}

/** Undefined for a user that this machine does not know. */
export function findUser(name: string): User | undefined {
  const local = readFileSync("/etc/passwd", "utf8").split("\n").map(parseUser);
  const found = local.find((user) => user?.name === name || String(user?.uid) === name);
  return found ?? parseUser(lookUp(name));
}

/** Only the system's resolver knows the users of a directory service. */
function lookUp(name: string): string {
  const answer = spawnSync("getent", ["passwd", name], { encoding: "utf8", timeout: LOOK_UP_MS_MAX });
  return answer.status === 0 ? answer.stdout : "";
}

const LOOK_UP_MS_MAX = 2_000;

/** A line of passwd(5). */
function parseUser(line: string): User | undefined {
  const [name, , uid, gid, , home] = line.trim().split(":");
  if (!name || !/^\d+$/.test(uid ?? "") || !/^\d+$/.test(gid ?? "")) return undefined;
  return { name, uid: Number(uid), gid: Number(gid), home: home || "/" };
}
