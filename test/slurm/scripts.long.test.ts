// Needs: mpi
// Covers: slurm, cli/commands/slurm
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { afterAll, beforeAll, expect, it } from "vitest";
import { DataFolder } from "../../daemon/setup/data-folder.ts";
import { writeFakeGpus } from "../../daemon/setup/fake-gpus.ts";
import { TestMesh } from "../harness/test-mesh.ts";
import { DIFFERENCES } from "./differences.ts";
import { installCommands } from "./install-commands.ts";
import { CPUS_PER_NODE, GPUS_PER_NODE, runScript, type Cluster } from "./run-script.ts";
import { recordingPath, SCRIPTS } from "./scripts.ts";

let mesh: TestMesh;
let cluster: Cluster;

beforeAll(async () => {
  mesh = await TestMesh.start({
    daemons: 2,
    slots: CPUS_PER_NODE,
    pool: () => "main",
    beforeStart: (daemon) => writeFakeGpus(new DataFolder(daemon.folder), GPUS_PER_NODE),
  });
  const bin = join(mesh.dir, "bin");
  await installCommands(bin);
  cluster = {
    folder: mesh.dir,
    nodes: mesh.daemons.map(({ name, address }) => ({ name, address: address.replace(/:\d+$/, "") })),
    environment: {
      PATH: `${bin}:${process.env["PATH"] ?? ""}`,
      GPUMESH_CONTEXT: mesh.contextDir,
      GPUMESH_AGENT: "off",
      // If a script reaches Debian's commands by mistake, they fail instead of searching DNS for a controller.
      SLURM_CONF: "/dev/null",
    },
    wrap: [],
    wait: (id, signal) => mesh.client.wait(id, { signal }),
  };
});
afterAll(() => mesh?.stop());

it.each(SCRIPTS)("%s.sbatch gives the same result as on Slurm", async (name) => {
  let expected = readFileSync(recordingPath(name), "utf8");
  for (const [slurm, gpumesh] of DIFFERENCES[name] ?? []) {
    expect(expected).toContain(slurm);
    expected = expected.replaceAll(slurm, () => gpumesh);
  }
  const { transcript, messages } = await runScript(cluster, name);
  expect(transcript.replaceAll(/(?<=SLURM_TMPDIR=)\/.*/g, "<folder>"), messages).toBe(expected);
});
