// Needs: root, network namespaces, loop devices, debootstrap
import { existsSync, mkdirSync, readdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { setTimeout } from "node:timers/promises";
import { afterAll, beforeAll, expect, it, onTestFinished } from "vitest";
import { makeArchive } from "./archive.ts";
import { CleanMachines, type CleanMachine } from "./clean-machines.ts";

const UNINSTALL = "sudo sh /opt/gpumesh/current/install.sh uninstall";
const WAIT = { timeout: 90_000, interval: 250 };
const READ_ORDER = String.raw`order=$(cat); name=$(printf %s "$order" | sed 's/.*"name":"\([^"]*\)".*/\1/')`;
/** A cloud whose machines are files with their orders. */
const PROGRAMS = {
  create: `${READ_ORDER}; printf %s "$order" >../order; mv ../order "$name"; echo {}`,
  delete: `${READ_ORDER}; rm -f "$name"; echo {}`,
  list: `cat >/dev/null; printf '{"vms":[%s]}' "$(ls | sed 's/.*/{"name":"&","state":"running"}/' | paste -sd,)"`,
};

let archive = "";
beforeAll(() => void (archive = makeArchive()));
afterAll(() => rmSync(archive, { recursive: true }));

/** A mesh of one voter, whose pool has ordered one machine. */
async function rentOne(options = "") {
  const all = await CleanMachines.boot(2);
  onTestFinished(() => all.remove());
  const [voter, rented] = all.machines as [CleanMachine, CleanMachine];
  voter.copyIn(archive, "/srv/gpumesh");
  for (const folder of ["/srv/cloud", "/srv/vms"]) mkdirSync(voter.path(folder));
  for (const [name, text] of Object.entries(PROGRAMS))
    writeFileSync(voter.path(`/srv/cloud/${name}`), `#!/bin/sh -e\ncd /srv/vms\n${text}\n`, { mode: 0o755 });
  await voter.does("sudo chmod 777 /srv /srv/vms && sudo sh /srv/gpumesh/install.sh init --no-packages");
  await voter.does("gpumesh provider set cloud /srv/cloud");
  await voter.does(
    `gpumesh pool create gpus --provider cloud --size big --cpus 1 --memory 1GiB --dedicated 1 ${options}`,
  );
  const vms = () => readdirSync(voter.path("/srv/vms"));
  await expect.poll(vms, WAIT).toHaveLength(1);
  return { voter, rented, vms };
}

it("the last voter refuses to be uninstalled until the cloud lists none of its machines", async () => {
  const { voter, vms } = await rentOne();
  const { code, output } = await voter.type(UNINSTALL);
  expect(output).toMatch(/still rents machines \(1 in pool gpus\).*gpumesh pool delete --all.*--force/);
  expect(code).not.toBe(0);

  writeFileSync(voter.path("/srv/vms/clone"), "");
  const ending = voter.type("gpumesh pool delete --all --yes");
  const show = () => voter.does("gpumesh pool show gpus");
  await expect.poll(show, { ...WAIT, interval: 2_000 }).toMatch(/clone stays.*no record/);
  rmSync(voter.path("/srv/vms/clone"));
  expect(await ending).toMatchObject({ code: 0 });
  expect(vms()).toEqual([]);
  await voter.does(UNINSTALL);
});

it("a rented machine stays on while it has a leader, and powers off without one", async () => {
  const { voter, rented, vms } = await rentOne("--power-off-after 10m");
  // The recorder is first on the daemon's PATH. Even reboot(2) would end only the machine's own PID namespace.
  const recorder = "/usr/local/sbin/poweroff";
  await rented.does("sudo rm -f /usr/sbin/poweroff /usr/bin/poweroff");
  writeFileSync(rented.path(recorder), "#!/bin/sh\ntouch /srv/powered-off\n", { mode: 0o755 });
  expect(await rented.does("sudo bash -c 'type -ap poweroff'")).toContain(recorder);
  const isOff = () => existsSync(rented.path("/srv/powered-off"));

  const { userData } = JSON.parse(readFileSync(voter.path(`/srv/vms/${vms()[0]}`), "utf8")) as {
    userData: string;
  };
  expect(userData).toContain("--power-off-after 600s");
  writeFileSync(rented.path("/srv/first-boot"), userData.replace("after 600s", "after 20s --no-packages"));
  await rented.does("sudo sh /srv/first-boot");
  // Longer than its time and one tick.
  await setTimeout(35_000);
  expect(isOff()).toBe(false);

  await voter.does(`${UNINSTALL} --force`);
  await expect.poll(isOff, WAIT).toBe(true);
});
