import fs from "node:fs";
import { syncBuiltinESMExports } from "node:module";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect, it, onTestFinished, vi } from "vitest";
import { SHARED_BYTES_MAX } from "./block-cutter.ts";
import { NO_DATA } from "./frames.ts";
import { uploadTree } from "./upload-tree.ts";

/** Longer than `shareThread` lets a turn last. */
const DISK_DELAY_MS = 60;

it.each(["statSync", "openSync"] as const)(
  "lets the event loop turn between the files of one block if %s is slow",
  async (call) => {
    const folder = fs.mkdtempSync(join(tmpdir(), "gm-upload-"));
    const files = Array.from({ length: 4 }, (_, index) => ({ type: "file", path: `${index}.png` }) as const);
    for (const { path } of files) fs.writeFileSync(join(folder, path), path);

    let turn = 0;
    const countTurn = (): void => {
      turn += 1;
      nextTurn = setImmediate(countTurn);
    };
    let nextTurn = setImmediate(countTurn);
    const turnsOfCalls: number[] = [];
    const original = fs[call] as (...words: unknown[]) => never;
    vi.spyOn(fs, call).mockImplementation((...words: unknown[]) => {
      turnsOfCalls.push(turn);
      Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, DISK_DELAY_MS);
      return original(...words);
    });
    syncBuiltinESMExports();
    onTestFinished(() => {
      clearImmediate(nextTurn);
      vi.restoreAllMocks();
      syncBuiltinESMExports();
      fs.rmSync(folder, { recursive: true });
    });

    await uploadTree({ request: () => Promise.resolve(NO_DATA) }, folder, files, {
      onStored: () => undefined,
    });

    expect(new Set(turnsOfCalls).size).toBe(files.length);
  },
);

it("stops reading at the first block that the node refuses", async () => {
  const folder = fs.mkdtempSync(join(tmpdir(), "gm-upload-"));
  onTestFinished(() => fs.rmSync(folder, { recursive: true }));
  const files = Array.from({ length: 12 }, (_, index) => ({ type: "file", path: `${index}.bin` }) as const);
  for (const { path } of files) fs.writeFileSync(join(folder, path), Buffer.alloc(SHARED_BYTES_MAX + 1));
  let requests = 0;
  const request = async (): Promise<Buffer> => {
    requests += 1;
    throw new Error("the disk is full");
  };

  const upload = uploadTree({ request }, folder, files, { onStored: () => undefined });

  await expect(upload).rejects.toThrow("the disk is full");
  expect(requests).toBeLessThan(files.length / 2);
});
