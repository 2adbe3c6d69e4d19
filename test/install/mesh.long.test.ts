// Needs: root, network namespaces, loop devices, debootstrap
import { readFileSync, rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { afterAll, beforeAll, expect, it } from "vitest";
import { copyBuild, joinLineIn, makeArchive } from "./archive.ts";
import { CleanMachines, type CleanMachine } from "./clean-machines.ts";

let archive = "";
let all: CleanMachines;
let first: CleanMachine;

beforeAll(async () => {
  archive = makeArchive();
  all = await CleanMachines.boot(3);
  const [one, ...others] = all.machines;
  if (one === undefined) throw new Error("there are no machines");
  first = one;
  first.copyIn(archive, "/srv/gpumesh");
  const line = joinLineIn(await first.does("umask 077; sudo sh /srv/gpumesh/install.sh init"));
  await Promise.all(others.map((machine) => machine.does(line)));
});
afterAll(async () => {
  await all.remove();
  rmSync(archive, { recursive: true });
});

/** Makes a build of a later version, whose daemon first runs `code`. */
function laterBuild(name: string, version: string, code = ""): void {
  copyBuild(archive, first, name, (folder) => {
    const edit = (path: string, change: (text: string) => string): void =>
      writeFileSync(join(folder, path), change(readFileSync(join(folder, path), "utf8")));
    edit("build", () => `${version} ${name}\n`);
    edit("lib/package.json", (text) => text.replace(/"version": ?"[^"]+"/, `"version": "${version}"`));
    edit("lib/daemon/main.js", (text) => `${code}\n${text}`);
  });
}

const builds = (): Promise<readonly string[]> =>
  Promise.all(all.machines.map((machine) => machine.does("readlink /opt/gpumesh/current")));

it("puts what one machine runs in on all others, under a running job", async () => {
  const [before = ""] = await builds();
  expect(await first.does("gpumesh mesh upgrade")).toMatch(/^host-1 +\S+ +runs it already$/m);

  laterBuild("newer", "9.0.0");
  const commandLine = "until [ -e /tmp/enough ]; do sleep 0.2; done; echo survived";
  const job = JSON.stringify({
    nodeCount: 3,
    shared: false,
    onNodeLost: "wait",
    customToolkitSettings: { commandLine },
  });
  await first.does(`echo '${job}' | gpumesh job submit -f -`);
  await first.does("until gpumesh job list | grep -q running; do sleep 0.2; done");
  await first.does("sudo sh /srv/newer/install.sh upgrade");
  expect((await first.type("gpumesh mesh upgrade --except host-4")).code).toBe(2);
  const told = await first.does("gpumesh mesh upgrade --except host-3");
  expect(told).toMatch(/^host-1 +9\.0\.0 +runs it already$/m);
  expect(told).toMatch(/^host-2 +9\.0\.0 +upgraded in/m);
  expect(told).toMatch(/^host-3 +keeps its version$/m);
  expect((await builds()).at(-1)).toBe(before);
  expect(await first.does("gpumesh mesh upgrade")).toMatch(/^host-3 +9\.0\.0 +upgraded in/m);
  expect(await builds()).toEqual(Array.from({ length: 3 }, () => "9.0.0-newer\n"));
  for (const machine of all.machines.slice(1))
    expect(await machine.does("ls /opt/gpumesh")).not.toContain(before.trim());
  await Promise.all(all.machines.map((machine) => machine.does("touch /tmp/enough")));
  await first.does("gpumesh job wait 1");
  const { attempts } = JSON.parse(await first.does("gpumesh --output json job show 1")) as Job;
  expect(attempts).toHaveLength(1);
});

it("stops at the first machine that does not come back, which runs the old version again", async () => {
  laterBuild(
    "picky",
    "9.1.0",
    'import { hostname } from "node:os"; if (process.argv[2] === "run" && hostname() !== "host-1") throw new Error("not here");',
  );
  await first.does("sudo sh /srv/picky/install.sh upgrade");
  const { code, output } = await first.type("gpumesh mesh upgrade");
  expect(output).toMatch(
    /^host-\d +failed: .*9\.1\.0-picky did not start, so the node was rolled back to 9\.0\.0-newer/m,
  );
  expect(output).toMatch(/^host-\d +not upgraded yet$/m);
  expect(output).toContain("not here");
  expect(code).toBe(1);
  expect((await builds()).toSorted()).toEqual(["9.0.0-newer\n", "9.0.0-newer\n", "9.1.0-picky\n"]);
});

it("goes back to the version of a named node", async () => {
  const told = await first.does("gpumesh mesh upgrade --from host-2");
  expect(told).toMatch(/^host-1 +9\.0\.0 +upgraded in/m);
  expect(await builds()).toEqual(Array.from({ length: 3 }, () => "9.0.0-newer\n"));
});

it("puts an archive in on all machines", async () => {
  laterBuild("packed", "9.2.0");
  const archiveName = `gpumesh-9.2.0-linux-${process.arch}.tar.gz`;
  await first.does(`tar -C /srv -czf ${archiveName} packed`);
  const told = await first.does(`gpumesh mesh upgrade ${archiveName}`);
  expect(told.match(/^host-\d +9\.2\.0 +upgraded/gm)).toHaveLength(3);
  expect(await builds()).toEqual(Array.from({ length: 3 }, () => "9.2.0-packed\n"));
});

it("leaves the daemon of a removed node down, with the reason in its log", async () => {
  const [, , third] = all.machines;
  await first.does("gpumesh node remove host-3");
  await expect.poll(async () => third?.processes(), { timeout: 30_000 }).toEqual([]);
  expect(await third?.does("sudo tail -n 1 /var/lib/gpumesh/daemon.log")).toContain(
    "fatal: host-3 was removed from this mesh",
  );
});

interface Job {
  readonly attempts: readonly unknown[];
}
