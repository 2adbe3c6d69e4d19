import fs from "node:fs";
import { syncBuiltinESMExports } from "node:module";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect, it, onTestFinished, vi } from "vitest";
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
