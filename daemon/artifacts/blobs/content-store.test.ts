import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect, it, onTestFinished } from "vitest";
import { contentId, ContentStore, DIGEST_BYTES } from "./content-store.ts";

it("removes a content that has more chunks than a call takes arguments", async () => {
  const folder = mkdtempSync(join(tmpdir(), "gm-contents-"));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  mkdirSync(join(folder, "lists"));
  const [large, small] = [140_000, 1].map((chunks) => {
    const list = Buffer.alloc(chunks * DIGEST_BYTES);
    writeFileSync(join(folder, "lists", contentId(list)), list);
    return contentId(list);
  }) as [string, string];
  const store = new ContentStore(folder);
  await store.deleteStored([large]);
  expect([await store.digests(large), (await store.digests(small))?.length]).toEqual([null, 1]);
});

it("removes no chunk while a list cannot be read", async () => {
  const folder = mkdtempSync(join(tmpdir(), "gm-contents-"));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  const store = new ContentStore(folder);
  const [live, stray] = [await store.add(Buffer.from("live")), await store.add(Buffer.from("stray"))];
  const list = join(folder, "lists", await store.keep(live));
  rmSync(list);
  mkdirSync(list);
  await expect(store.removeStrays(Infinity)).rejects.toMatchObject({ code: "EISDIR" });
  rmSync(list, { recursive: true });
  writeFileSync(list, live);
  await store.removeStrays(Infinity);
  expect([await store.has(live), await store.has(stray)]).toEqual([true, false]);
});
