import { execFile } from "node:child_process";
import { existsSync, readdirSync, renameSync } from "node:fs";
import { basename, join } from "node:path";
import { nameFolder } from "../buckets/remote-options.ts";
import { adminPath } from "../executor/processes/system-programs.ts";
import type { Mounting, VolumePaths, Tool } from "./tool.ts";

/** All tools that mount by rclone need these. */
export const RCLONE_NEEDS = {
  programs: ["rclone", "fusermount3"],
  fileSystem: "fuse",
  packages: ["rclone", "fuse3"],
} as const;

/** The name of the remote that this daemon defines itself. */
export const OWN_REMOTE = "volume";
/** The listing of a file is its own name. */
const LISTS_ITSELF = 'rclone lsf --config "$1" -- "$2" | grep -qxF -- "$3"';
const isRoot = process.getuid?.() === 0;

/** Any remote of rclone. Its configuration file is the volume's password, because it contains passwords. */
export const rcloneRemote: Tool = {
  ...RCLONE_NEEDS,
  mounting: async ({ source, readOnly }, password, place) => ({
    // See `nameFolder`. After the colon, a slash would turn the home folder of SFTP into the root.
    ...rcloneMounting(source.replace(/(?<![:/])$/, "/"), readOnly, place),
    file: password,
  }),
};

/**
 * Mounts a remote of the type that the options describe. rclone shows a bucket that does not exist as an empty folder.
 *
 * The options go through a file. rclone would name its cache after a hash of options from the environment (fs/newfs.go),
 * and some differ each time. The next mount would then miss the files that this one has not uploaded.
 */
export function remoteMountCommand(
  options: Readonly<Record<string, string>>,
  path: string,
  readOnly: boolean | undefined,
  place: VolumePaths,
): Mounting {
  const [bucket = ""] = path.split("/");
  const folder = nameFolder(OWN_REMOTE, path);
  adoptHashedCache(place.cache);
  return {
    ...rcloneMounting(folder, readOnly, place),
    file: `[${OWN_REMOTE}]\n${Object.entries(options).map(configLine).join("")}`,
    existence: ["rclone", "lsf", "--config", place.file, "--max-depth", "1", `${OWN_REMOTE}:${bucket}`],
  };
}

/** rclone takes the text between the first and the last backtick of a line as the value. */
function configLine([name, value]: readonly [string, string]): string {
  if (/[\n\r]/.test(value)) throw new Error(`its ${name} contains a line break; remove that`);
  return value === "" ? "" : `${name} = \`${value}\`\n`;
}

/** Takes over a cache whose name has the hash of its options, such as `vfs/volume{Ab3_x}`. */
function adoptHashedCache(cache: string): void {
  for (const folder of [join(cache, "vfs"), join(cache, "vfsMeta")]) {
    const [only, ...others] = existsSync(folder) ? readdirSync(folder) : [];
    if (only?.startsWith(`${OWN_REMOTE}{`) && others.length === 0)
      renameSync(join(folder, only), join(folder, OWN_REMOTE));
  }
}

/**
 * Files are uploaded a second after they are closed, and changes of other nodes are seen after 5 s. Every file can be
 * executed, because rclone ignores chmod.
 */
function rcloneMounting(
  remote: string,
  readOnly: boolean | undefined,
  { target, cache, cacheMiB, file, user }: VolumePaths,
): Mounting {
  const argv = ["rclone", "mount", remote, target, "--config", file, "--cache-dir", cache];
  argv.push(
    "--vfs-cache-mode",
    "full",
    "--vfs-cache-max-size",
    `${cacheMiB}M`,
    "--vfs-write-back",
    "1s",
    "--allow-non-empty",
  );
  argv.push("--dir-cache-time", "5s", "--poll-interval", "0", "--use-server-modtime");
  argv.push("--uid", String(user.uid), "--gid", String(user.gid), "--umask", "0");
  argv.push("--dir-perms", "0777", "--file-perms", "0777");
  argv.push("--contimeout", "15s", "--timeout", "1m");
  if (isRoot) argv.push("--allow-other");
  if (readOnly === true) argv.push("--read-only");
  const asFile = remote.replace(/\/$/, "");
  const fileTest = ["/bin/sh", "-c", LISTS_ITSELF, "sh", file, asFile, basename(asFile)];
  return { argv, fileTest, keepsRunning: true };
}

/** The form in which rclone expects passwords in its configuration. */
export function obscure(password: string): Promise<string> {
  return new Promise((resolve, reject) => {
    const child = execFile("rclone", ["obscure", "-"], { env: { PATH: adminPath } }, (error, stdout) =>
      error === null ? resolve(stdout.trim()) : reject(error),
    );
    child.stdin?.end(password);
  });
}
