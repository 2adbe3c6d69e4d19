// Needs: root, network namespaces, loop devices, debootstrap
import { rmSync } from "node:fs";
import { expect, it, onTestFinished } from "vitest";
import { makeArchive } from "./archive.ts";
import { CleanMachines } from "./clean-machines.ts";

it("a restored node runs as the service, whether gpumesh was installed or not", async () => {
  const archive = makeArchive();
  onTestFinished(() => rmSync(archive, { recursive: true }));
  const all = await CleanMachines.boot(1);
  onTestFinished(() => all.remove());
  const [machine] = all.machines;
  if (machine === undefined) throw new Error("there is no machine");
  machine.copyIn(archive, "/srv/gpumesh");
  const install = "sudo sh /srv/gpumesh/install.sh";
  const restore = "restore saved --passphrase-file words";
  await machine.does(`${install} init && echo 'a long passphrase' >words && gpumesh secret set kept <words`);
  await machine.does("gpumesh mesh backup saved <words");
  expect(await machine.does("gpumesh audit")).toContain("TakeBackup");
  expect((await machine.type(`sudo gpumesh mesh ${restore}`)).output).toContain("already holds a node");

  await machine.does("sudo /opt/gpumesh/current/bin/gpumeshd service stop && sudo rm -r /var/lib/gpumesh");
  expect(await machine.does(`sudo gpumesh mesh ${restore}`)).toContain("is ready");
  expect(await machine.does("gpumesh run -- hostname")).toContain("host-1");

  await machine.does(`${install} uninstall --purge && ${install} ${restore} && sudo gpumesh credentials`);
  expect(await machine.does("gpumesh secret list")).toContain("kept");
}, 600_000);
