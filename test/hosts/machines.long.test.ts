// Needs: root, network namespaces, python
import { mkdtempSync, readdirSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, beforeAll, describe, expect, it } from "vitest";
import { DataFolder } from "../../daemon/setup/data-folder.ts";
import { daemonOf } from "../../daemon/setup/lock.ts";
import { daemonProgram } from "../../package/programs.fixture.ts";
import { examplePrograms } from "./example-programs.ts";
import { alone, startOnHosts, type MeshOnHosts } from "./mesh-on-hosts.ts";

describe("a pool whose machines are network namespaces", () => {
  let on: MeshOnHosts;
  // The voters see neither this folder nor each other's.
  const machines = mkdtempSync(join(tmpdir(), "gm-machines-"));
  const left = (): readonly string[] => readdirSync(machines);

  beforeAll(async () => {
    on = await startOnHosts(3, 1, { wrap: (hosts, number) => [...hosts.wrap(number), ...alone(machines)] });
  });
  afterAll(async () => {
    for (const name of left()) {
      const pid = daemonOf(new DataFolder(join(machines, name, "data")));
      if (pid !== null) process.kill(pid, "SIGKILL");
      rmSync(join("/run/netns", name), { force: true });
    }
    await on?.stop();
    rmSync(machines, { recursive: true });
  });

  it("gets them from the programs that the mesh keeps, and gives them back", async () => {
    const { client } = on.mesh;
    const programs = examplePrograms("netns", on.hosts, {
      "/var/lib/gpumesh-machines": machines,
      '"gpumeshd"': `"${process.execPath}", "${daemonProgram}"`,
      // The first addresses are those of the hosts.
      "% 250 + 2": "% 200 + 10",
    });
    await client.setProvider("netns", { ...programs, secrets: {} });
    const shape = { cpus: 1, memoryMib: 1_024, dedicatedMost: 3 };
    await client.createPool("lab", { provider: "netns", ...shape });
    const customToolkitSettings = { commandLine: "ip -brief address show dev eth0" };
    const ids = await Promise.all(
      [2, 1, 3].map((nodeCount) =>
        on.mesh.submit({ pool: "lab", nodeCount, shared: false, customToolkitSettings }),
      ),
    );
    for (const id of ids) await on.mesh.succeeded(id);
    expect(await on.mesh.log(ids[2] ?? 0)).toMatch(/10\.77\.0\.1\d\/24/);
    // Only now: a machine also counts as idle while a gang waits for the busy ones.
    await client.changePool("lab", { idleSeconds: 2 });
    const isEmpty = async (): Promise<boolean> => (await client.nodes()).length === 3 && left().length === 0;
    await on.mesh.until(isEmpty, "all machines to be gone");
    expect((await client.status()).voters).toEqual(["n1", "n2", "n3"]);
  });
});
