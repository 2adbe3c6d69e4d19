import { files } from "../guarded-fs/files.ts";

/**
 * Changes the working folder and PATH that this process has inherited, because they may be on a file system that hangs
 * one day. A shell looks at the folder in which it is started. Starting a program blocks this process until all earlier
 * folders of PATH have answered (uv_spawn of libuv).
 */
export function leaveSurroundings(): void {
  process.chdir("/");
  delete process.env["PWD"];
  const folders = process.env["PATH"]?.split(":").filter((folder) => folder !== "") ?? [];
  if (folders.length === 0) return;
  const isOwn = (folder: string): boolean => files.ownPath(folder) !== null;
  process.env["PATH"] = [...folders.filter(isOwn), ...folders.filter((folder) => !isOwn(folder))].join(":");
}
