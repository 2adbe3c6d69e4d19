import { constants } from "node:fs";
import type { OpenFile } from "../../guarded-fs/files.ts";
import { nextLine } from "./next-line.ts";
import { openOutput } from "./output-file.ts";

/** A hole of this size shows whether a file system can make any. */
const HOLE_BYTES = 65_536;
const NOTICE_BYTES_MAX = 512;

/** What was dropped from the beginning of a log. */
export interface Gap {
  /** The line that says so, and stands at the beginning of the file. */
  readonly notice: Buffer;
  /** The offset of the first byte that is left. */
  readonly end: number;
}

/** Null for a log that is whole. */
export async function gapIn(file: OpenFile, name: string): Promise<Gap | null> {
  const [line = ""] = (await file.read(0, NOTICE_BYTES_MAX)).toString("latin1").split("\n", 1);
  const end = Number(/: (\d+) bytes were dropped up to here$/.exec(line)?.[1]);
  // A notice with another name is output of the command, which printed another log.
  const isOurs = Number.isSafeInteger(end) && `${line}\n` === noticeOf(name, end);
  return isOurs ? { notice: Buffer.from(`${line}\n`, "latin1"), end } : null;
}

export function noticeOf(name: string, end: number): string {
  return `[gpumesh ${name}] the log limit was reached: ${end} bytes were dropped up to here\n`;
}

/** Returns the size of the file, which includes holes; 0 if there is none. */
export async function shorten(
  path: string,
  owner: number | null,
  name: string,
  bytesMax: number,
): Promise<number> {
  const file = await openOutput(path, owner, constants.O_RDWR);
  if (file === null) return 0;
  try {
    const { size, storedBytes } = await file.facts();
    if (storedBytes <= bytesMax) return size;
    const end = await nextLine(file, size - Math.floor(bytesMax / 2));
    const notice = Buffer.from(noticeOf(name, end));
    // A hole behind the end of the file changes nothing. It shows whether this file system can make holes at all.
    await file.makeHole(size + bytesMax, HOLE_BYTES);
    // The notice is written first. So a reader that finds no notice after its read has read no hole.
    await file.write(0, notice);
    await file.makeHole(notice.length, end - notice.length);
    return size;
  } finally {
    await file.close();
  }
}
