import { closeSync, constants, fstatSync, openSync } from "node:fs";
import { hasErrorCode } from "../../../runtime/errors.ts";

/**
 * Opens one end of a command's named pipe without waiting. Null if there is no pipe, or if a writer finds no reader.
 * The user who owns the folder may have put something else in the pipe's place.
 *
 * @param owner uid that must own the pipe; null for this process's own
 */
export function openPipe(
  path: string,
  end: "reader" | "writer" | "both",
  owner: number | null,
): number | null {
  const { O_RDONLY, O_WRONLY, O_RDWR, O_NONBLOCK, O_NOFOLLOW } = constants;
  try {
    const fd = openSync(
      path,
      { reader: O_RDONLY, writer: O_WRONLY, both: O_RDWR }[end] | O_NONBLOCK | O_NOFOLLOW,
    );
    const found = fstatSync(fd);
    if (found.isFIFO() && (owner === null || found.uid === owner)) return fd;
    closeSync(fd);
  } catch (error) {
    if (hasErrorCode(error, "ENOENT", "ENXIO")) return null;
    throw error;
  }
  throw new Error(`${path} is not a named pipe owned by the command's user`);
}
