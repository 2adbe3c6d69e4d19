import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { dirname, join } from "node:path";
import { afterEach, beforeEach, describe, expect, it } from "vitest";
import { unsavedFiles } from "./unsaved.ts";

let cache: string;

beforeEach(() => void (cache = mkdtempSync(join(tmpdir(), "gm-cache-"))));
afterEach(() => rmSync(cache, { recursive: true }));

function put(file: string, text: string): string {
  const path = join(cache, file);
  mkdirSync(dirname(path), { recursive: true });
  writeFileSync(path, text);
  return path;
}

/** As `_save` in rclone's vfs/vfscache/item.go writes it. */
function note(isDirty: boolean): string {
  return `${JSON.stringify({ Size: 7, Fingerprint: "", Dirty: isDirty }, null, "\t")}\n`;
}

describe("unsavedFiles", () => {
  it.each([
    ["says that it has changed", note(true)],
    ["is being written again", ""],
  ])("names a file whose note %s, and no uploaded one", async (_, text) => {
    put("vfs/remote/old.pt", "weights");
    put("vfsMeta/remote/old.pt", note(false));
    const copy = put("vfs/remote/run 1/new.pt", "weights");
    put("vfsMeta/remote/run 1/new.pt", text);
    expect(await unsavedFiles(cache)).toEqual([{ path: "run 1/new.pt", copy, bytes: 7 }]);
  });

  it("rejects if grep cannot start, so that the files do not count as saved", async () => {
    await expect(unsavedFiles("x".repeat(200_000))).rejects.toThrow("E2BIG");
  });

  it("names nothing if rclone has not made its folders", async () => {
    expect(await unsavedFiles(cache)).toEqual([]);
  });
});
