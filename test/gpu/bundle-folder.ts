import { cpSync, renameSync, writeFileSync } from "node:fs";
import { basename, join } from "node:path";
import { repositoryRoot } from "../machine.ts";
import { makeArchive } from "../install/archive.ts";

/** Writes the unpacked bundle into a new folder. */
export function writeBundleFolder(folder: string): void {
  cpSync(join(import.meta.dirname, "bundled"), folder, {
    recursive: true,
    filter: (path) => basename(path) !== "__pycache__",
  });
  writeFileSync(join(folder, "package.json"), '{ "type": "module" }\n');
  renameSync(makeArchive(repositoryRoot, folder), join(folder, "gpumesh"));
}
