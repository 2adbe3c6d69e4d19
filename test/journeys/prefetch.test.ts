// Needs: root, network namespaces, loop devices, debootstrap
import { rmSync } from "node:fs";
import { afterAll, beforeAll, expect, it } from "vitest";
import type { Job } from "../../cli/client/client.ts";
import { joinLineIn, makeArchive } from "../install/archive.ts";
import { CleanMachines, type CleanMachine } from "../install/clean-machines.ts";

const LINK_MBIT = 200;
const SAVE_MB = 40;
const DATA_MB = 60;
const POLLING = { timeout: 120_000, interval: 500 };

/** It saves three times, and once more when it has had its time after SIGTERM. It keeps three saves. */
const TRAIN = `mkdir -p out; step=$(ls out | sed -n 's/step-//p' | sort -n | tail -1); echo "from \${step:=0}"
save() { step=$((step + 1)); head -c ${SAVE_MB}000000 /dev/urandom >saving; mv saving out/step-$step; rm -f out/step-$((step - 3)); }
trap 'sleep 20; save; exit 0' TERM
while [ $step -lt 3 ]; do save; sleep 15; done
sleep 3600 & wait`;

let all: CleanMachines;
let user: CleanMachine["does"];

/** host-1 and host-2 keep the copies, host-3 and host-4 run the jobs, and a contributor works on host-5. */
beforeAll(async () => {
  all = await CleanMachines.boot(5, "systemd");
  const [first, laptop] = [machine("host-1"), machine("host-5")];
  const archive = makeArchive();
  for (const one of [first, laptop]) one.copyIn(archive, "/srv/gpumesh");
  rmSync(archive, { recursive: true });
  const line = joinLineIn(await first.does("sudo sh /srv/gpumesh/install.sh init --pool store"));
  await machine("host-2").does(`${line} --pool store`);
  const invitation = await first.does("gpumesh user create researcher --role contributor");
  const login = /gpumesh login \S+/.exec(invitation)?.[0];
  await laptop.does(`sudo ln -s /srv/gpumesh/bin/gpumesh /usr/local/bin; ${login}; mkdir project data`);
  user = (command) => laptop.does(`cd project && ${command}`);
  await user(`cat >train.sh <<'END'\n${TRAIN}\nEND`);
  for (const name of ["images", "texts"])
    await user(`head -c ${DATA_MB}000000 /dev/urandom >../data/bytes; gpumesh data put ${name} ../data`);
  for (const name of ["host-3", "host-4"]) await machine(name).does(line);
  for (const number of [1, 2, 3, 4]) all.hosts.limitLink(number, LINK_MBIT);
});

afterAll(() => all?.remove());

function machine(name: string): CleanMachine {
  return all.machines[Number(name.slice("host-".length)) - 1] ?? expect.unreachable();
}

async function show(name: string): Promise<Job> {
  return JSON.parse(await user(`gpumesh job show ${name} --output json`)) as Job;
}

async function receivedMb(name: string): Promise<number> {
  const sum = "awk '/:/ && !/ lo:/ { bytes += $2 } END { print bytes / 1e6 }' /proc/net/dev";
  return Number(await machine(name).does(sum));
}

/** Starts the training on host-3, and returns when its three saves are replicated. */
async function train(name: string, options: string): Promise<void> {
  await machine("host-1").does("gpumesh node resume host-3; gpumesh node drain host-4");
  await user(`gpumesh run -d --name ${name} --checkpoint out ${options} -- sh train.sh`);
  await expect
    .poll(async () => (await show(name)).checkpoint, POLLING)
    .toMatchObject({ bytes: 3 * SAVE_MB * 1e6, copies: 2 });
}

it("after a drain, only the last save crosses a link while the job stands still", async () => {
  await train("moved", "--data images");
  expect(await user("gpumesh job show moved")).toMatch(
    /old saves +each restore moves 120.* MB, and one save has 40/,
  );
  await machine("host-1").does("gpumesh node resume host-4; gpumesh node drain --move host-3");
  await expect.poll(() => user("gpumesh job why moved"), POLLING).toContain("checkpoint on host-4: done");
  const before = await receivedMb("host-4");
  await expect.poll(() => user("gpumesh logs moved"), POLLING).toContain("from 4");
  expect((await receivedMb("host-4")) - before).toBeLessThan(1.2 * SAVE_MB);
  expect(await user("gpumesh job show moved")).toMatch(/Attempt 1 was idle for .*copying at its end/);
  await user("gpumesh job cancel moved --now");
});

it("an urgent job has its data when its victim has saved, and starts before that save is replicated", async () => {
  await train("victim", "--priority low");
  await user("gpumesh run -d --name urgent --data texts -- 'md5sum <$GPUMESH_DATA_texts/bytes'");
  await expect
    .poll(() => user("gpumesh job why urgent"), POLLING)
    .toContain("data set texts on host-3: done");
  // The last save then takes far longer than a start.
  all.hosts.limitLink(3, 10);
  await user("gpumesh job wait urgent");
  expect((await show("victim")).state).toBe("terminating");
  expect(await user("gpumesh logs urgent")).toBe(await user("md5sum <../data/bytes"));
  await expect.poll(() => user("gpumesh logs victim"), POLLING).toContain("from 4");
});
