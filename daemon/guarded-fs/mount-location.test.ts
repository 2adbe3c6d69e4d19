import { mkdirSync, mkdtempSync, rmSync, symlinkSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, beforeAll, describe, expect, it } from "vitest";
import { findMountLocation, mountOf, parseMounts, type Mounts } from "./mount-location.ts";

describe("the mounts of a process", () => {
  const mounts = parseMounts(`22 1 8:1 / / rw,relatime shared:1 - ext4 /dev/sda1 rw
23 22 0:21 / /run rw,nosuid shared:2 - tmpfs tmpfs rw,size=1024k
31 22 0:45 / /mnt/my\\040data rw master:7 propagate_from:2 - nfs4 server:/a\\040-\\040b rw,hard
32 31 0:46 /sub /mnt/my\\040data/inner rw - fuse.sshfs me@there: rw
`);

  it("are parsed from the kernel's format", () => {
    expect([...mounts]).toEqual([
      ["/", { id: "22", device: "8:1", isInMemory: false }],
      ["/run", { id: "23", device: "0:21", isInMemory: true }],
      ["/mnt/my data", { id: "31", device: "0:45", isInMemory: false }],
      ["/mnt/my data/inner", { id: "32", device: "0:46", isInMemory: false }],
    ]);
  });

  it.each([
    ["/mnt/my data/inner/a", "/mnt/my data/inner"],
    ["/mnt/my data/inner2", "/mnt/my data"],
    ["/mnt/my", "/"],
    ["/run", "/run"],
  ])("%s is on %s", (path, mount) => expect(mountOf(path, mounts)).toBe(mount));
});

describe("where a path leads", () => {
  let root: string;
  let mounts: Mounts;
  beforeAll(() => {
    root = mkdtempSync(join(tmpdir(), "gpumesh-place-"));
    for (const folder of ["here/deep", "other/inner"]) mkdirSync(join(root, folder), { recursive: true });
    writeFileSync(join(root, "here/file"), "");
    symlinkSync("../other", join(root, "here/out"));
    symlinkSync(join(root, "here/out/inner"), join(root, "here/deep/far"));
    symlinkSync("loop", join(root, "here/loop"));
    mounts = parseMounts(`1 0 8:1 / / rw - ext4 d rw\n2 1 0:9 / ${root}/other rw - nfs s rw`);
  });
  afterAll(() => rmSync(root, { recursive: true }));

  it.each([
    ["here/file", "/", "here/file"],
    ["here/none/such", "/", "here/none/such"],
    ["here/file/below", "/", "here/file/below"],
    ["here/deep/../file", "/", "here/file"],
    // The search never looks at the other file system, so this path need not exist.
    ["here/out/a/b", "other", "other/a/b"],
    ["here/deep/far/c", "other", "other/inner/c"],
    ["other", "other", "other"],
  ])("%s: on %s, at %s", (path, mount, found) => {
    const place = findMountLocation(join(root, path), mounts, (each) => each === "/");
    expect(place).toEqual({ mount: mount === "/" ? "/" : join(root, mount), path: join(root, found) });
  });

  it("is an error if the links form a loop", () => {
    expect(() => findMountLocation(join(root, "here/loop"), mounts, () => true)).toThrow("ELOOP");
  });
});
