import { execFile, spawn } from "node:child_process";
import { once } from "node:events";
import type { Stats } from "node:fs";
import { mkdir, stat, type FileHandle } from "node:fs/promises";
import { promisify } from "node:util";
import { openUnnoticed } from "../../runtime/open-unnoticed.ts";
import { hasErrorCode } from "../../runtime/errors.ts";

export interface FileFacts {
  readonly isFile: boolean;
  /** Identifies the file on this machine: `DEVICE:INODE`. */
  readonly inode: string;
  readonly uid: number;
  readonly size: number;
  /** The space that the file takes on the disk. */
  readonly storedBytes: number;
  /** The time of the last change of its content (Unix ms). */
  readonly changedAt: number;
  /** Both as in `Stats`, with their fractions. */
  readonly ctimeMs: number;
  readonly mtimeMs: number;
}

/** Open files, each with a number. All arguments and results can be sent to another process. */
export class LocalFiles {
  readonly #open = new Map<number, FileHandle>();
  #opened = 0;

  /** Null if nothing is at the path. */
  async look(path: string): Promise<FileFacts | null> {
    return stat(path).then(factsOf, (error: unknown) => {
      if (isAbsent(error)) return null;
      throw error;
    });
  }

  /** @param as the words before a command that run it as another user; empty for this process's user */
  async makeFolder(path: string, as: readonly string[] = []): Promise<void> {
    const [program, ...words] = as;
    if (program === undefined) await mkdir(path, { recursive: true });
    else
      await promisify(execFile)(program, [...words, "/bin/mkdir", "-p", "--", path], { env: {} }).catch(
        (error: unknown) => {
          const said = error instanceof Error && "stderr" in error ? String(error.stderr).trim() : "";
          throw new Error(said.split("\n", 1)[0] || String(error));
        },
      );
  }

  async open(path: string, flags: number): Promise<number | null> {
    const file = await openUnnoticed(path, flags).catch((error: unknown) => {
      if (isAbsent(error)) return null;
      throw error;
    });
    if (file === null) return null;
    this.#open.set(++this.#opened, file);
    return this.#opened;
  }

  async facts(file: number): Promise<FileFacts> {
    return factsOf(await this.#file(file).stat());
  }

  async read(file: number, position: number, length: number): Promise<Buffer> {
    const { buffer, bytesRead } = await this.#file(file).read(Buffer.alloc(length), 0, length, position);
    return buffer.subarray(0, bytesRead);
  }

  /** @param position null for the current position, or for the end of a file opened to append */
  async write(file: number, position: number | null, data: Uint8Array): Promise<void> {
    for (let at = 0; at < data.length;) {
      const where = position === null ? null : position + at;
      at += (await this.#file(file).write(data, at, data.length - at, where)).bytesWritten;
    }
  }

  /** Frees the disk space of these bytes. They then read as zeros, and the file keeps its length. */
  async makeHole(file: number, position: number, length: number): Promise<void> {
    const place = ["--offset", String(position), "--length", String(length)];
    const child = spawn("fallocate", ["--punch-hole", ...place, "/proc/self/fd/3"], {
      stdio: ["ignore", "ignore", "pipe", this.#file(file).fd],
    });
    let said = "";
    child.stderr?.on("data", (chunk: Buffer) => (said += chunk.toString()));
    const [code] = (await once(child, "close")) as [number | null];
    if (code !== 0) throw new Error(said.trim() || `fallocate ended with ${code}`);
  }

  async close(file: number): Promise<void> {
    const handle = this.#file(file);
    this.#open.delete(file);
    await handle.close();
  }

  #file(file: number): FileHandle {
    const handle = this.#open.get(file);
    if (handle === undefined) throw new Error(`no file ${file} is open`);
    return handle;
  }
}

function factsOf(stats: Stats): FileFacts {
  const { dev, ino, uid, size, blocks, ctimeMs, mtimeMs } = stats;
  return {
    isFile: stats.isFile(),
    inode: `${dev}:${ino}`,
    uid,
    size,
    storedBytes: blocks * 512,
    changedAt: Math.floor(mtimeMs),
    ctimeMs,
    mtimeMs,
  };
}

function isAbsent(error: unknown): boolean {
  return hasErrorCode(error, "ENOENT", "ENOTDIR");
}
