// Needs: root, network namespaces, loop devices, debootstrap, release
import { mkdtempSync, readFileSync, rmSync } from "node:fs";
import { basename, join } from "node:path";
import { afterAll, beforeAll, expect, it, onTestFinished } from "vitest";
import { packFolder } from "../../package/archive.ts";
import { installRelease } from "../release/release.ts";
import { joinLineIn, makeArchive } from "./archive.ts";
import { CleanMachines, type CleanMachine } from "./clean-machines.ts";

const INSTALL_NEW = "sudo sh /srv/new/install.sh upgrade";
const STEPS = /mesh backup.*requeued.*service stop.*install\.sh upgrade.*service start/s;
const archives = new Map<string, string>();
let folder = "";
let newArchive = "";

beforeAll(async () => {
  folder = mkdtempSync("/var/tmp/gm-releases-");
  for (const release of ["0.8.0", "0.9.0"] as const) {
    installRelease(join(folder, release), release);
    archives.set(release, makeArchive(join(folder, release), folder));
  }
  const unpacked = makeArchive(undefined, folder);
  archives.set("new", unpacked);
  const [version] = readFileSync(join(unpacked, "build"), "utf8").split(" ");
  newArchive = `gpumesh-${version}-linux-${process.arch}.tar.gz`;
  await packFolder(folder, basename(unpacked), join(folder, newArchive));
});
afterAll(() => rmSync(folder, { recursive: true }));

/** Two machines with 0.8.0, and all archives in /srv. */
async function startOldMesh(): Promise<readonly [CleanMachine, CleanMachine]> {
  const all = await CleanMachines.boot(2);
  onTestFinished(() => all.remove());
  const [first, second] = all.machines;
  if (first === undefined || second === undefined) throw new Error("there are no machines");
  for (const machine of all.machines)
    for (const [name, path] of archives) machine.copyIn(path, `/srv/${name}`);
  first.copyIn(join(folder, newArchive), `/srv/${newArchive}`);
  const line = joinLineIn(await first.does("sudo sh /srv/0.8.0/install.sh init --no-packages"));
  await second.does(`${line} --no-packages`);
  return [first, second];
}

async function startJob(machine: CleanMachine): Promise<void> {
  const commandLine = "until [ -e /tmp/enough ]; do sleep 0.2; done";
  const job = JSON.stringify({ nodeCount: 2, customToolkitSettings: { commandLine } });
  await machine.does(`echo '${job}' | gpumesh job submit -f -`);
  await machine.does("until gpumesh job list | grep -q running; do sleep 0.2; done");
}

async function countAttempts(machine: CleanMachine, job: number): Promise<number> {
  const shown = await machine.does(`gpumesh --output json job show ${job}`);
  return (JSON.parse(shown) as { readonly attempts: readonly unknown[] }).attempts.length;
}

/** The installer, and `mesh upgrade` in the installed and in the new CLI, print the cause and the steps and change nothing. */
async function expectRefusals(
  machines: readonly [CleanMachine, ...CleanMachine[]],
  cause: RegExp,
): Promise<void> {
  const look = "readlink /opt/gpumesh/current; ls /opt/gpumesh; sudo cat /var/lib/gpumesh/lock";
  const lookAtAll = () => Promise.all(machines.map((machine) => machine.does(look)));
  const before = await lookAtAll();
  const rollOut = `gpumesh mesh upgrade /srv/${newArchive}`;
  for (const line of [INSTALL_NEW, rollOut, `/srv/new/bin/${rollOut}`]) {
    const { code, output } = await machines[0].type(line);
    expect(output, line).toMatch(cause);
    expect(output, line).toMatch(STEPS);
    expect(code, line).toBe(1);
  }
  expect(await lookAtAll()).toEqual(before);
}

it("a mesh of 0.8.0 is upgraded only with all daemons stopped", async () => {
  const machines = await startOldMesh();
  const [first] = machines;
  await startJob(first);
  await expectRefusals(machines, /gpumesh is older than 0\.9\.0 on host-\d/);
  expect(await countAttempts(first, 1)).toBe(1);

  await first.does("echo 'a long passphrase' | gpumesh mesh backup before");
  for (const machine of machines) await machine.does("sudo gpumeshd service stop");
  for (const machine of machines) {
    expect(await machine.does(INSTALL_NEW)).toContain("its daemon stays stopped");
    await machine.does("! sudo test -e /var/lib/gpumesh/lock && touch /tmp/enough");
  }
  for (const machine of machines) await machine.does("sudo gpumeshd service start");
  await first.does("until gpumesh status; do sleep 0.2; done; gpumesh job wait 1");
  expect(await first.does("gpumesh node list")).not.toContain("0.8.0");
});

it("a mesh of 0.9.0 is rolled, and rolled back, once no node is older", async () => {
  const machines = await startOldMesh();
  const [first, second] = machines;
  await startJob(first);
  await first.does("sudo sh /srv/0.9.0/install.sh upgrade");
  await expectRefusals([first], /gpumesh is older than 0\.9\.0 on host-2/);
  await first.does("gpumesh mesh upgrade");

  await first.does(`/srv/new/bin/gpumesh mesh upgrade /srv/${newArchive} --except host-2`);
  expect(await first.does("gpumesh mesh upgrade --from host-2")).toMatch(/^host-1 +0\.9\.0 +upgraded/m);
  await second.does(INSTALL_NEW);
  expect(await first.does("gpumesh mesh upgrade")).toMatch(/^host-1 +\S+ +upgraded/m);
  expect(await first.does("gpumesh node list")).not.toContain("0.9.0");
  expect(await countAttempts(first, 1)).toBe(1);
});

it("a mesh of 0.9.0 is not rolled while it has the format of a node that was removed", async () => {
  const [first, second] = await startOldMesh();
  await first.does("sudo sh /srv/0.9.0/install.sh upgrade");
  await second.does("sudo sh /srv/0.8.0/install.sh uninstall");
  await first.does("while gpumesh node list | grep -q host-2; do sleep 0.2; done");
  await expectRefusals([first], /its data format is still older than that of 0\.9\.0/);
});
