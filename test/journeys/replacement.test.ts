// Needs: root, network namespaces, loop devices, debootstrap
import { rmSync } from "node:fs";
import { expect, it } from "vitest";
import { joinLineIn, makeArchive } from "../install/archive.ts";
import type { CleanMachine } from "../install/clean-machines.ts";
import { CleanMachines } from "../install/clean-machines.ts";

it("loses no byte while every machine of a mesh is replaced", async ({ onTestFinished }) => {
  const all = await CleanMachines.boot(5, "systemd");
  onTestFinished(() => all.remove());
  const [first, second, third, fourth, laptop] = all.machines as [
    CleanMachine,
    CleanMachine,
    CleanMachine,
    CleanMachine,
    CleanMachine,
  ];
  const archive = makeArchive();
  for (const machine of [first, laptop]) machine.copyIn(archive, "/srv/gpumesh");
  rmSync(archive, { recursive: true });
  const line = joinLineIn(await first.does("sudo sh /srv/gpumesh/install.sh init"));
  await second.does(line);
  const invitation = await first.does("gpumesh user create researcher --role contributor");
  await laptop.does(
    `sudo ln -s /srv/gpumesh/bin/gpumesh /usr/local/bin; ${/gpumesh login \S+/.exec(invitation)?.[0]}; mkdir project`,
  );
  const user = (command: string): Promise<string> => laptop.does(`cd project && ${command}`);

  const sum = await user("head -c 9000000 /dev/urandom >bytes; md5sum <bytes");
  await user("gpumesh data put set .");
  await user(
    "gpumesh run --name ended --checkpoint out -- 'mkdir -p out; cp bytes out/model; cp bytes result; md5sum <bytes'",
  );
  // It ends only on a new machine, however long the replacement takes.
  const count =
    "n=$(cat out/n || echo 0); echo from $n; until [ $n -ge 60 ] && [ -d /srv/nvme ]; do sleep 5; n=$((n + 5)); echo $n >out/n; done";
  await user(`gpumesh run -d --name running --checkpoint out -- '${count}'`);
  await user(
    "cp bytes code; gpumesh run -d --name queued --data set --begin 2099-01-01T00:00:00Z -- 'cmp code $GPUMESH_DATA_set/bytes && md5sum <code'",
  );
  await expect
    .poll(async () => (await laptop.type("gpumesh job files running --checkpoint")).code, { timeout: 60_000 })
    .toBe(0);

  for (const [fresh, old] of [
    [third, second],
    [fourth, first],
  ] as const) {
    await fresh.does(`${line} --scratch /srv/nvme`);
    await user("gpumesh node list");
    await old.does("sudo sh /opt/gpumesh/current/install.sh uninstall --purge");
  }

  await user("gpumesh job update queued --begin now; gpumesh job wait queued; gpumesh job wait running");
  for (const read of [
    "logs ended",
    "logs queued",
    "job files cat ended result | md5sum",
    "job files get ended --checkpoint && md5sum <job-ended-checkpoint/model",
  ])
    expect(await user(`gpumesh ${read}`), read).toContain(sum.trim());
  expect(await user("gpumesh logs running --attempt 1")).toContain("from 0");
  expect(await user("gpumesh logs running")).toMatch(/from [1-9]/);
  await expect.poll(() => user("gpumesh mesh storage")).toContain("Nothing lacks a copy");
});
