// Needs: root, network namespaces, loop devices, xfs, debootstrap
import { execFileSync, spawn } from "node:child_process";
import { once } from "node:events";
import { existsSync, mkdtempSync, readFileSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { basename, join } from "node:path";
import { expect, it, onTestFinished } from "vitest";
import { CleanMachines } from "../install/clean-machines.ts";
import { Disk } from "./disk.ts";

async function boot(fileSystem: "ext4" | "xfs" = "ext4") {
  const all = await CleanMachines.boot(1, "systemd", [], { fileSystem });
  onTestFinished(() => all.remove());
  return all.machines[0]!;
}

it.each(["ext4", "xfs"] as const)("a power cut on %s keeps only what was synced", async (fileSystem) => {
  const machine = await boot(fileSystem);
  const bootId = () => machine.does("cat /proc/sys/kernel/random/boot_id");
  const before = await bootId();
  await machine.does("echo lost >a; echo kept >b; sync b .");
  await machine.reboot();
  expect(await machine.does("cat a b")).toBe("kept\n");
  expect(await bootId()).not.toBe(before);
});

it("a disk refuses to shut down the file system of another", async () => {
  const machine = await boot();
  const folder = mkdtempSync(join(tmpdir(), "gpumesh-disk-"));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  const other = new Disk(join(folder, "image"), "ext4");
  await expect(other.shutDown(machine.path("/.disk"))).rejects.toThrow("is not shut down");
  await machine.does("echo works >a; sync a");
});

it("a killed test leaves no loop device, mount, control group or image", async () => {
  const program = `
    import { CleanMachines } from "${import.meta.resolve("../install/clean-machines.ts")}";
    const { machines: [machine] } = await CleanMachines.boot(1, "systemd");
    machine.setFrozen(true);
    console.log(machine.cgroup);`;
  const test = spawn(process.execPath, ["--eval", program], { stdio: ["ignore", "pipe", "inherit"] });
  onTestFinished(() => void test.kill("SIGKILL"));
  const cgroup = String(await once(test.stdout, "data")).trim();
  const name = basename(cgroup, "-1");
  const traces = () => [
    execFileSync("losetup", ["--all"]).includes(name),
    readFileSync("/proc/mounts", "utf8").includes(`/gm${test.pid}-`),
    existsSync(cgroup),
    existsSync(join("/var/tmp", name)),
  ];
  expect(traces()).not.toContain(false);
  test.kill("SIGKILL");
  await expect.poll(traces).not.toContain(true);
});
