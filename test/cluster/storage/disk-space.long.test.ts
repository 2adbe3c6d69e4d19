// Needs: root
import { execFile, spawnSync } from "node:child_process";
import { randomBytes } from "node:crypto";
import { mkdirSync, rmSync, statfsSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { promisify } from "node:util";
import { afterAll, beforeAll, expect, it } from "vitest";
import { cliProgram } from "../../../package/programs.fixture.ts";
import { TestMesh } from "../../harness/test-mesh.ts";

const MIB = 2 ** 20;
const DISK_MIB = 400;
const SAVE_MIB = 40;
const CODE_MIB = 20;

/** n1 votes and holds the uploads. The spot nodes n2 and n3 run the jobs, and n2 has a small disk. */
let mesh: TestMesh;

beforeAll(async () => {
  mesh = await TestMesh.start({
    daemons: 3,
    slots: 4,
    pool: (number) => (number === 1 ? "voters" : "default"),
    spot: (number) => number > 1,
    beforeStart: (daemon) => {
      if (daemon.name === "n2") daemon.moveToOwnDisk(`${DISK_MIB}m`);
    },
  });
});

afterAll(async () => {
  if (mesh === undefined) return;
  await Promise.all(mesh.daemons.map((daemon) => daemon.killNode()));
  spawnSync("umount", ["--lazy", mesh.daemon("n2").folder]);
  await mesh.stop();
});

async function gpumesh(cwd: string, ...words: string[]): Promise<string> {
  const env = { ...process.env, HOME: mesh.dir, GPUMESH_CONTEXT: mesh.contextDir };
  return (await promisify(execFile)(process.execPath, [cliProgram, ...words], { cwd, env })).stdout;
}

function makeProject(name: string, mib: number): string {
  const folder = join(mesh.dir, name);
  mkdirSync(folder);
  writeFileSync(join(folder, "weights.bin"), randomBytes(mib * MIB));
  return folder;
}

it("a job that would crowd a neighbour's saves goes to another node, or waits until the space is free", async () => {
  const run = async (project: string, ...words: string[]): Promise<number> =>
    Number(await gpumesh(project, "run", "-d", "--slots", "1", "--upload", ...words));
  const onSmallDisk = ["--set", 'nodeNames.only=["n2"]'];
  const training = `mkdir -p out; head -c ${SAVE_MIB}M /dev/urandom >out/model.pt; touch out/done; sleep 1h`;
  const saves = ["--checkpoint", "out", "--checkpoint-mark", "out/done"];
  const neighbour = await run(makeProject("training", 0), ...onSmallDisk, ...saves, "--", training);
  await expect.poll(() => gpumesh(mesh.dir, "job", "show", String(neighbour))).toMatch(/replicated/);

  const { folder } = mesh.daemon("n2");
  const { bavail, bsize } = statfsSync(folder);
  const otherFiles = join(folder, "other-files");
  writeFileSync(otherFiles, Buffer.alloc(bavail * bsize - (2 * SAVE_MIB + CODE_MIB / 2) * MIB));

  const project = makeProject("project", CODE_MIB);
  const { attempts } = await mesh.succeeded(await run(project, "--", "true"));
  expect(attempts.map(({ parts }) => parts[0]?.node)).toEqual(["n2", "n3"]);

  const pinned = await run(project, ...onSmallDisk, "--", "true");
  await expect
    .poll(() => gpumesh(mesh.dir, "job", "why", String(pinned)))
    .toMatch(/n2 +no +lacks disk space/);
  rmSync(otherFiles);
  expect((await mesh.succeeded(pinned)).attempts).toHaveLength(2);
  expect((await mesh.client.job(neighbour)).state).toBe("running");
});
