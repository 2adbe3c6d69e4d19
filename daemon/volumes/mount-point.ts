import { readFileSync, writeFileSync } from "node:fs";
import { writeFile } from "node:fs/promises";
import { readMounts } from "../guarded-fs/mount-location.ts";
import { attempt } from "./attempt.ts";

/** A file system that is not in use is unmounted in this time, with what it has written. */
const UNMOUNT_MS_MAX = 5_000;
const ANSWER_MS_MAX = 10_000;
const FUSE_CONTROL = "/sys/fs/fuse/connections";
const isRoot = process.getuid?.() === 0;

export function isMounted(target: string): boolean {
  return readMounts().has(target);
}

/** The folders at or below this one on which something is mounted, the innermost first. */
export function mountsBelow(folder: string): readonly string[] {
  const below = [...readMounts().keys()].filter((path) => path === folder || path.startsWith(`${folder}/`));
  return below.toSorted((a, b) => b.length - a.length);
}

/**
 * Binds a folder to itself. So it is a mount of its own, and can be shared whatever holds for the file system around it:
 * containers see what is mounted below it later (mount_namespaces(7)). It is read-only, so that nothing is written beside
 * a volume, or in its place while it is not mounted.
 */
export async function bindRoot(folder: string): Promise<void> {
  if (!isRoot || isMounted(folder)) return;
  for (const words of [["--bind", folder], ["--make-shared"], ["-o", "remount,bind,ro"]])
    await attempt(["mount", ...words, folder], UNMOUNT_MS_MAX);
}

/** Whether the file system says what is in its folder; else why not. */
export async function lookInto(target: string, msMax = ANSWER_MS_MAX): Promise<string | null> {
  const found = await attempt(["find", target, "-mindepth", "1", "-maxdepth", "1", "-print", "-quit"], msMax);
  if (found === null) return `it does not answer within ${msMax / 1_000} s`;
  return found.code === 0 ? null : found.said.replace(/^find: .*: /, "");
}

export async function isEmpty(target: string): Promise<boolean> {
  const script = 'find "$0" -mindepth 1 -maxdepth 1 -print -quit | grep -q .';
  return (await attempt(["/bin/sh", "-c", script, target], ANSWER_MS_MAX))?.code === 1;
}

/**
 * Unmounts what is mounted there, however many times. What is still in use stays reachable for its users, and for nobody
 * else.
 */
export async function unmount(target: string): Promise<void> {
  while (isMounted(target)) {
    const done = await attempt(unmountCommand([], target), UNMOUNT_MS_MAX);
    if (done?.code === 0) continue;
    const left = await attempt(unmountCommand(["--lazy"], target), UNMOUNT_MS_MAX);
    if (left?.code !== 0) return;
  }
}

function unmountCommand(options: readonly string[], target: string): readonly string[] {
  if (!isRoot) return ["fusermount3", "-u", ...(options.length === 0 ? [] : ["-z"]), target];
  // Without looking at the path, which may hang.
  return ["umount", "--internal-only", "--no-canonicalize", ...options, target];
}

/** Ends all waiting for a FUSE file system whose server does not do that itself (Documentation/filesystems/fuse.rst). */
export async function abortConnection(target: string): Promise<void> {
  const minor = readMounts().get(target)?.device.split(":")[1];
  if (minor === undefined || !isRoot) return;
  if (!readFileSync("/proc/self/mounts", "utf8").includes(` ${FUSE_CONTROL} `))
    await attempt(["mount", "-t", "fusectl", "none", FUSE_CONTROL], UNMOUNT_MS_MAX);
  await writeFile(`${FUSE_CONTROL}/${minor}/abort`, "1").catch(() => undefined);
}

/** For files that are opened from now on (the kernel's sysfs-class-bdi). */
export function setReadAhead(target: string, kiB: number): void {
  const device = readMounts().get(target)?.device;
  try {
    writeFileSync(`/sys/class/bdi/${device}/read_ahead_kb`, String(kiB));
  } catch {
    // Only root may, and it only changes the speed.
  }
}

/** Removes the empty folders in which volumes were mounted. Whatever is still mounted there stays untouched. */
export async function removeFolders(root: string): Promise<void> {
  if (mountsBelow(root).length > 0) return;
  const words = [root, "-xdev", "-depth", "-type", "d", "-empty", "-delete"];
  await attempt(["find", ...words], ANSWER_MS_MAX);
}
