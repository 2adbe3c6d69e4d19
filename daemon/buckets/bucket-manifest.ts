import { z } from "zod";
import { errorMessage } from "../../runtime/errors.ts";
import { digestBlock, isBlockDigest } from "../../transfer/digest.ts";
import { BLOCK_BYTES, checkPath, storedPath } from "../../transfer/manifest.ts";

export const MANIFEST_BYTES_MAX = 1024 ** 3;

/** As in `Entry`: one character for each byte. */
const bytes = z.string().min(1).max(4_096);
const count = z.int().nonnegative();
const common = {
  path: bytes,
  times: z.tuple([z.number(), z.number(), z.number()]).readonly().exactOptional(),
  node: count.exactOptional(),
  storedBy: count.exactOptional(),
  shipped: z.literal(true).exactOptional(),
  restamped: z.literal(true).exactOptional(),
  isRemoved: z.literal(true).exactOptional(),
  replaces: z.tuple([count, z.number()]).readonly().exactOptional(),
};
const stamps = { mode: count.max(0o777), mtimeMs: z.number() };

/** An entry of a checkpoint's manifest, but no two files share a block, and `object` names the place of a file's bytes. */
const bucketEntry = z.discriminatedUnion("kind", [
  z.object({ kind: z.literal("folder"), ...common, ...stamps }),
  z.object({ kind: z.literal("link"), ...common, target: bytes, mtimeMs: z.number().exactOptional() }),
  z
    .object({
      kind: z.literal("file"),
      ...common,
      ...stamps,
      size: count,
      blocks: z.array(z.string().refine(isBlockDigest)).readonly(),
      linkGroup: z.string().optional(),
      object: bytes,
    })
    .refine(hasAllDigests, "the digests do not fit the size"),
]);
export type BucketEntry = Readonly<z.infer<typeof bucketEntry>>;

export function hasAllDigests(file: { readonly size: number; readonly blocks: readonly string[] }): boolean {
  return file.blocks.length === Math.ceil(file.size / BLOCK_BYTES);
}

/** A line of JSON for each entry. */
export function formatManifest(entries: readonly BucketEntry[]): Buffer {
  return Buffer.concat(entries.map((entry) => Buffer.from(`${JSON.stringify(bucketEntry.parse(entry))}\n`)));
}

/** Anybody may have written the text. Throws for an entry that is malformed or leads out of its folder. */
export function parseManifest(text: Buffer): readonly BucketEntry[] {
  const entries: BucketEntry[] = [];
  try {
    for (let start = 0; start < text.length;) {
      const end = text.indexOf("\n", start) + 1 || text.length;
      const entry = bucketEntry.parse(JSON.parse(text.toString("utf8", start, end)));
      checkPath(entry.path);
      if (entry.kind === "file") checkPath(storedPath(entry.object));
      entries.push(entry);
      start = end;
    }
  } catch (error) {
    const why = error instanceof z.ZodError ? error.issues[0]?.message : errorMessage(error);
    throw new Error(`line ${entries.length + 1} of its manifest is not valid: ${why}`, { cause: error });
  }
  return entries;
}

/** The text of `COPY.complete`, and of the other markers. */
export function formatMarker(copy: string, manifest: Buffer, facts: readonly string[]): string {
  return [copy, digestBlock(manifest), ...facts, ""].join("\n");
}

/** The digest of the manifest; undefined for an export of gpumesh 0.4, which has none. */
export function parseMarker(text: Buffer): string | undefined {
  return text.toString().split("\n")[1] || undefined;
}
