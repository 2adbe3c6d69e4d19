import { existsSync, mkdirSync, mkdtempSync, readdirSync, renameSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { basename, join, relative, resolve } from "node:path";
import { parseArgs } from "node:util";
import { errorMessage } from "../runtime/errors.ts";
import { packFolder } from "./archive.ts";
import { writeArchiveFolder } from "./archive-folder.ts";
import { writeBundle } from "./bundle.ts";
import { packClient } from "./client-package.ts";
import { digestsOf } from "./digest.ts";
import { writeNpmPackage } from "./npm-package.ts";
import { buildWheel, wheelName } from "./wheel.ts";

/**
 * `npm run package` makes what users install, in the folder `dist` or `--out DIR`: an archive for each kind of machine,
 * a package for npm, the clients, and their checksums. With `--folder DIR` it only writes what this machine's archive holds into the
 * empty folder DIR, which takes a tenth of the time.
 */
async function main(): Promise<void> {
  const { values } = parseArgs({ options: { folder: { type: "string" }, out: { type: "string" } } });
  // npm runs scripts in the package's folder, and says where the user called it.
  const { INIT_CWD: caller = "." } = process.env;
  if (values.folder === undefined) {
    const dist =
      values.out === undefined ? join(import.meta.dirname, "../dist") : resolve(caller, values.out);
    mkdirSync(dist, { recursive: true });
    await packAll(workFolder(dist), dist);
    return;
  }
  const folder = resolve(caller, values.folder);
  if (existsSync(folder) && readdirSync(folder).length > 0) throw new Error(`${folder} is not empty`);
  const arch = process.arch === "arm64" ? "arm64" : "x64";
  const work = workFolder(tmpdir());
  await writeArchiveFolder(folder, arch, await writeBundle(join(work, "bundle")), work);
}

/** Makes a folder that is removed when this process ends, also after Ctrl-C. */
function workFolder(parent: string): string {
  const work = mkdtempSync(join(parent, "gpumesh-package-"));
  process.once("exit", () => rmSync(work, { recursive: true, force: true }));
  for (const signal of ["SIGINT", "SIGTERM"] as const) process.once(signal, () => process.exit(1));
  return work;
}

async function packAll(work: string, dist: string): Promise<void> {
  const bundle = await writeBundle(join(work, "bundle"));
  const name = `gpumesh-${bundle.version}`;
  const files = [`${name}.tgz`];
  for (const arch of ["x64", "arm64"] as const) {
    const file = `${name}-linux-${arch}.tar.gz`;
    await writeArchiveFolder(join(work, arch, name), arch, bundle, work);
    await packFolder(join(work, arch), name, join(work, file));
    files.push(file);
  }
  writeNpmPackage(join(work, "package"), bundle);
  await packFolder(work, "package", join(work, `${name}.tgz`));
  writeFileSync(join(work, wheelName()), buildWheel());
  files.push(basename(await packClient(bundle, work)), wheelName());
  const sums = digestsOf(work, files);
  for (const file of files) renameSync(join(work, file), join(dist, file));
  writeFileSync(join(dist, "SHA256SUMS"), sums);
  process.stdout.write(files.map((file) => `${relative(".", join(dist, file))}\n`).join(""));
}

try {
  await main();
} catch (error) {
  process.stderr.write(`package: ${errorMessage(error)}\n`);
  process.exitCode = 1;
}
