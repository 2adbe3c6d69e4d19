// Needs: root, network namespaces, loop devices, debootstrap
import { rmSync } from "node:fs";
import { expect, it, onTestFinished } from "vitest";
import { joinLineIn, makeArchive } from "../install/archive.ts";
import { cleanDebian } from "../install/clean-debian.ts";
import { type CleanMachine, CleanMachines } from "../install/clean-machines.ts";
import { recordRow } from "./table.ts";

const LINES = "seq 400000";

it.each([
  ["Rust's coreutils", "/usr/bin/coreutils", /uutils/],
  ["BusyBox", "/usr/bin/busybox", /BusyBox/],
])("%s in place of GNU's", async (name, program, maker) => {
  // Only Debian unstable has current versions.
  const layers = [await cleanDebian("sid", ["busybox", "rust-coreutils"])];
  const all = await CleanMachines.boot(2, "shell", [], { layers });
  onTestFinished(() => all.remove());
  const [head, worker] = all.machines as [CleanMachine, CleanMachine];
  const archive = makeArchive();
  head.copyIn(archive, "/srv/gpumesh");
  rmSync(archive, { recursive: true });
  for (const machine of all.machines)
    await machine.does(`for tool in $(dpkg -L coreutils | sed -n 's,^/usr/bin/,,p' | grep -Fx "$(${program} --list)"); do
      sudo busybox ln -f $(busybox realpath ${program}) /usr/bin/$tool; done`);
  const { output: version } = await worker.type("dd --version");
  expect(version).toMatch(maker);

  await worker.does(joinLineIn(await head.does("sudo sh /srv/gpumesh/install.sh init")));
  expect((await head.type("gpumesh run --no-upload -- 'exit 7'")).code).toBe(7);
  const training = 'trap "echo saved >out/model; exit" TERM; cat out/model && exit; sleep 600 & wait';
  await head.does(`mkdir project && cd project && gpumesh run -d --name train --nodes 2 --no-shared --checkpoint out -- '${training}' &&
    until gpumesh job exec train -- true; do sleep 1; done`);
  expect(await head.does(`${LINES} | gpumesh job exec train -- cat | md5sum`)).toBe(
    await head.does(`${LINES} | md5sum`),
  );
  expect(
    await head.does("gpumesh job requeue train && gpumesh job wait train && gpumesh logs train"),
  ).toMatch(/^saved$/m);
  await recordRow(name, version, "on Debian unstable: the installer, exit codes, `job exec`, a resume");
});
