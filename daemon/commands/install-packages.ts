import { runCommand } from "../../runtime/run-command.ts";
import { whyNoRclone } from "../buckets/rclone-version.ts";
import { adminPath } from "../executor/processes/system-programs.ts";
import { hasFuse, hasSharingPrograms, SHARING_PACKAGES } from "../volumes/kinds.ts";

const INSTALL_MS_MAX = 240_000;

/**
 * A new machine may have no package lists, or be installing its updates. Removing a package that conflicts, such
 * as fuse 2, is left to the operator. RHEL has sshfs and rclone in EPEL, and sftp-server with the ssh server that every VM has.
 */
const SCRIPT = `if command -v apt-get >/dev/null; then
  apt="apt-get -qy -o DPkg::Lock::Timeout=60 -o Acquire::Retries=0 -o Acquire::http::Timeout=10"
  install="$apt install --no-install-recommends --no-remove --no-upgrade $1"
  $install || { $apt update; $install; }
elif command -v dnf >/dev/null; then dnf -qy install $2
else echo "there is neither apt-get nor dnf" >&2; fi`;

type Say = (line: string) => void;

/** Installs what shared folders and buckets need. A node is of use without either, so a failure is only reported. */
export async function installPackages(say: Say): Promise<void> {
  await installSharing(say);
  await installRclone(say);
}

async function installSharing(say: Say): Promise<void> {
  const without = "Jobs with --shared will not run on this machine";
  if (!hasFuse()) return say(`${without}: it needs /dev/fuse, and permission to mount.`);
  if (hasSharingPrograms()) return;
  say("Installing sshfs and sftp-server, for jobs with --shared.");
  const why = await install({ apt: SHARING_PACKAGES.join(" "), dnf: "fuse-sshfs" });
  if (hasSharingPrograms()) return;
  say(`${without} until you install ${SHARING_PACKAGES.join(" and ")}${why ? `: ${why}` : "."}`);
}

async function installRclone(say: Say): Promise<void> {
  if (whyNoRclone() === undefined) return;
  say("Installing rclone, for buckets.");
  const why = await install({ apt: "rclone", dnf: "rclone" });
  const cure = whyNoRclone();
  if (cure !== undefined) say(`This machine cannot use buckets yet${why ? ` (${why})` : ""}: ${cure}`);
}

/** Resolves with the package manager's last complaint, if it has one. */
async function install({ apt, dnf }: Readonly<Record<"apt" | "dnf", string>>): Promise<string | undefined> {
  const env = {
    ...process.env,
    PATH: adminPath,
    DEBIAN_FRONTEND: "noninteractive",
    NEEDRESTART_SUSPEND: "1",
  };
  const end = await runCommand("/bin/sh", ["-c", SCRIPT, "sh", apt, dnf], { timeoutMs: INSTALL_MS_MAX, env });
  if (end.kind === "exited") return end.stderr.trim().split("\n").at(-1);
  return end.kind === "failed" ? end.reason : undefined;
}
