import { blake3 } from "hash-wasm";
import { expect, it } from "vitest";
import { takeBuffer } from "./buffers.ts";
import { digestBlock, hasDigest, loadBlake3 } from "./digest.ts";

it("gives a block the same BLAKE3 digest on nodes and laptops, and still accepts its SHA-256", async () => {
  await loadBlake3();
  const block = takeBuffer().fill("weights");
  const digests = [`b3${await blake3(block)}`, digestBlock(block)];
  expect(digests.map((digest) => hasDigest(block, digest))).toEqual([true, true]);
  expect(digests.map((digest) => hasDigest(block.subarray(1), digest))).toEqual([false, false]);
});
