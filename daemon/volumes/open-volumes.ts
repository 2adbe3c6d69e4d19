import { mkdirSync } from "node:fs";
import { join } from "node:path";
import { fileURLToPath } from "node:url";
import type { Logger } from "../../runtime/logger.ts";
import { ProcessExecutor } from "../executor/process-executor.ts";
import { findTmpfs } from "../executor/shim/deadline-file.ts";
import { Volumes } from "./volumes.ts";

const program = fileURLToPath(new URL("../main.js", import.meta.url));

/** What mounts the volumes of this node's jobs. Its programs are apart from those of the jobs, and end after them. */
export function openVolumes(
  { path: dataFolder, scratch }: { readonly path: string; readonly scratch: string },
  cgroupBaseName: string,
  log: Logger,
): Volumes {
  const own = join(scratch, "volume-files");
  mkdirSync(own, { recursive: true, mode: 0o700 });
  const name = `${cgroupBaseName}/volumes`;
  return new Volumes({
    executor: new ProcessExecutor({ stateDir: join(own, "executor"), cgroupBaseName: name }),
    roots: join(scratch, "volumes"),
    folder: join(own, "parts"),
    privateFolder: join(findTmpfs() ?? own, name, "private"),
    otherNodes: [process.execPath, program, "mount-folder", "--data", dataFolder],
    log,
  });
}
