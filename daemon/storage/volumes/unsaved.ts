import { execFile } from "node:child_process";
import { stat } from "node:fs/promises";
import { join, relative } from "node:path";
import { systemPath } from "../../executor/processes/system-programs.ts";

export interface UnsavedFile {
  /** The path in the volume. */
  readonly path: string;
  /** Its only copy. */
  readonly copy: string;
  readonly bytes: number;
}

/**
 * The files in rclone's cache that are not uploaded yet. rclone notes that beside each file with the first write
 * (`Dirty` of `Info` in vfs/vfscache/item.go), so it is known after the death of rclone too.
 *
 * rclone empties a note before it writes it again, also when a file is closed (`_save` there). So a file counts as
 * uploaded only if its note says so.
 */
export async function unsavedFiles(cache: string): Promise<readonly UnsavedFile[]> {
  const notes = join(cache, "vfsMeta");
  const found = await filesWithout('"Dirty": false', notes);
  const files = found.map(async (note) => {
    const copy = join(cache, "vfs", relative(notes, note));
    const bytes = await stat(copy).then(
      ({ size }) => size,
      () => 0,
    );
    // The first folders name the remote.
    return { path: relative(notes, note).split("/").slice(1).join("/"), copy, bytes };
  });
  return Promise.all(files);
}

/** The file names may contain anything but NUL. */
function filesWithout(text: string, folder: string): Promise<readonly string[]> {
  const words = ["-rLZF", "--", text, folder];
  const options = { env: { PATH: systemPath }, maxBuffer: 2 ** 28, encoding: "utf8" } as const;
  return new Promise((resolve) => {
    // It also fails if no file has the text, or if a file is removed while it reads.
    execFile("grep", words, options, (_error, stdout) =>
      resolve(stdout.split("\0").filter((name) => name !== "")),
    );
  });
}
