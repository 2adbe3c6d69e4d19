// Needs: root, network namespaces, debootstrap, qemu
import { globSync, mkdtempSync, readdirSync, readFileSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect, it, onTestFinished } from "vitest";
import { untilOrThrow } from "../harness/test-daemon.ts";
import { examplePrograms } from "../hosts/example-programs.ts";
import { startOnHosts } from "../hosts/mesh-on-hosts.ts";
import { makeArchive } from "../install/archive.ts";
import { vmImage } from "./image.ts";

/** Every instruction is emulated. This only ends what hangs. */
const WAIT_MS_MAX = 840_000;

it("a pool makes a virtual machine, which installs itself, runs a job and is deleted", async () => {
  const { kernel, initrd, disk } = await vmImage("cloud");
  const [archive, vms] = [makeArchive(), mkdtempSync(join(tmpdir(), "gm-qemu-"))];
  const read = (name: string): string[] =>
    globSync(join(vms, "*", name)).map((path) => readFileSync(path, "utf8"));
  onTestFinished(() => {
    for (const pid of read("pid")) process.kill(Number(pid), "SIGKILL");
    for (const path of [archive, vms]) rmSync(path, { recursive: true });
  });
  // Only a daemon that runs from an archive serves the installer.
  const fromArchive = `shift 2; exec ${archive}/bin/node ${archive}/lib/daemon/main.js "$@"`;
  const { hosts, mesh, stop } = await startOnHosts(1, 1, {
    wrap: (on, number) => [...on.wrap(number), "sh", "-c", fromArchive, "sh"],
    beforeStart: (daemon) => daemon.configure({ httpPort: 7481 }),
  });
  onTestFinished(stop);
  const boot = ["-kernel", kernel, "-initrd", initrd, "-append", "console=ttyS0 rw quiet mitigations=off"];
  const programs = examplePrograms("qemu", hosts, {
    "/var/lib/gpumesh-vms": vms,
    "/var/lib/gpumesh-images/debian-12-genericcloud-amd64.qcow2": `${disk},format=raw`,
    // The disk has no boot loader. Inside another VM, KVM may be offered and not work.
    '"-accel", "kvm"': JSON.stringify(boot).slice(1, -1),
  });
  await mesh.client.setProvider("qemu", { ...programs, secrets: {} });
  const shape = { cpus: 1, memoryMib: 1_536, dedicatedMost: 1, idleSeconds: 2 };
  await mesh.client.createPool("lab", { provider: "qemu", ...shape });

  const customToolkitSettings = { commandLine: "cat /sys/class/dmi/id/sys_vendor /proc/1/comm" };
  const id = await mesh.submit({ pool: "lab", customToolkitSettings });
  const hasSucceeded = async (): Promise<boolean> => (await mesh.client.job(id)).state === "succeeded";
  const said = (): string => `\n${read("console").join("").slice(-4_000)}\n${mesh.logs()}`;
  await untilOrThrow(hasSucceeded, WAIT_MS_MAX, () => `the job has succeeded${said()}`);
  expect(await mesh.log(id)).toBe("QEMU\nsystemd\n");

  const isGone = async (): Promise<boolean> =>
    (await mesh.client.nodes()).length === 1 && readdirSync(vms).length === 0;
  await mesh.until(isGone, "the machine to be gone");
});
