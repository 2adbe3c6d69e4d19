import { chmodSync, cpSync, mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { writeBundle } from "../../package/bundle.ts";
import { repositoryRoot } from "../machine.ts";
import { BUNDLE_VARIABLE } from "../../package/programs.fixture.ts";

const PROVIDERS = "examples/providers";

/** Makes the programs for the tests of this process's children. They go when this process ends. */
export async function packPrograms(): Promise<void> {
  const folder = mkdtempSync(join(tmpdir(), "gpumesh-programs-"));
  process.once("exit", () => rmSync(folder, { recursive: true, force: true }));
  // Jobs may run as any user.
  chmodSync(folder, 0o755);
  await writeBundle(folder);
  cpSync(join(repositoryRoot, PROVIDERS), join(folder, PROVIDERS), { recursive: true });
  process.env[BUNDLE_VARIABLE] = folder;
}
