// Needs: root, network namespaces, slurm tools
import { execFile } from "node:child_process";
import { cpSync, mkdtempSync, readFileSync, writeFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { promisify } from "node:util";
import { afterAll, beforeAll, beforeEach, expect, it } from "vitest";
import type { Job } from "../../cli/client/client.ts";
import { TestMesh } from "../harness/test-mesh.ts";
import { Hosts } from "../hosts/hosts.ts";
import { SLURM_TOOLS_PREFIX } from "../machine.ts";
import { installCommands } from "./install-commands.ts";

// dask and Parsl probe outside addresses to find their own. So the tools and the mesh run on a host with only loopback.

const run = promisify(execFile);
let hosts: Hosts;
let mesh: TestMesh;
let context: string;
let folder: string;
let earlierJobs: ReadonlySet<number>;

const onHost = (): readonly string[] => [
  ...hosts.inNetwork(1),
  "unshare",
  "--uts",
  "sh",
  "-ec",
  'hostname localhost; exec "$@"',
  "sh",
];

beforeAll(async () => {
  hosts = Hosts.make(1);
  await run("env", [...onHost(), "ip", "link", "delete", "eth0"]);
  mesh = await TestMesh.start({
    daemons: 2,
    slots: 2,
    wrap: onHost,
    clientAddress(daemon) {
      const [ip, port] = daemon.address.split(":");
      return hosts.endpoint(1, Number(port), daemon.folder, ip);
    },
  });
  context = writeHostContext();
  await installCommands(join(mesh.dir, "bin"));
});
beforeEach(async ({ onTestFailed }) => {
  folder = mkdtempSync(join(mesh.dir, "work-"));
  cpSync(join(import.meta.dirname, "tools"), folder, { recursive: true });
  earlierJobs = new Set((await mesh.client.jobs()).jobs.map(({ id }) => id));
  onTestFailed(async () =>
    console.error(
      await shell("gpumesh events; find . -regex '.*\\(log\\|out\\|err\\)' -type f -exec tail -vn 30 {} +"),
    ),
  );
});
afterAll(async () => {
  await mesh?.stop();
  hosts?.remove();
});

/** The mesh's own context has addresses that work only outside the host. */
function writeHostContext(): string {
  const file = join(mesh.dir, "host-context/context.json");
  cpSync(mesh.contextDir, dirname(file), { recursive: true });
  const settings = JSON.parse(readFileSync(file, "utf8")) as object;
  writeFileSync(file, JSON.stringify({ ...settings, addresses: mesh.daemons.map(({ address }) => address) }));
  return dirname(file);
}

/** Runs a line in the test's folder, and returns its stdout. Rejects if it fails. */
async function shell(line: string): Promise<string> {
  const env = {
    PATH: `${mesh.dir}/bin:${SLURM_TOOLS_PREFIX}/bin:${dirname(process.execPath)}:/usr/bin:/bin:/usr/sbin`,
    HOME: mesh.dir,
    TMPDIR: mesh.dir,
    USER: "root",
    GPUMESH_CONTEXT: context,
    GPUMESH_AGENT: "off",
    // Debian's own commands must not search DNS for a controller.
    SLURM_CONF: "/dev/null",
  };
  const words = ["--signal=KILL", "300", ...onHost(), "sh", "-c", line];
  return (await run("timeout", words, { cwd: folder, env })).stdout;
}

/** Waits for the end of all jobs of this test. */
async function endedJobs(): Promise<readonly Job[]> {
  const { jobs } = await mesh.client.jobs();
  return Promise.all(jobs.filter(({ id }) => !earlierJobs.has(id)).map(({ id }) => mesh.client.wait(id)));
}

it("submitit maps a function, and runs one on two nodes", async () => {
  expect(await shell("python submitit_map.py")).toBe(
    "slurm\n[('0', 9), ('1', 16), ('2', 25)]\n[(0, 2, 0), (1, 2, 1)]\n",
  );
});

it("submitit saves before the time limit, requeues itself, and continues", async () => {
  expect(await shell("python submitit_timeout.py")).toBe("[None, '1'] True\nCOMPLETED\n");
  expect(await endedJobs()).toMatchObject([
    { attempts: [{ outcome: "requeued" }, { outcome: "succeeded" }] },
  ]);
});

it("dask-jobqueue starts workers, and ends their jobs", async () => {
  expect(await shell("python dask_workers.py")).toBe("285 from 2 jobs\n");
  expect(await endedJobs()).toHaveLength(2);
});

it("Parsl starts a block of two nodes, and cancels it", async () => {
  expect(await shell("python parsl_block.py")).toBe("['0', '1']\n");
  expect(await endedJobs()).toMatchObject([{ state: "cancelled" }]);
});

it("Snakemake runs a chain of rules, and notices the one that fails", async () => {
  await expect(shell("snakemake --slurm --jobs 2 --keep-going shout broken")).rejects.toThrow(
    /rule broken:\s+message: .* SLURM status is: 'FAILED'/,
  );
  expect(await shell("cat loud.txt")).toBe("STEP 0, 2 CPUS, 500 MB\n");
  expect((await endedJobs()).map(({ state }) => state).toSorted()).toEqual([
    "failed",
    "succeeded",
    "succeeded",
  ]);
});
