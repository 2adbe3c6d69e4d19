// Needs: root, network namespaces, loop devices, debootstrap
import { readFileSync, rmSync } from "node:fs";
import { basename, dirname, join } from "node:path";
import { expect, it, onTestFinished } from "vitest";
import { packFolder } from "../../package/archive.ts";
import { readManual } from "../docs/page.ts";
import { repositoryRoot } from "../machine.ts";
import { expectShown, transcripts, type Step } from "../manual/transcript.ts";
import { joinLineIn, makeArchive } from "./archive.ts";
import { debianWith, USER_NAME } from "./clean-debian.ts";
import { CleanMachines, MAKE_FUSE, type CleanMachine } from "./clean-machines.ts";

const END = "end-of-output";
const POLL = { timeout: 90_000, interval: 2_000 };

it(
  "takes a reader from the archive on an empty host through the quickstart",
  { timeout: 900_000 },
  async () => {
    const all = await CleanMachines.boot(2, "systemd", [], {
      layers: [await debianWith(["rclone", "sshfs"])],
    });
    // No package mirror is in reach of the installer.
    for (const machine of all.machines) await machine.does(MAKE_FUSE);
    onTestFinished(() => all.remove());
    const [first, second] = all.machines;
    if (first === undefined || second === undefined) throw new Error("there are no machines");
    await copyArchiveTo(first);
    const page = readFileSync(join(repositoryRoot, "docs/quickstart.md"), "utf8");
    const blocks = readManual()
      .filter(({ path }) => path === "docs/quickstart.md")
      .flatMap(transcripts);
    const [demo, stopDemo, fakeGpus, init, train, show, list, resume, fetchModel, ...untested] = blocks;
    expect(untested).toEqual([]);
    // Each block gets a new shell, in the working directory in which the last one ended.
    const run = (steps: readonly Step[] = []): Promise<string> => {
      const lines = steps.map(({ command }) => `${command}; echo; echo ${END}\n`).join("");
      return first.does(`(set -e; [ ! -e .cwd ] || cd "$(cat .cwd)"\n${lines}pwd >~/.cwd) 2>&1`);
    };
    const type = async (steps: readonly Step[] = []): Promise<string> => {
      const outputs = (await run(steps)).replaceAll(`/home/${USER_NAME}`, "~").split(END);
      for (const [index, step] of steps.entries()) expectShown(step, outputs[index] ?? "");
      return outputs.join("");
    };

    for (const block of [demo, stopDemo, fakeGpus]) await type(block);

    await first.does("mkdir gpumesh/.gpumesh-dev && touch gpumesh/.gpumesh-dev/key");
    await second.does(joinLineIn(await type(init)));
    expect(await second.does("cat /opt/gpumesh/current/docs/quickstart.md")).toBe(page);
    await second.does("test -x /opt/gpumesh/current/examples/providers/aws/create");
    await second.does("test ! -e /opt/gpumesh/current/.gpumesh-dev");

    await type(train);
    await expect.poll(() => run(show), POLL).toMatch(/replicated on host-\d, host-\d/);
    await type(show);
    await second.off();
    await expect.poll(() => run(list), POLL).toMatch(/^host-2 +lost/m);
    await type(list);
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
