import { createReadStream, opendirSync, statSync } from "node:fs";
import { join } from "node:path";
import { errorMessage } from "../../../runtime/errors.ts";
import { ITEMS_MAX } from "../../../model/job/items.ts";
import { callerPath, type Cli } from "../../cli.ts";
import { CliError, EXIT } from "../../exit-code.ts";
import type { Pattern } from "./pattern.ts";

/** Linux's MAX_ARG_STRLEN, without the final NUL: execve(2). */
export const ITEM_BYTES_MAX = 131_071;
const LIST_BYTES_MAX = 500e6;

/** The lines of a file that are not blank; `-` is stdin. */
export async function readLines(cli: Cli, path: string): Promise<readonly string[]> {
  const refusal = (why: string): CliError => new CliError(`--lines: ${path} ${why}`, EXIT.usage);
  const pieces: Buffer[] = [];
  let bytes = 0;
  try {
    const stream = path === "-" ? cli.stdin : createReadStream(callerPath(cli, path));
    for await (const piece of stream as AsyncIterable<Buffer>) {
      pieces.push(piece);
      bytes += piece.length;
      if (bytes > LIST_BYTES_MAX) break;
    }
  } catch (error) {
    throw refusal(`cannot be read: ${errorMessage(error)}`);
  }
  if (bytes > LIST_BYTES_MAX) throw refusal(`has more than ${LIST_BYTES_MAX / 1e6} MB: split it`);
  const { textOfBytes } = await import("../../../runtime/text-of-bytes.ts");
  const read = textOfBytes(Buffer.concat(pieces));
  if (read.kind === "unreadable") throw refusal(read.reason);
  const lines: string[] = [];
  for (const [line] of read.text.matchAll(/[^\r\n]+/g)) {
    if (Buffer.byteLength(line) > ITEM_BYTES_MAX)
      throw refusal(
        `has a line of more than ${ITEM_BYTES_MAX} bytes, the limit of an argument (${line.slice(0, 20)}...): put such items into files, and use --over`,
      );
    if (line.trim() !== "" && lines.push(line) > ITEMS_MAX)
      throw refusal(`has more than ${ITEMS_MAX} items: split it`);
  }
  if (lines.length === 0) throw refusal("has no items: give a file with one item on each line");
  return lines;
}

/** The files of the folder that the pattern could match. As in bash, `**` follows no link to a folder. */
export function* walkFolder(
  folder: string,
  { base, depth }: Pick<Pattern, "base" | "depth">,
): Generator<string> {
  if (depth === 0 || !statSync(join(folder, base), { throwIfNoEntry: false })?.isDirectory()) return;
  const entries = opendirSync(join(folder, base));
  try {
    for (let entry; (entry = entries.readSync()) !== null;) {
      const path = base + entry.name;
      const found = entry.isSymbolicLink() ? statSync(join(folder, path), { throwIfNoEntry: false }) : entry;
      if (found?.isFile()) yield path;
      else if ((depth === Infinity ? entry : found)?.isDirectory())
        yield* walkFolder(folder, { base: `${path}/`, depth: depth - 1 });
    }
  } finally {
    entries.closeSync();
  }
}
