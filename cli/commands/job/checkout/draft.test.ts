import { mkdirSync, mkdtempSync, readdirSync, readlinkSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { pack } from "tar-stream";
import { expect, it, onTestFinished } from "vitest";
import { checkEmpty, Draft } from "./draft.ts";

type Entry = Parameters<ReturnType<typeof pack>["entry"]>[0];

function makeParent(): string {
  const parent = mkdtempSync(join(tmpdir(), "checkout-"));
  onTestFinished(() => rmSync(parent, { recursive: true }));
  return parent;
}

async function checkOut(folder: string, entries: readonly Entry[]): Promise<void> {
  const archive = pack();
  for (const entry of entries) archive.entry(entry, "");
  archive.finalize();
  checkEmpty(folder);
  using draft = new Draft(folder);
  await draft.unpack(archive as AsyncIterable<Uint8Array>, ".");
  draft.publish("job.yaml", "");
}

it.each<[string, Entry[]]>([
  ["a path above the folder", [{ name: "a/../../../outside" }]],
  ["an absolute path", [{ name: "/outside" }]],
  ["a file below a link", [{ name: "up", type: "symlink", linkname: "../.." }, { name: "up/outside" }]],
  ["a hard link to a file outside", [{ name: "key", type: "link", linkname: "../../key" }]],
  ["a device", [{ name: "disk", type: "block-device" }]],
])("refuses an upload with %s, and leaves nothing", async (_, entries) => {
  const parent = makeParent();
  await expect(checkOut(join(parent, "out"), [{ name: "first" }, ...entries])).rejects.toThrow(
    /upload|EEXIST/,
  );
  expect(readdirSync(parent)).toEqual([]);
});

it("writes a link as it is, wherever it leads", async () => {
  const folder = makeParent();
  await checkOut(folder, [
    { name: "./", type: "directory" },
    { name: "./data", type: "symlink", linkname: "/mnt/data" },
  ]);
  expect(readlinkSync(join(folder, "data"))).toBe("/mnt/data");
});

it("starts over after a checkout that was killed, but takes no folder with other files", async () => {
  const folder = makeParent();
  mkdirSync(join(folder, ".gpumesh-checkout"));
  writeFileSync(join(folder, ".gpumesh-checkout/half"), "");
  await checkOut(folder, [{ name: "whole" }]);
  await expect(checkOut(folder, [{ name: "other" }])).rejects.toThrow("is no empty folder");
  expect(readdirSync(folder).toSorted()).toEqual(["job.yaml", "whole"]);
});
