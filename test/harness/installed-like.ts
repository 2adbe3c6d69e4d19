import { chmodSync, readFileSync, writeFileSync } from "node:fs";
import { dirname, join } from "node:path";
import type { TestDaemon } from "./test-daemon.ts";

/**
 * Gives a test daemon what the installer gives to one: an HTTPS port, and a data folder whose parents everybody may go
 * through, so that jobs can run as nobody.
 */
export function makeInstalledLike({ folder }: TestDaemon): void {
  chmodSync(dirname(folder), 0o711);
  const config = join(folder, "daemon.json");
  const settings = JSON.parse(readFileSync(config, "utf8")) as object;
  writeFileSync(config, JSON.stringify({ ...settings, httpPort: 7481 }));
}
