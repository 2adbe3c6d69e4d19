import { randomUUID } from "node:crypto";
import { existsSync, mkdirSync, readFileSync } from "node:fs";
import { basename, join } from "node:path";
import { writeDurablySync } from "../../runtime/node-files.ts";
import type { DataFolder } from "./data-folder.ts";

const STAND_IN_FOLDER = "fake-gpus";

/** Gives the daemon of this folder GPUs that exist only in the answers of a stand-in for nvidia-smi. */
export function writeFakeGpus(folder: DataFolder, count: number): void {
  const dir = standInFolder(folder);
  mkdirSync(dir, { recursive: true });
  const script = readFileSync(new URL("./fake-nvidia-smi.sh", import.meta.url));
  writeDurablySync(join(dir, "nvidia-smi"), script, 0o755);
  writeDurablySync(
    join(dir, "uuids"),
    Array.from({ length: count }, () => `GPU-${randomUUID()}\n`).join(""),
    0o644,
  );
}

export function countFakeGpus(folder: DataFolder): number {
  const file = join(standInFolder(folder), "uuids");
  return existsSync(file) ? readFileSync(file, "utf8").split("\n").length - 1 : 0;
}

/**
 * If the folder has fake GPUs, changes PATH so that they hide the machine's own. A pool's machine inherits PATH from the
 * daemon that started it, and must not report that one's GPUs.
 */
export function useFakeGpus(folder: DataFolder, env: NodeJS.ProcessEnv): void {
  const own = countFakeGpus(folder) > 0 ? [standInFolder(folder)] : [];
  const inherited = (env["PATH"] ?? "/usr/bin:/bin").split(":");
  const kept = inherited.filter((dir) => basename(dir) !== STAND_IN_FOLDER);
  if (own.length > 0 || kept.length < inherited.length) env["PATH"] = [...own, ...kept].join(":");
}

function standInFolder(folder: DataFolder): string {
  return join(folder.path, STAND_IN_FOLDER);
}
