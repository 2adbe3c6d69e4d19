import { execFile } from "node:child_process";
import { existsSync, mkdirSync, renameSync, rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { promisify } from "node:util";

const FOLDER = "/var/cache/gpumesh-tests/debian-systemd";
/** What the images of clouds have too. They have neither Node nor npm. */
const PACKAGES = "curl,dbus,libpam-systemd,openssh-client,openssh-server,sudo,systemd-sysv";
/** The user of the machines, who may use sudo. */
export const USER_NAME = "ann";

/**
 * The root file system of a new Debian 12 machine. Do not change it; see `CleanMachines`. Each machine makes it once, which
 * takes two minutes and needs the network.
 */
export async function cleanDebian(): Promise<string> {
  if (existsSync(FOLDER)) return FOLDER;
  const run = promisify(execFile);
  const next = `${FOLDER}.next`;
  rmSync(next, { recursive: true, force: true });
  mkdirSync(next, { recursive: true });
  await run("debootstrap", ["--variant=minbase", `--include=${PACKAGES}`, "bookworm", next]);
  await run("chroot", [next, "useradd", "--create-home", "--shell", "/bin/bash", USER_NAME]);
  writeFileSync(join(next, "etc/sudoers.d", USER_NAME), `${USER_NAME} ALL=(ALL) NOPASSWD:ALL\n`, {
    mode: 0o440,
  });
  renameSync(next, FOLDER);
  return FOLDER;
}
