import { join } from "node:path";
import { FAILED_ITEMS_NAME, ITEMS_MAX } from "../../../../model/job/items.ts";
import { openOutput } from "../../../artifacts/logs/output-file.ts";

const PIECE_BYTES = 262_144;
/** The job may have put a file of any size there. */
const READ_BYTES_MAX = 256 * ITEMS_MAX;

/** Turns any piece of a list of NUL-terminated items into that piece of the list that map.sh reads. */
export function toShellList(piece: Buffer): Buffer {
  const lines = piece
    .toString("latin1")
    .replaceAll("'", String.raw`'\''`)
    .replaceAll("\n", `'"$_newline"'`)
    .replaceAll("\0", "\n");
  return Buffer.from(lines, "latin1");
}

/** The number of items that map.sh has recorded as failed. */
export async function countFailedItems(attemptDir: string, owner: number | null): Promise<number> {
  const file = await openOutput(join(attemptDir, "work", FAILED_ITEMS_NAME), owner);
  if (file === null) return 0;
  try {
    let count = 0;
    for (let offset = 0; offset < READ_BYTES_MAX;) {
      const piece = await file.read(offset, PIECE_BYTES);
      if (piece.length === 0) break;
      count += piece.toString("latin1").split("\n").length - 1;
      offset += piece.length;
    }
    return count;
  } finally {
    await file.close();
  }
}
