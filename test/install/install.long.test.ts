// Needs: root, network namespaces, loop devices, debootstrap
import { readFileSync, rmSync } from "node:fs";
import { join } from "node:path";
import { afterAll, beforeAll, describe, expect, it } from "vitest";
import { repositoryRoot } from "../machine.ts";
import { joinLineIn, makeArchive } from "./archive.ts";
import { CleanMachines } from "./clean-machines.ts";

/** The blocks of commands in a part of README. */
function readmeBlocks(title: string): readonly string[] {
  const text = readFileSync(join(repositoryRoot, "README.md"), "utf8").split(`\n## ${title}\n`)[1] ?? "";
  const part = text.split("\n## ")[0] ?? "";
  return [...part.matchAll(/```\n(.*?)\n```/gs)].map(([, block = ""]) => block);
}

/** A text with `...` for what differs. */
function asPattern(text: string): RegExp {
  const parts = text.replace("10.0.0.4", "...").split("...");
  return new RegExp(`^${parts.map((part) => RegExp.escape(part)).join(".+")}$`);
}

describe("on three new machines", () => {
  let archive = "";
  let all: CleanMachines;
  beforeAll(async () => {
    archive = makeArchive();
    all = await CleanMachines.boot(3);
    all.machines[0]?.copyIn(archive, "/srv/gpumesh");
  });
  afterAll(async () => {
    await all.remove();
    rmSync(archive, { recursive: true });
  });

  it("makes a mesh with one line on each machine, and leaves nothing behind", async () => {
    const [first, ...others] = all.machines;
    if (first === undefined) throw new Error("there is no machine");
    const filesBefore = all.machines.map((machine) => machine.changes());
    const tracesBefore = await Promise.all(all.machines.map((machine) => machine.traces()));
    const begun = performance.now();
    // Users type README's lines as they stand.
    const [makeMesh = "", joinIt = ""] = readmeBlocks("Install on VMs");
    const line = joinLineIn(await first.does(`cd /srv/gpumesh && ${makeMesh}`));
    expect(line).toMatch(asPattern(joinIt));
    await Promise.all(others.map((machine) => machine.does(line)));
    const output = await first.does("gpumesh run --nodes 3 --no-shared --every-node -- hostname");
    const seconds = Math.round((performance.now() - begun) / 1_000);
    process.stdout.write(`From the first command to the end of a job on three machines: ${seconds} s\n`);
    for (const name of ["host-1", "host-2", "host-3"]) expect(output).toContain(name);

    for (const machine of all.machines)
      await machine.does("sudo sh /opt/gpumesh/current/install.sh uninstall --purge");
    expect(all.machines.map((machine) => machine.changes())).toEqual(filesBefore);
    for (const [index, machine] of all.machines.entries()) {
      expect(await machine.traces()).toEqual(tracesBefore[index]);
      expect(await machine.processes()).toEqual([]);
    }
  });

  it("does the same for a list of machines, over the user's own ssh", async () => {
    const [first] = all.machines;
    if (first === undefined) throw new Error("there is no machine");
    const addresses = all.machines.map(({ address }) => address);
    const key = await first.does(
      "mkdir -m 700 .ssh && ssh-keygen -q -t ed25519 -N '' -f .ssh/id_ed25519 && cat .ssh/id_ed25519.pub",
    );
    for (const machine of all.machines)
      await machine.does(
        `mkdir -p -m 700 .ssh && echo '${key.trim()}' >.ssh/authorized_keys && sudo mkdir /run/sshd && sudo /usr/sbin/sshd`,
      );
    await first.does(`ssh-keyscan -t ed25519 ${addresses.join(" ")} >.ssh/known_hosts 2>/dev/null`);
    await first.does(
      `printf '%s\\n' ${addresses.join(" ")} >hosts.txt && echo '10.77.0.2 --spot' >>hosts.txt`,
    );
    const { code, output } = await first.type("sh /srv/gpumesh/install.sh init --ssh hosts.txt");
    expect([code, output.trim()]).toEqual([1, "gpumeshd: hosts.txt, line 4: 10.77.0.2 is listed twice"]);

    await first.does("sed -i '2d' hosts.txt");
    const told = await first.does("sh /srv/gpumesh/install.sh init --ssh hosts.txt --slots 3");
    for (const address of addresses) expect(told).toMatch(new RegExp(`^${address} +ready`, "m"));
    const nodes = await first.does("gpumesh node list");
    expect(nodes.match(/0\/3/g)).toHaveLength(3);
  });
});
