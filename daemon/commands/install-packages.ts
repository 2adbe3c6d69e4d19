import { runCommand } from "../../runtime/run-command.ts";
import { adminPath } from "../executor/processes/system-programs.ts";
import { hasFuse, hasSharingPrograms, SHARING_PACKAGES } from "../volumes/kinds.ts";

const INSTALL_MS_MAX = 240_000;

/**
 * A new machine may have no package lists, or be installing its updates. Removing a package that conflicts, such
 * as fuse 2, is left to the operator. RHEL has sshfs in EPEL, and sftp-server with the ssh server that every VM has.
 */
const SCRIPT = `if command -v apt-get >/dev/null; then
  apt="apt-get -qy -o DPkg::Lock::Timeout=60 -o Acquire::Retries=0 -o Acquire::http::Timeout=10"
  install="$apt install --no-install-recommends --no-remove --no-upgrade ${SHARING_PACKAGES.join(" ")}"
  $install || { $apt update; $install; }
elif command -v dnf >/dev/null; then dnf -qy install fuse-sshfs
else echo "there is neither apt-get nor dnf" >&2; fi`;

/** Installs what jobs with `--shared` need. A node is of use without it, so a failure is only reported. */
export async function installSharingPackages(say: (line: string) => void): Promise<void> {
  const without = "Jobs with --shared will not run on this machine";
  if (!hasFuse()) return say(`${without}: it needs /dev/fuse, and permission to mount.`);
  if (hasSharingPrograms()) return;
  say("Installing sshfs and sftp-server, for jobs with --shared.");
  const env = {
    ...process.env,
    PATH: adminPath,
    DEBIAN_FRONTEND: "noninteractive",
    NEEDRESTART_SUSPEND: "1",
  };
  const end = await runCommand("/bin/sh", ["-c", SCRIPT], { timeoutMs: INSTALL_MS_MAX, env });
  if (hasSharingPrograms()) return;
  const why =
    end.kind === "exited" ? end.stderr.trim().split("\n").at(-1) : end.kind === "failed" && end.reason;
  say(`${without} until you install ${SHARING_PACKAGES.join(" and ")}${why ? `: ${why}` : "."}`);
}
