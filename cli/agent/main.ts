import { closeSync, existsSync, readdirSync, readFileSync, rmSync } from "node:fs";
import { registerHooks } from "node:module";
import { fileURLToPath } from "node:url";
import { fileVersion, findAddress } from "./address.ts";
import { startLockPath } from "./start.ts";

const O_CLOEXEC = 0o2000000;

/** Makes this process the agent. SIGTERM lets its commands finish; a second one does not. */
export async function becomeAgent(): Promise<void> {
  closeInheritedFiles();
  const address = findAddress();
  if (address === null) return;
  const isOutdated = watchProgram();
  const { serveCommands } = await import("./server.ts");
  process.once("SIGTERM", await serveCommands(address, isOutdated));
  rmSync(startLockPath(address), { force: true });
}

/** The agent must not hold a script's lock or pipe, as in `(flock 200; ...) 200>lock`. Node's own files close on exec. */
function closeInheritedFiles(): void {
  for (const fd of readdirSync("/proc/self/fdinfo").map(Number)) {
    const info = `/proc/self/fdinfo/${fd}`;
    if (fd <= 2 || !existsSync(info)) continue;
    const flags = /^flags:\s*(\d+)/m.exec(readFileSync(info, "utf8"))?.[1];
    if (flags !== undefined && (Number.parseInt(flags, 8) & O_CLOEXEC) === 0) closeSync(fd);
  }
}

/** Returns a test of whether the program was changed or uninstalled. A bundle changes whole, a checkout file by file. */
function watchProgram(): () => boolean {
  const versions = new Map([[import.meta.filename, fileVersion(import.meta.filename)]]);
  if (import.meta.filename.endsWith(".ts"))
    registerHooks({
      load(url, context, nextLoad) {
        if (url.endsWith(".ts")) versions.set(fileURLToPath(url), fileVersion(fileURLToPath(url)));
        return nextLoad(url, context);
      },
    });
  return () => versions.entries().some(([path, version]) => fileVersion(path) !== version);
}
