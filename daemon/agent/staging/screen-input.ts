import { createReadStream, type PathLike } from "node:fs";
import { chmod, open } from "node:fs/promises";
import { chooseFileRule, groupValues } from "../../../model/secrets/file-rule.ts";
import type { MaskedValues } from "../../../model/secrets/masked-values.ts";
import { Mask, MaskedPieces } from "../../../runtime/mask.ts";
import { writeAll } from "../../../transfer/direct-io.ts";
import { stampFile } from "../../../transfer/download-files.ts";
import { pathOnDisk, shownPath } from "../../../transfer/manifest.ts";
import { findFiles } from "../../artifacts/results/find-files.ts";

const PIECE_BYTES = 1_048_576;

/**
 * Masks the logs among the files of another user's job, in a folder that only the daemon can enter. Returns the path of the
 * first other file that holds a secret, or null.
 */
export async function screenInput(
  folder: string,
  values: MaskedValues,
  signal: AbortSignal,
): Promise<string | null> {
  const { all, credentials } = groupValues(values);
  const masks = { all: new Mask(all), credentials: new Mask(credentials) };
  if (masks.all.isEmpty) return null;
  for await (const files of findFiles({ path: folder }, undefined, { encoding: "latin1" }))
    for (const { path, changedAtMs, mode } of files.filter(({ link }) => link === "")) {
      const onDisk = pathOnDisk(folder, path);
      const rule = chooseFileRule(path);
      const mask = masks[rule.of];
      if (rule.action === "mask") {
        await maskFile(onDisk, mask, signal);
        stampFile(onDisk, changedAtMs, mode);
      } else if (!mask.isEmpty && (await holdsValue(onDisk, mask, signal))) return shownPath(path);
    }
  return null;
}

async function holdsValue(path: PathLike, mask: Mask, signal: AbortSignal): Promise<boolean> {
  let bytes = Buffer.alloc(0);
  for await (const piece of readPieces(path, signal)) {
    bytes = Buffer.concat([bytes.subarray(-mask.reachBytes), piece]);
    if (mask.bytes(bytes) !== bytes) return true;
  }
  return false;
}

/** Writes only where it has read already. */
async function maskFile(path: PathLike, mask: Mask, signal: AbortSignal): Promise<void> {
  await chmod(path, 0o600);
  await using file = await open(path, "r+");
  const pieces = new MaskedPieces(mask, 0, 0);
  const put = (masked: Buffer): void => writeAll(file.fd, masked, pieces.offset - masked.length);
  for await (const piece of readPieces(path, signal)) put(pieces.take(piece));
  put(pieces.end());
}

function readPieces(path: PathLike, signal: AbortSignal): AsyncIterable<Buffer> {
  return createReadStream(path, { highWaterMark: PIECE_BYTES, signal });
}
