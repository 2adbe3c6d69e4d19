/*
 * On a shared disk, the tasks of an array may append to one file. Their copies cannot show whether they appended or rewrote it. But
 * parallel rewrites leave an arbitrary version on a disk too, so only appends have a result that a later job can rely on.
 */
import type { PathLike } from "node:fs";
import { readFile } from "node:fs/promises";
import { TABLE } from "../../../transfer/save-names.ts";

const VERSION_BYTES_MAX = 8 * 2 ** 20;
const HELD_BYTES_MAX = 128 * 2 ** 20;
const NEWLINE = 0x0a;

interface Version {
  readonly path: string;
  readonly onDisk: PathLike;
  readonly size: number;
  readonly link: string;
  readonly changedAtMs: number;
}

interface Rows {
  readonly changedAtMs: number;
  /** Equal versions share it. */
  readonly text: Buffer;
}

/** The versions of tables and logs that several tasks of one array or sweep have written. */
export class AppendedRows {
  /** Null for a path whose versions cannot be joined. */
  readonly #byPath = new Map<string, Rows[] | null>();
  #heldBytes = 0;

  /**
   * Returns whether all versions of this path can still be joined.
   * @param earlier counts only the first time
   */
  async add(earlier: Version, version: Version): Promise<boolean> {
    const { path } = version;
    if (!TABLE.test(path) && !path.endsWith(".log")) return false;
    if (!this.#byPath.has(path)) await this.#take(earlier);
    return await this.#take(version);
  }

  /** The lines with which all versions begin, then the further lines of each, the oldest first. Null if there is nothing to join. */
  join(path: string): readonly Buffer[] | null {
    const versions = this.#byPath.get(path)?.toSorted((one, other) => one.changedAtMs - other.changedAtMs);
    if (new Set(versions?.map(({ text }) => text)).size < 2) return null;
    const texts = (versions ?? []).flatMap(({ text }) => (text.length > 0 ? [text] : []));
    const [first = Buffer.alloc(0)] = texts;
    const shared = texts.reduce(
      (bytes, text) => countSharedBytes(first.subarray(0, bytes), text),
      first.length,
    );
    return [first.subarray(0, shared), ...texts.map((text) => text.subarray(shared))];
  }

  async #take({ path, onDisk, size, link, changedAtMs }: Version): Promise<boolean> {
    const held = this.#byPath.getOrInsert(path, []);
    if (held === null) return false;
    const read = link === "" && size <= VERSION_BYTES_MAX ? await readFile(onDisk) : null;
    const known = read && held.find(({ text }) => text.equals(read))?.text;
    if (
      read === null ||
      (read.at(-1) ?? NEWLINE) !== NEWLINE ||
      (!known && this.#heldBytes + size > HELD_BYTES_MAX)
    ) {
      this.#byPath.set(path, null);
      return false;
    }
    if (!known) this.#heldBytes += size;
    held.push({ changedAtMs, text: known ?? read });
    return true;
  }
}

/** Counts whole lines only. */
function countSharedBytes(one: Buffer, other: Buffer): number {
  const differsAt = one.findIndex((byte, at) => byte !== other[at]);
  return differsAt < 0 ? one.length : one.subarray(0, differsAt).lastIndexOf(NEWLINE) + 1;
}
