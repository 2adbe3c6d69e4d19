import { hash } from "node:crypto";
import { globSync, readFileSync, statSync, writeFileSync } from "node:fs";
import { join } from "node:path";

/** The SHA-256 digests of these files, in the form that `sha256sum --check` reads. */
export function digestsOf(folder: string, files: readonly string[]): string {
  return files
    .toSorted()
    .map((file) => `${hash("sha256", readFileSync(join(folder, file)))}  ${file}\n`)
    .join("");
}

/** The digest of the names and contents of all files in a folder. */
export function digestOfFolder(folder: string): string {
  return hash("sha256", digestsOf(folder, filesIn(folder)));
}

/** Writes the checksums of an unpacked archive, for `is_whole` in install.sh. */
export function writeChecksums(folder: string): void {
  const files = filesIn(folder).filter((path) => !["SHA256SUMS", "build", "lib/package.json"].includes(path));
  writeFileSync(join(folder, "SHA256SUMS"), digestsOf(folder, files));
}

function filesIn(folder: string): readonly string[] {
  return globSync("**", { cwd: folder }).filter((path) => statSync(join(folder, path)).isFile());
}
