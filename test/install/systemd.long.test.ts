// Needs: root, network namespaces, loop devices, debootstrap
import { rmSync } from "node:fs";
import { afterAll, beforeAll, expect, it } from "vitest";
import { copyBuild, joinLineIn, makeArchive } from "./archive.ts";
import { CleanMachines, type CleanMachine } from "./clean-machines.ts";

const untilReady = "until sudo test -e /var/lib/gpumesh/ready; do sleep 0.1; done";

let archive = "";
let all: CleanMachines;
let machine: CleanMachine;
let other: CleanMachine;
let joinIt = "";

beforeAll(async () => {
  archive = makeArchive();
  all = await CleanMachines.boot(2, "systemd");
  const [one, two] = all.machines;
  if (one === undefined || two === undefined) throw new Error("there are no machines");
  [machine, other] = [one, two];
  machine.copyIn(archive, "/srv/gpumesh");
  joinIt = joinLineIn(await machine.does("sudo sh /srv/gpumesh/install.sh init"));
  await startWork();
});
afterAll(async () => {
  await all.remove();
  rmSync(archive, { recursive: true });
});

/** Starts a job that writes down each of its starts. It waits for its daemon, which a busy machine takes long to start. */
async function startWork(): Promise<void> {
  await machine.does("sudo rm -f /tmp/work");
  const commandLine = "echo $$ >>/tmp/work; while :; do sleep 1; done";
  const job = JSON.stringify({ name: "work", onNodeLost: "wait", customToolkitSettings: { commandLine } });
  await machine.does(`echo '${job}' | gpumesh job submit -f -`);
  await machine.does("until [ -s /tmp/work ]; do sleep 0.1; done");
}

const daemon = (): Promise<string> => machine.does("systemctl show --property=MainPID --value gpumesh");
/** The processes that the job has had, one for each start. Fails if the last one has ended. */
const work = (): Promise<string> => machine.does("test -e /proc/$(tail -n 1 /tmp/work) && cat /tmp/work");
/** Does something to the service, and waits until the daemon serves again. */
const disturb = async (line: string): Promise<void> => {
  await machine.does(`sudo rm /var/lib/gpumesh/ready; ${line} && ${untilReady}`);
};

it("keeps jobs while the service restarts, also after a failure", async () => {
  const before = { daemon: await daemon(), work: await work() };
  await disturb("sudo systemctl restart gpumesh");
  const between = await daemon();
  expect(between).not.toBe(before.daemon);
  await disturb(`sudo kill -KILL ${between.trim()}`);
  expect(await daemon()).not.toBe(between);
  expect(await work()).toBe(before.work);
});

it("keeps jobs while it is upgraded", async () => {
  const before = await work();
  copyBuild(archive, machine, "newer");
  expect(await machine.does("sudo sh /srv/newer/install.sh upgrade")).toContain("-newer");
  expect(await work()).toBe(before);
});

it("repairs an emptied unit, and a program that systemd fails to start again and again", async () => {
  await machine.does(`
    sudo truncate -s 0 /opt/gpumesh/current/bin/gpumeshd
    sudo systemctl restart gpumesh
    until [ "$(systemctl show --property=NRestarts --value gpumesh)" -gt 0 ]; do sleep 0.1; done
    sudo truncate -s 0 /etc/systemd/system/gpumesh.service`);
  expect(await machine.does("sudo sh /srv/newer/install.sh upgrade")).toContain("is ready");
});

it("comes back after a reboot, and starts its job again", async () => {
  await machine.does("sudo rm /tmp/work && sync /tmp");
  await machine.reboot();
  await machine.does("until [ -s /tmp/work ]; do sleep 0.1; done");
  await work();
});

it("runs as another user, whose jobs outlive a logout and a restart", async () => {
  await machine.does("gpumesh job cancel 1 --now && gpumesh job wait 1 || true");
  // As docs/reference/install.md has it.
  await machine.does(`
    sudo useradd --create-home trainer
    sudo systemctl stop gpumesh
    sudo chown -R trainer: /var/lib/gpumesh
    sudo mkdir /etc/systemd/system/gpumesh.service.d
    printf '[Service]\\nUser=trainer\\n' | sudo tee /etc/systemd/system/gpumesh.service.d/user.conf
    sudo systemctl daemon-reload
    sudo systemctl start gpumesh`);
  await machine.does(untilReady);
  await startWork();
  const before = await work();
  expect(await machine.does(`stat -c %U /proc/${before.trim()}`)).toBe("trainer\n");
  // systemd-logind empties the user's part of /dev/shm ten seconds after the last session.
  await machine.does(
    "sudo systemd-run --quiet --wait --pipe su - trainer -c 'touch /dev/shm/mine' && while [ -e /dev/shm/mine ]; do sleep 0.5; done",
  );
  await disturb("sudo systemctl restart gpumesh");
  expect(await work()).toBe(before);
});

it("leaves the daemon of a removed node down, and shows the reason", async () => {
  await other.does(joinIt);
  await machine.does("gpumesh node remove host-2");
  await other.does("until systemctl is-failed --quiet gpumesh; do sleep 0.1; done");
  const { output } = await other.type("sudo systemctl status --full gpumesh");
  expect(output).toContain("fatal: host-2 was removed from this mesh");
  expect(output).toContain("status=77");
});
