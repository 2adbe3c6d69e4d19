import * as fs from "node:fs";
import { dirname, join, normalize } from "node:path";
import { Readable } from "node:stream";
import { pipeline } from "node:stream/promises";
import { extract, type Header } from "tar-stream";
import { hasErrorCode } from "../../../../runtime/errors.ts";
import { CliError, EXIT } from "../../../exit-code.ts";

const DRAFT_NAME = ".gpumesh-checkout";

/** Throws a usage error unless the folder is absent, or has at most the draft of a checkout that was killed. */
export function checkEmpty(folder: string): void {
  try {
    if (fs.readdirSync(folder).every((name) => name === DRAFT_NAME)) return;
  } catch (error) {
    if (hasErrorCode(error, "ENOENT")) return;
    if (!hasErrorCode(error, "ENOTDIR")) throw error;
  }
  throw new CliError(`${folder} exists, and is no empty folder: give a new or an empty one`, EXIT.usage);
}

/**
 * A checkout until it is complete: a hidden folder in its target. The archives may be another user's, so their paths are
 * checked, and their links are made last.
 */
export class Draft implements Disposable {
  readonly #folder: string;
  readonly #path: string;
  readonly #isNew: boolean;
  readonly #links = new Map<string, string>();
  #isPublished = false;
  /** The files and links, by their paths. */
  readonly files = new Set<string>();

  constructor(folder: string) {
    this.#folder = folder;
    this.#path = join(folder, DRAFT_NAME);
    this.#isNew = !fs.existsSync(folder);
    fs.rmSync(this.#path, { recursive: true, force: true });
    fs.mkdirSync(this.#path, { recursive: true });
  }

  /** Unpacks a tar file below this relative path. */
  async unpack(archive: AsyncIterable<Uint8Array>, below: string): Promise<void> {
    const entries = extract();
    const write = async (): Promise<void> => {
      for await (const entry of entries) await this.#add(below, entry.header, entry);
    };
    await Promise.all([pipeline(Readable.from(archive), entries), write()]);
  }

  has(name: string): boolean {
    return this.#links.has(name) || fs.existsSync(join(this.#path, name));
  }

  /** Moves the entries into the target, and writes the job file last. */
  publish(name: string, text: string): void {
    for (const [path, target] of this.#links) fs.symlinkSync(target, join(this.#path, path));
    checkEmpty(this.#folder);
    for (const one of fs.readdirSync(this.#path))
      fs.renameSync(join(this.#path, one), join(this.#folder, one));
    this.#isPublished = true;
    fs.writeFileSync(join(this.#folder, name), text, { flag: "wx" });
  }

  [Symbol.dispose](): void {
    fs.rmSync(this.#path, { recursive: true, force: true });
    if (this.#isNew && !this.#isPublished && fs.readdirSync(this.#folder).length === 0)
      fs.rmdirSync(this.#folder);
  }

  async #add(
    below: string,
    header: Header,
    content: AsyncIterable<unknown> & { resume(): unknown },
  ): Promise<void> {
    const { type, mode, mtime } = header;
    const [name, linkname] = [checkInside(below, header.name), header.linkname ?? ""];
    const path = join(this.#path, name);
    // All folders exist before the first link, so no link can take the place of one.
    fs.mkdirSync(type === "directory" ? path : dirname(path), { recursive: true });
    if (type !== "directory") this.files.add(name);
    if (type === "file") {
      await pipeline(content, fs.createWriteStream(path, { flags: "wx", mode: mode & 0o777 }));
      return fs.utimesSync(path, mtime, mtime);
    }
    if (type === "symlink") this.#links.set(name, linkname);
    else if (type === "link") fs.linkSync(join(this.#path, checkInside(below, linkname)), path);
    else if (type !== "directory")
      throw new CliError(`the upload has ${name}, which is no file, folder or link`, EXIT.failed);
    content.resume();
  }
}

function checkInside(below: string, name: string): string {
  const path = normalize(`${below}/${name}`).replace(/\/$/, "");
  if (name.startsWith("/") || /^(?:\/|\.\.(?:\/|$))/.test(path) || path.split("/", 1)[0] === DRAFT_NAME)
    throw new CliError(`the upload names ${name}, which is not a path inside its folder`, EXIT.failed);
  return path;
}
