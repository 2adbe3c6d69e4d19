import { existsSync } from "node:fs";
import { dirname, join } from "node:path";

/** The files by which an unpacked archive is known. `install.sh` needs them all. */
const PARTS_OF_ARCHIVE = ["install.sh", "build", "bin/gpumeshd"];

/**
 * The unpacked archive that this process runs from, which has its own Node in `bin`. Null for a checkout or an npm
 * package.
 */
export function installedFolder(program = process.execPath): string | null {
  const folder = dirname(dirname(program));
  return PARTS_OF_ARCHIVE.every((part) => existsSync(join(folder, part))) ? folder : null;
}
