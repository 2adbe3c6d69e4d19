import { readFileSync, rmSync } from "node:fs";
import { basename, dirname, join } from "node:path";
import { expect, it, onTestFinished } from "vitest";
import { packFolder } from "../../package/archive.ts";
import { repositoryRoot } from "../machine.ts";
import { joinLineIn, makeArchive } from "./archive.ts";
import { debianWith, USER_NAME } from "./clean-debian.ts";
import { CleanMachines, MAKE_FUSE, type CleanMachine } from "./clean-machines.ts";

const POLL = { timeout: 90_000, interval: 2_000 };

it(
  "takes a reader from the archive on an empty host through the quickstart",
  { timeout: 900_000 },
  async () => {
    const all = await CleanMachines.boot(2, "systemd", [], { layers: [await debianWith(["sshfs"])] });
    // No package mirror is in reach of the installer.
    for (const machine of all.machines) await machine.does(MAKE_FUSE);
    onTestFinished(() => all.remove());
    const [first, second] = all.machines;
    if (first === undefined || second === undefined) throw new Error("there are no machines");
    await copyArchiveTo(first);
    const page = readFileSync(join(repositoryRoot, "docs/quickstart.md"), "utf8");
    const blocks = [...page.matchAll(/^```sh\n([^]*?)^```$/gm)].map(([, block = ""]) => block);
    const [demo, stopDemo, fakeGpus, init, train, show, list, resume, fetchModel, ...untested] = blocks;
    expect(untested).toEqual([]);
    // Each block gets a new shell, in the working directory in which the last one ended.
    const type = (block = "false\n"): Promise<string> =>
      first.does(`(set -e; [ ! -e .cwd ] || cd "$(cat .cwd)"\n${block}pwd >~/.cwd)`);

    expect(await type(demo)).toContain("job 1 (line-fit) succeeded");
    expect(await type(stopDemo)).toContain("Stopped dev1, dev2, dev3");
    expect(await type(fakeGpus)).toContain("are not real");

    await first.does("mkdir gpumesh/.gpumesh-dev && touch gpumesh/.gpumesh-dev/key");
    await second.does(joinLineIn(await type(init)));
    expect(await second.does("cat /opt/gpumesh/current/docs/quickstart.md")).toBe(page);
    await second.does("test -x /opt/gpumesh/current/examples/providers/aws/create");
    await second.does("test ! -e /opt/gpumesh/current/.gpumesh-dev");

    await type(train);
    await expect.poll(() => type(show), POLL).toMatch(/replicated on host-\d, host-\d/);
    await second.off();
    await expect.poll(() => type(list), POLL).toMatch(/^host-2 +lost/m);
    expect(await type(resume)).toMatch(/resuming after epoch \d+0\n.*world size 1,/);

    const model: unknown = JSON.parse((await type(fetchModel)).trimEnd().split("\n").at(-1) ?? "");
    expect(model).toHaveProperty("epoch", 120);
    expect(model).toHaveProperty("slope", expect.closeTo(3));
    expect(model).toHaveProperty("offset", expect.closeTo(-2));
  },
);

async function copyArchiveTo(machine: CleanMachine): Promise<void> {
  const folder = makeArchive();
  const archive = `${folder}.tar.gz`;
  try {
    await packFolder(dirname(folder), basename(folder), archive);
    machine.copyIn(archive, `/home/${USER_NAME}/gpumesh-0.0.0-linux-${process.arch}.tar.gz`);
  } finally {
    for (const path of [folder, archive]) rmSync(path, { recursive: true, force: true });
  }
}
