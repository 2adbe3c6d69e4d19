import { existsSync, mkdirSync, readFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { writeDurablySync } from "../../../runtime/node-files.ts";

const MARK = " # gpumesh";

/**
 * Lets fusermount3 mount below a folder; null takes that back. From 25.04 on, Ubuntu confines it to a few places, even
 * for root (nestybox/sysbox#947). Returns the profile if it must be loaded again.
 */
export function allowFuseMounts(folder: string | null, profiles = "/etc/apparmor.d"): string | null {
  const [profile, local] = [join(profiles, "fusermount3"), join(profiles, "local/fusermount3")];
  if (!existsSync(profile)) return null;
  const before = existsSync(local) ? readFileSync(local, "utf8") : "";
  const path = `"${folder?.replaceAll(/["\\*?[\]{}^@]/g, String.raw`\$&`)}/**"`;
  const rules = folder === null ? [] : [`mount fstype=fuse.* -> ${path},`, `umount ${path},`];
  const others = before.split(/(?<=\n)/).filter((line) => !line.trimEnd().endsWith(MARK));
  const after = [...rules.map((rule) => `${rule}${MARK}\n`), ...others].join("");
  if (after === before) return null;
  mkdirSync(dirname(local), { recursive: true });
  writeDurablySync(local, after, 0o644);
  return profile;
}
