/** The user database of this machine. */
import { spawnSync } from "node:child_process";
import { readFileSync } from "node:fs";

export interface PasswdEntry {
  readonly name: string;
  readonly uid: number;
  readonly gid: number;
  readonly home: string;
}

const LOOK_UP_MS_MAX = 2_000;
/** The default of UID_MIN in login.defs(5). */
const REGULAR_UID_FIRST = 1_000;
const NOBODY_UID = 65_534;

/** By name or uid. Undefined for a user that this machine does not know. */
export function findPasswdEntry(name: string): PasswdEntry | undefined {
  const local = readFileSync("/etc/passwd", "utf8").split("\n").map(parseEntry);
  const found = local.find((user) => user?.name === name || String(user?.uid) === name);
  return found ?? parseEntry(lookUp(name));
}

/** Whether the name is that of root, of a service or of nobody on this machine. */
export function isSystemAccount(name: string): boolean {
  const uid = findPasswdEntry(name)?.uid;
  return uid !== undefined && (uid < REGULAR_UID_FIRST || uid === NOBODY_UID);
}

/** Only the system's resolver knows the users of a directory service. */
function lookUp(name: string): string {
  const answer = spawnSync("getent", ["passwd", name], { encoding: "utf8", timeout: LOOK_UP_MS_MAX });
  return answer.status === 0 ? answer.stdout : "";
}

/** A line of passwd(5). */
function parseEntry(line: string): PasswdEntry | undefined {
  const [name, , uid, gid, , home] = line.trim().split(":");
  if (!name || !/^\d+$/.test(uid ?? "") || !/^\d+$/.test(gid ?? "")) return undefined;
  return { name, uid: Number(uid), gid: Number(gid), home: home || "/" };
}
