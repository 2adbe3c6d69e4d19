import { randomUUID } from "node:crypto";
import { existsSync, mkdirSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import type { DataFolder } from "./data-folder.ts";

/** Gives the daemon of this folder GPUs that exist only in the answers of a stand-in for nvidia-smi. */
export function writeFakeGpus(folder: DataFolder, count: number): void {
  const dir = standInFolder(folder);
  mkdirSync(dir, { recursive: true });
  const script = readFileSync(new URL("./fake-nvidia-smi.sh", import.meta.url));
  writeFileSync(join(dir, "nvidia-smi"), script, { mode: 0o755 });
  writeFileSync(join(dir, "uuids"), Array.from({ length: count }, () => `GPU-${randomUUID()}\n`).join(""));
}

export function countFakeGpus(folder: DataFolder): number {
  const file = join(standInFolder(folder), "uuids");
  return existsSync(file) ? readFileSync(file, "utf8").split("\n").length - 1 : 0;
}

/** If the folder has fake GPUs, changes PATH so that they hide the machine's own. */
export function useFakeGpus(folder: DataFolder, env: NodeJS.ProcessEnv): void {
  if (countFakeGpus(folder) > 0) env["PATH"] = `${standInFolder(folder)}:${env["PATH"] ?? "/usr/bin:/bin"}`;
}

function standInFolder(folder: DataFolder): string {
  return join(folder.path, "fake-gpus");
}
