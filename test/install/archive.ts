import { execFileSync as run } from "node:child_process";
import { chmodSync, cpSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { writeChecksums } from "../../package/digest.ts";
import { repositoryRoot } from "../machine.ts";
import type { CleanMachine } from "./clean-machines.ts";

/** Makes the unpacked archive of a checkout in a new folder below `parent`. */
export function makeArchive(checkout = repositoryRoot, parent = "/var/tmp"): string {
  const folder = mkdtempSync(join(parent, "gm-archive-"));
  // A copy keeps this mode, and a contributor runs the CLI from one.
  chmodSync(folder, 0o755);
  run(process.execPath, ["package/main.ts", "--folder", folder], { cwd: checkout });
  return folder;
}

/** The line for further machines in the output of `install.sh init`. */
export function joinLineIn(output: string): string {
  const line = /^ {2}(curl .* \| sudo sh -s -- join .*)$/m.exec(output)?.[1];
  if (line === undefined) throw new Error(`there is no line for other machines: ${output}`);
  return line;
}

/** Copies the unpacked archive to the machine as another build, after `change`: to the folder /srv/NAME. */
export function copyBuild(
  archive: string,
  machine: CleanMachine,
  name: string,
  change: (folder: string) => void = () => undefined,
): void {
  const folder = `${archive}-${name}`;
  cpSync(archive, folder, { recursive: true });
  const [version = ""] = readFileSync(join(folder, "build"), "utf8").split(" ");
  writeFileSync(join(folder, "build"), `${version} ${name}\n`);
  change(folder);
  writeChecksums(folder);
  machine.copyIn(folder, `/srv/${name}`);
  rmSync(folder, { recursive: true });
}
