import { isOfPool } from "../../model/job/volume.ts";
import { runAs } from "../executor/run-as.ts";
import type { Tool } from "./tool.ts";

const BIND =
  'mount --no-canonicalize --bind -- "$0" "$1" && { [ -z "$2" ] || mount -o remount,bind,ro -- "$1"; }';

/**
 * Enters a folder with a user's rights, and runs a script there as root. The path is resolved once, so the user cannot
 * swap a link after the check. Only the effective ids change, so the user cannot trace this process either.
 */
const ENTER_AS_USER = `const [uid, gid, name, folder, ...words] = process.argv.slice(1);
if (name === "") process.setgroups([]); else process.initgroups(name, Number(gid));
process.setegid(Number(gid));
process.seteuid(Number(uid));
try { process.chdir(folder); } catch (error) { console.error(error.message); process.exit(1); }
process.seteuid(0);
process.setegid(0);
process.execve("/bin/sh", ["sh", "-c", ...words], process.env);`;

/** A folder of the node. */
export const folderOfNode: Tool = {
  programs: ["mount"],
  fileSystem: "",
  packages: ["mount"],
  mounting: async (volume, _password, { target, userName }) => {
    const as = runAs(userName);
    const rest = [target, volume.readOnly === true ? "ro" : ""];
    if (as.kind === "daemon" || isOfPool(volume))
      return { argv: ["/bin/sh", "-c", BIND, volume.source, ...rest], keepsRunning: false };
    if (as.kind === "refused") throw new Error(as.reason);
    const { uid, gid, name, isOfMesh } = as.user;
    const enter = [
      process.execPath,
      "--no-warnings",
      "-e",
      ENTER_AS_USER,
      "--",
      String(uid),
      String(gid),
      isOfMesh ? "" : name,
    ];
    return { argv: [...enter, volume.source, BIND, "/proc/self/cwd", ...rest], keepsRunning: false };
  },
};
