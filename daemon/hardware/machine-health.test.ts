import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { describe, expect, it, onTestFinished } from "vitest";
import type { NodeFault } from "../../model/node/node.ts";
import {
  type Disk,
  hasNvidiaGpu,
  checkMachineHealth,
  type MachineReadings,
  readDisk,
} from "./machine-health.ts";

const now = Date.UTC(2026, 11, 1);
const disk: Disk = {
  path: "/data",
  isReadOnly: false,
  freeMiB: 50_000,
  totalMiB: 100_000,
  freeFiles: 1_000,
  totalFiles: 2_000,
};
const well: MachineReadings = {
  disk,
  diskFilledBy: null,
  folderProblem: null,
  hanging: [],
  gpuProblem: null,
  clockAheadMs: 900,
};

describe("checkMachineHealth", () => {
  it.each([
    ["a healthy machine", well],
    ["a machine whose disk cannot be read", { ...well, disk: null }],
    ["a small disk with enough free space", { ...well, disk: { ...disk, freeMiB: 60, totalMiB: 100 } }],
    ["a large disk with gigabytes left", { ...well, disk: { ...disk, freeMiB: 4_000 } }],
    [
      "a file system that does not count its files",
      { ...well, disk: { ...disk, freeFiles: 0, totalFiles: 0 } },
    ],
  ])("finds nothing wrong with %s", (_, readings) => {
    expect(checkMachineHealth(readings, [], now)).toEqual([]);
  });

  it.each([
    [{ disk: { ...disk, freeMiB: 700.5 } }, "the disk of /data is full (700 MiB free): delete files"],
    [
      { disk: { ...disk, freeMiB: 0 }, diskFilledBy: "job 3 (90000 MiB in /data/jobs/3.1)" },
      "the disk of /data is full (0 MiB free): delete files; the largest share belongs to job 3 (90000 MiB in /data/jobs/3.1)",
    ],
    [{ folderProblem: "the data folder is gone" }, "the data folder is gone"],
    [
      { disk: { ...disk, isReadOnly: true } },
      "the disk of /data is read-only: look for its errors in the kernel log (dmesg)",
    ],
    [{ disk: { ...disk, freeFiles: 0 } }, "the disk of /data has only 0 free inodes: delete files"],
    [
      { clockAheadMs: -47_100 },
      "its clock is 47 s behind the mesh's: sync it and the leader's with chronyd or systemd-timesyncd",
    ],
    [
      { hanging: ["/mnt/a"] },
      "the file system on /mnt/a does not answer: check its server, or unmount it with umount -f -l",
    ],
    [
      { gpuProblem: "driver and library versions differ; reboot" },
      "driver and library versions differ; reboot",
    ],
  ])("%j", (change, reason) => {
    const stopsJobs = !("clockAheadMs" in change || "hanging" in change);
    expect(checkMachineHealth({ ...well, ...change }, [], now)).toMatchObject([
      { reason, stopsJobs, since: now },
    ]);
  });

  it("names a disk's present cause, not its first one", () => {
    const full = checkMachineHealth({ ...well, disk: { ...disk, freeMiB: 0 } }, [], now);
    const [fault] = checkMachineHealth({ ...well, disk: { ...disk, freeFiles: 0 } }, full, now);
    expect(fault?.reason).toContain("inodes");
  });

  it("calls a disk full until it has clearly more space, with an unchanged text", () => {
    const faultsAt = (freeMiB: number, known: readonly NodeFault[]): readonly NodeFault[] =>
      checkMachineHealth({ ...well, disk: { ...disk, freeMiB } }, known, now + freeMiB);
    const full = faultsAt(700, []);
    expect(faultsAt(1_200, full)).toEqual(full);
    expect(faultsAt(2_000, full)).toEqual([]);
    expect(faultsAt(1_200, [])).toEqual([]);
  });
});

it("reads this machine's disk", async () => {
  const found = await readDisk(tmpdir());
  expect(found).toMatchObject({ path: tmpdir(), isReadOnly: false });
  expect(found?.freeMiB).toBeGreaterThan(0);
  expect(found?.totalMiB).toBeGreaterThan(found?.freeMiB ?? Infinity);
  expect(await readDisk("/dev/null/none")).toBeNull();
});

it("finds a GPU on the bus, and ignores other devices", async () => {
  const folder = mkdtempSync(join(tmpdir(), "gm-pci-"));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  const device = (name: string, vendor: string, deviceClass: string): void => {
    mkdirSync(join(folder, name));
    writeFileSync(join(folder, name, "vendor"), `${vendor}\n`);
    writeFileSync(join(folder, name, "class"), `${deviceClass}\n`);
  };
  device("0000:00:01.0", "0x8086", "0x030000");
  // An NVSwitch, and the audio device of a graphics card.
  device("0000:00:02.0", "0x10de", "0x068000");
  device("0000:00:03.1", "0x10de", "0x040300");
  expect(await hasNvidiaGpu(folder)).toBe(false);
  device("0000:3b:00.0", "0x10de", "0x030200");
  expect(await hasNvidiaGpu(folder)).toBe(true);
});
