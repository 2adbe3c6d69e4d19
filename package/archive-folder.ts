import { cpSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import type { Bundle } from "./bundle.ts";
import { packClient } from "./client-package.ts";
import { digestOfFolder, writeChecksums } from "./digest.ts";
import { copyManual } from "./manual.ts";
import { blake3Package, platformPackage, type Arch } from "./node-package.ts";
import { noticesOf } from "./notices.ts";

const root = join(import.meta.dirname, "..");

/**
 * Writes what the archive for these machines holds. It runs from any place, without Node or npm.
 *
 * @param work a folder for temporary files
 */
export async function writeArchiveFolder(
  folder: string,
  arch: Arch,
  bundle: Bundle,
  work: string,
): Promise<void> {
  const node = platformPackage(`node-linux-${arch}`, work);
  const blake3 = platformPackage(blake3Package(arch), work);
  const other = arch === "x64" ? "arm64" : "x64";
  const isWanted = (path: string): boolean =>
    !path.endsWith(`/linux-${other}`) && !path.endsWith("/node_modules");
  cpSync(bundle.folder, join(folder, "lib"), { recursive: true, filter: isWanted });
  cpSync(blake3, join(folder, "lib/node_modules", blake3Package(arch)), { recursive: true });
  cpSync(join(node, "bin/node"), join(folder, "bin/node"));
  for (const program of ["gpumesh", "gpumeshd"])
    cpSync(join(root, "package/start.sh"), join(folder, "bin", program));
  for (const file of ["install.sh", "LICENSE"]) cpSync(join(root, file), join(folder, file));
  copyManual(root, folder);
  cpSync(await packClient(bundle, work), join(folder, "client.tgz"));
  writeFileSync(join(folder, "NOTICES"), noticesOf([...bundle.packages, node, blake3]));
  writeChecksums(folder);
  writeFileSync(join(folder, "build"), `${bundle.version} ${digestOfFolder(folder).slice(0, 12)}\n`);
}
