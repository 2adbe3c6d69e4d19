import { spawnSync } from "node:child_process";
import { closeSync, openSync } from "node:fs";

/** Why this process cannot mount; null if it can. */
export const whyNoMounts = process.getuid?.() === 0 ? null : "only root can mount";

/** Mounts `source` on `folder`, which then counts as another file system. Returns a function that unmounts it. */
export function bind(source: string, folder: string): () => void {
  mount(["--bind", source, folder]);
  return () => unmount(folder);
}

/** Mounts a file system whose server never answers, like a dead one. Returns a function that unmounts it. */
export function hang(folder: string): () => void {
  const server = openSync("/dev/fuse", "r+");
  mount(["-i", "-t", "fuse", "-o", "fd=3,rootmode=40000,user_id=0,group_id=0", "hangs", folder], server);
  return () => {
    // The kernel then tells all waiting processes that the file system is gone.
    closeSync(server);
    unmount(folder);
  };
}

function mount(words: readonly string[], server?: number): void {
  const { status, stderr } = spawnSync("mount", words, { stdio: ["ignore", "ignore", "pipe", server] });
  if (status !== 0) throw new Error(`mount ${words.join(" ")}: ${stderr.toString()}`);
}

function unmount(folder: string): void {
  spawnSync("umount", ["--lazy", folder]);
}
