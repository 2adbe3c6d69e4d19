import { syncBuiltinESMExports } from "node:module";
import fs, { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect, it, onTestFinished, vi } from "vitest";
import { StoredTree } from "./trees/block-store.ts";

it("lets no repair adopt a block with a bad sector, and takes it back once it can be read", () => {
  const store = mkdtempSync(join(tmpdir(), "gm-blocks-"));
  onTestFinished(() => rmSync(store, { recursive: true }));
  const tree = new StoredTree(store, "tree").create();
  const digest = tree.write(Buffer.from("weights"));
  onTestFinished(() => (vi.restoreAllMocks(), syncBuiltinESMExports()));
  vi.spyOn(fs, "openSync").mockImplementationOnce(() => {
    throw Object.assign(new Error("i/o error"), { code: "EIO" });
  });
  syncBuiltinESMExports();
  expect(() => tree.read(digest)).toThrow("damaged or missing");
  expect(tree.adopt(digest)).toBe(false);
  expect(tree.read(digest).toString()).toBe("weights");
});
