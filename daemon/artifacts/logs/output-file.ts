import { constants } from "node:fs";
import { FileSystemHangs } from "../../guarded-fs/file-child.ts";
import { files, type OpenFile } from "../../guarded-fs/files.ts";

/** Where a command writes its output, for readers. */
export interface CommandLog {
  /** The name of the command in notices in its log: `12.1/task-0`. */
  readonly name: string;
  readonly stdoutPath: string;
  readonly stderrPath: string;
  /** The uid of the command's user; null where that is the daemon's own. */
  readonly owner: number | null;
  /** True once the command has ended: the files grow no more. */
  readonly ended: boolean;
}

/**
 * Opens the output of a command. The command's user owns the folder and may have put anything in the file's place. So a
 * file of another user counts as absent. The same holds for anything but a regular file, because a read could wait
 * forever.
 */
export async function openOutput(
  path: string,
  owner: number | null,
  access = constants.O_RDONLY,
): Promise<OpenFile | null> {
  const file = await files.open(path, access | constants.O_NONBLOCK);
  if (file === null) return null;
  const found = await file.facts();
  if (found.isFile && (owner === null || found.uid === owner)) return file;
  await file.close();
  return null;
}

/**
 * The size of a file in bytes; 0 if it cannot be seen.
 * @throws FileSystemHangs
 */
export async function fileSize(path: string): Promise<number> {
  const found = await files.look(path).catch((error: unknown) => {
    if (error instanceof FileSystemHangs) throw error;
    return null;
  });
  return found?.size ?? 0;
}
