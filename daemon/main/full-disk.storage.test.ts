// Needs: root
import { execFileSync } from "node:child_process";
import { appendFileSync, existsSync, mkdirSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterEach, beforeEach, expect, it } from "vitest";
import { Lease } from "../agent/link/lease.ts";
import { cgroupFolders, removeCgroup } from "../executor/processes/cgroup.ts";
import { removeShortPaths } from "../executor/short-path.ts";
import { DataFolder } from "../setup/data-folder.ts";
import { freeAddress } from "../setup/free-address.ts";
import { initMesh } from "../setup/init.ts";
import { Daemon } from "./daemon.ts";

const MIB = 2 ** 20;
const DISK_BYTES = 128 * MIB;
/** Enough for a start, and too little for the daemon to refill its reserve. */
const FREE_BYTES = 4 * MIB;
/** The part of this disk's reserve that only a starting daemon releases. */
const RESERVE_BYTES = 2 * MIB;

let disk: string;
let folder: DataFolder;
let daemon: Daemon | undefined;

beforeEach(async () => {
  disk = mkdtempSync(join(tmpdir(), "gm-full-disk-"));
  execFileSync("mount", ["-t", "tmpfs", "-o", `size=${DISK_BYTES}`, "tmpfs", disk]);
  writeFileSync(join(disk, "filler"), Buffer.alloc(DISK_BYTES - FREE_BYTES));
  folder = new DataFolder(join(disk, "data"));
  const node = { name: "one", advertise: await freeAddress("127.0.0.1"), failureDomain: null, slots: 1 };
  await initMesh({ ...node, folder, contextDir: join(disk, "context"), now: () => Date.now() });
});

afterEach(async () => {
  await daemon?.stop();
  const { meshId = "" } = folder.readConfig() ?? {};
  for (const group of cgroupFolders(`gpumesh-${meshId}-one`)) await removeCgroup(group);
  removeShortPaths(folder.path);
  execFileSync("umount", ["--lazy", disk]);
  rmSync(disk, { recursive: true });
});

/** The daemon has checked the free space, and locked its folder, by the time that this returns its promise. */
async function start(): Promise<void> {
  const onFatal = (error: Error): never => expect.unreachable(error.message);
  daemon = await Daemon.start({ folder, lease: new Lease(), log: () => undefined, onFatal });
}

function fillDisk(): void {
  expect(() => appendFileSync(join(disk, "filler"), Buffer.alloc(2 * FREE_BYTES))).toThrow("ENOSPC");
}

it("a daemon uses its reserve if the disk fills during its start", async () => {
  mkdirSync(join(folder.path, "reserve"));
  writeFileSync(join(folder.path, "reserve/room"), Buffer.alloc(RESERVE_BYTES));
  const starting = start();
  fillDisk();
  await starting;
  expect(existsSync(folder.readyFile)).toBe(true);
});

it.each(["before", "during"])(
  "a daemon without a reserve names a disk that fills %s its start",
  async (when) => {
    if (when === "before") fillDisk();
    const starting = start();
    fillDisk();
    await expect(starting).rejects.toThrow(`the disk of ${folder.path} is full. Delete files`);
  },
);
