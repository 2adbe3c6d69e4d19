import { execFile } from "node:child_process";
import { existsSync, mkdirSync, renameSync, rmSync } from "node:fs";
import { join } from "node:path";
import { promisify } from "node:util";

const FOLDER = "/var/cache/gpumesh-tests";
const archive = join(FOLDER, "open-mpi.tar");
/** Debian's package installs an ssh client. The image must not have one, so that a job cannot fall back on it. */
const LEFT = [
  "./dev/*",
  "./usr/bin/ssh*",
  "./usr/share/doc",
  "./usr/share/locale",
  "./var/cache/apt",
  "./var/lib/apt",
];

/**
 * A tar archive with the files of Debian 12 and Open MPI, for an image. Each machine makes it once, which takes two
 * minutes and needs the network.
 */
export async function openMpiFiles(): Promise<string> {
  if (existsSync(archive)) return archive;
  const run = promisify(execFile);
  const root = join(FOLDER, "root");
  const next = `${archive}.next`;
  rmSync(root, { recursive: true, force: true });
  mkdirSync(root, { recursive: true });
  await run("debootstrap", ["--variant=minbase", "--include=openmpi-bin", "bookworm", root]);
  await run("tar", ["-C", root, "-cf", next, ...LEFT.map((path) => `--exclude=${path}`), "."]);
  renameSync(next, archive);
  rmSync(root, { recursive: true });
  return archive;
}
