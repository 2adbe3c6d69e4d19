import { promisify } from "node:util";
import zlib from "node:zlib";
import { BLOCK_BYTES } from "./manifest.ts";

const SAMPLES = 8;
const SAMPLE_BYTES = 2_048;
/** Source code shrinks to less than half, and weights by about a fifth. */
const RATIO_MAX = 0.7;

/** Null if samples show that it is not worth the time. */
export async function compressBlock(block: Buffer): Promise<Buffer | null> {
  const step = Math.max(SAMPLE_BYTES, Math.floor(block.length / SAMPLES));
  const samples = Array.from({ length: SAMPLES }, (_, nth) =>
    block.subarray(nth * step, nth * step + SAMPLE_BYTES),
  );
  const sample = Buffer.concat(samples);
  const params = { [zlib.constants.ZSTD_c_compressionLevel]: 1 };
  if (zlib.zstdCompressSync(sample, { params }).length > RATIO_MAX * sample.length) return null;
  const compressed = await promisify(zlib.zstdCompress)(block, {
    params,
    chunkSize: block.length + SAMPLE_BYTES,
  });
  return compressed.length < block.length ? compressed : null;
}

export function decompressBlock(data: Buffer): Buffer {
  return zlib.zstdDecompressSync(data, { maxOutputLength: BLOCK_BYTES, chunkSize: BLOCK_BYTES / 4 });
}
