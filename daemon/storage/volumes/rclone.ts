import { execFile } from "node:child_process";
import { adminPath } from "../../executor/processes/system-programs.ts";
import type { Mounting, VolumePaths, Tool } from "./tool.ts";

/** All tools that mount by rclone need these. */
export const RCLONE_NEEDS = {
  programs: ["rclone", "fusermount3"],
  fileSystem: "fuse",
  packages: "rclone fuse3",
} as const;

/** The name of the remote that this daemon defines itself. */
export const OWN_REMOTE = "volume";
const isRoot = process.getuid?.() === 0;

/** Any remote of rclone. Its configuration file is the volume's password, because it contains passwords. */
export const rcloneRemote: Tool = {
  ...RCLONE_NEEDS,
  mounting: async ({ source, readOnly }, password, place) => ({
    ...rcloneMounting(source, readOnly, place, ["--config", place.file]),
    file: password,
  }),
};

/**
 * Mounts a remote of the type that the options describe. rclone shows a bucket that does not exist as an empty folder. They go through the environment, where every value stands as it
 * is (rclone.org/docs/#config-file).
 */
export function remoteMountCommand(
  options: Readonly<Record<string, string>>,
  path: string,
  readOnly: boolean | undefined,
  place: VolumePaths,
): Mounting {
  const [bucket = ""] = path.split("/");
  const secrets = Object.fromEntries(
    Object.entries(options).map(([name, value]) => [
      `RCLONE_CONFIG_${OWN_REMOTE.toUpperCase()}_${name.toUpperCase()}`,
      value,
    ]),
  );
  const existence = ["rclone", "lsf", "--config", "", "--max-depth", "1", `${OWN_REMOTE}:${bucket}`];
  return {
    ...rcloneMounting(`${OWN_REMOTE}:${path}`, readOnly, place, ["--config", ""]),
    secrets,
    existence,
  };
}

/**
 * Files are uploaded a second after they are closed, and changes of other nodes are seen after 5 s. Every file can be
 * executed, because rclone ignores chmod.
 */
function rcloneMounting(
  remote: string,
  readOnly: boolean | undefined,
  { target, cache, cacheMiB, user }: VolumePaths,
  options: readonly string[],
): Mounting {
  const argv = ["rclone", "mount", remote, target, ...options, "--cache-dir", cache];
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
  return { argv, keepsRunning: true };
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
