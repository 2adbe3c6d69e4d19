import { closeSync, mkdtempSync, openSync, rmSync, writeFileSync, writeSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect, it } from "vitest";
import { mountOf, readMounts } from "../guarded-fs/mount-location.ts";
import { heldOn, parseMounts } from "./open-files.ts";

it("lists the files that a process has open for writing on a disk, including deleted ones", () => {
  const folder = mkdtempSync(join(tmpdir(), "gpumesh-open-"));
  const [read, written, removed] = ["read", "written", "removed"].map((name) => join(folder, name));
  if (read === undefined || written === undefined || removed === undefined) throw new Error("no names");
  writeFileSync(read, "");
  const files = [openSync(read, "r"), openSync(written, "w"), openSync(removed, "a+")];
  try {
    for (const file of files.slice(1)) writeSync(file, Buffer.alloc(2 ** 20, 1));
    rmSync(removed);
    const mounts = readMounts();
    const device = mounts.get(mountOf(folder, mounts))?.device ?? "";
    const held = heldOn(device, process.pid).openFiles.filter(({ path }) => path.startsWith(folder));
    expect(held).toMatchObject([
      { path: written, isDeleted: false },
      { path: `${removed} (deleted)`, isDeleted: true },
    ]);
    expect(heldOn("0:0", process.pid).openFiles).toEqual([]);
  } finally {
    for (const file of files) closeSync(file);
    rmSync(folder, { recursive: true });
  }
});

it("finds the folder of a container's own files, and its mounts on the disk", () => {
  const text = `600 500 0:50 / / rw,relatime - overlay overlay rw,lowerdir=/l/A:/l/B,upperdir=/var/lib/docker/overlay2/c/diff,workdir=/w
601 600 8:1 /data/jobs/1.1 /data/jobs/1.1 rw - ext4 /dev/sda1 rw
602 600 0:51 / /proc rw - proc proc rw
`;
  expect(parseMounts(text, "8:1")).toEqual({
    ids: new Set(["601"]),
    layer: "/var/lib/docker/overlay2/c/diff",
  });
  expect(parseMounts("22 1 8:1 / / rw,relatime shared:1 - ext4 /dev/sda1 rw\n", "8:1")).toEqual({
    ids: new Set(["22"]),
    layer: null,
  });
});
