import { execFile } from "node:child_process";
import { mkdir, rename, stat } from "node:fs/promises";
import { dirname, join, relative } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { errorMessage } from "../../runtime/errors.ts";
import { ifExists } from "../../runtime/if-exists.ts";
import { systemPath } from "../executor/processes/system-programs.ts";

/** A node that is short of memory or processes may not start grep for a while. */
const TRIES_MAX = 5;
const RETRY_MS = 500;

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

/**
 * Call it between two rclones. If the first died while it wrote a note, the next would delete that file. It cannot be
 * uploaded either, because it may be a partial download. So it moves out of rclone's sight, and stays unsaved.
 */
export async function setAsideDoubtfulFiles(cache: string): Promise<void> {
  const notes = join(cache, "vfsMeta");
  for (const note of await filesWithout('"Dirty"', notes)) {
    const [remote = "", ...path] = relative(notes, note).split("/");
    for (const folder of [join(cache, "vfs"), notes]) {
      const target = join(folder, "{doubtful}", ...path);
      await mkdir(dirname(target), { recursive: true });
      // A note may have no copy yet.
      if ((await ifExists(rename(join(folder, remote, ...path), target))) === null) break;
    }
  }
}

/** The file names may contain anything but NUL. Rejects if grep cannot finish, because no names would mean "all saved". */
async function filesWithout(text: string, folder: string): Promise<readonly string[]> {
  for (let tries = 1; ; tries++) {
    try {
      return await grep(["-rLZF", "--", text, folder]);
    } catch (error) {
      if (tries === TRIES_MAX)
        throw new Error(`cannot look for unsaved files in ${folder}: ${errorMessage(error)}`, {
          cause: error,
        });
      await sleep(RETRY_MS);
    }
  }
}

function grep(words: readonly string[]): Promise<readonly string[]> {
  const options = { env: { PATH: systemPath }, maxBuffer: 2 ** 28, encoding: "utf8" } as const;
  return new Promise((resolve, reject) => {
    execFile("grep", words, options, (error, stdout) => {
      // It exits with 1 if no file has the text, and with 2 if a file is removed while it reads.
      if (error !== null && error.code !== 1 && error.code !== 2) reject(error);
      else resolve(stdout.split("\0").filter((name) => name !== ""));
    });
  });
}
