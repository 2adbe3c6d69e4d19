// Needs: root
import { execFile, spawnSync } from "node:child_process";
import { randomBytes } from "node:crypto";
import {
  appendFileSync,
  existsSync,
  mkdirSync,
  readdirSync,
  rmSync,
  statfsSync,
  writeFileSync,
} from "node:fs";
import { join } from "node:path";
import { promisify } from "node:util";
import { afterAll, beforeAll, expect, it, onTestFinished } from "vitest";
import { cliProgram } from "../../../package/programs.fixture.ts";
import { TestMesh } from "../../harness/test-mesh.ts";

const DISK_MB = 400;
const DATA_MB = 40;
/** So that a transfer lasts for some seconds. */
const LIMIT_MB_PER_S = 8;

/** n1 to n3 vote and hold the copies. The spot nodes n4 and n5 run the jobs, and n4 has a small disk. */
let mesh: TestMesh;

beforeAll(async () => {
  mesh = await TestMesh.start({
    daemons: 5,
    slots: 1,
    pool: (number) => (number <= 3 ? "voters" : "default"),
    spot: (number) => number > 3,
    beforeStart: (daemon) => {
      if (daemon.name === "n4") daemon.moveToOwnDisk(`${DISK_MB}m`);
      if (["n4", "n5"].includes(daemon.name)) daemon.configure({ transferLimit: LIMIT_MB_PER_S });
    },
  });
});

afterAll(async () => {
  if (mesh === undefined) return;
  await Promise.all(mesh.daemons.map((daemon) => daemon.killNode()));
  spawnSync("umount", ["--lazy", mesh.daemon("n4").folder]);
  await mesh.stop();
});

async function gpumesh(...words: readonly string[]): Promise<string> {
  const { stdout } = await promisify(execFile)(process.execPath, [
    cliProgram,
    "--context",
    mesh.contextDir,
    ...words,
  ]);
  return stdout;
}

/** Only n4 takes jobs, and one runs there until `finish`. The job `next` waits behind it, and reads a new data set. */
async function queueBehindBlocker(name: string, megabytes = DATA_MB) {
  await gpumesh("node", "drain", "n5");
  await gpumesh("node", "resume", "n4");
  const folder = join(mesh.dir, name);
  mkdirSync(folder);
  writeFileSync(join(folder, "bytes"), randomBytes(megabytes * 1e6));
  await gpumesh("data", "put", name, folder);
  const blocker = await mesh.submit({ command: `until [ -e ${folder}.go ]; do sleep 0.1; done` });
  await mesh.inState(blocker, "running");
  const next = await mesh.submit({
    data: [{ name }],
    command: `cmp $GPUMESH_DATA_${name}/bytes ${folder}/bytes`,
  });
  const finish = async (): Promise<void> => {
    writeFileSync(`${folder}.go`, "");
    expect((await mesh.succeeded(blocker)).attempts).toHaveLength(1);
  };
  onTestFinished(finish);
  const untilPrefetch = (pattern: RegExp): Promise<void> =>
    mesh.until(
      async () => pattern.test((await mesh.client.why(next)).prefetch ?? ""),
      `the prefetch ${pattern}`,
    );
  return { next, finish, untilPrefetch };
}

/** The versions of data sets that n4 has whole. */
function listCached(): readonly string[] {
  const folder = join(mesh.daemon("n4").folder, "data-sets");
  return existsSync(folder) ? readdirSync(folder).filter((name) => /^[0-9a-f]+$/.test(name)) : [];
}

async function expectAllHealthy(): Promise<void> {
  expect((await mesh.client.nodes()).filter(({ state }) => state === "unhealthy")).toEqual([]);
}

it("goes on under a new leader, and the job then starts without a fetch", async () => {
  const { next, finish, untilPrefetch } = await queueBehindBlocker("first");
  await untilPrefetch(/data set first on n4: fetching, [\d.]+ MB of/);
  const leader = await mesh.leader();
  await leader.kill();
  await mesh.untilAnotherLeads(leader);
  await leader.start();
  await untilPrefetch(/data set first on n4: done/);
  expect(await gpumesh("job", "why", String(next))).toContain("  data set first on n4: done\n");
  expect((await mesh.client.dataSets()).flatMap(({ nodes }) => nodes)).not.toContain("n4");

  // No holder can send it any more.
  const stores = ["n1", "n2", "n3"].map((name) => join(mesh.daemon(name).folder, "block-store"));
  for (const store of stores) rmSync(store, { recursive: true, force: true });
  await finish();
  await mesh.succeeded(next);
});

it("stops for a cancelled job, and follows a job to another node", async () => {
  const before = listCached();
  const { next, untilPrefetch } = await queueBehindBlocker("second");
  await untilPrefetch(/on n4: fetching, [\d.]+ MB of/);
  await mesh.client.cancel(next);
  await untilPrefetch(/^$/);

  const moved = await mesh.submit({
    data: [{ name: "second" }],
    command: `cmp $GPUMESH_DATA_second/bytes ${mesh.dir}/second/bytes`,
  });
  await gpumesh("node", "drain", "n4");
  await gpumesh("node", "resume", "n5");
  expect((await mesh.succeeded(moved)).attempts).toMatchObject([{ parts: [{ node: "n5" }] }]);
  expect(listCached()).toEqual(before);
  await expectAllHealthy();
});

it("is the first to go when the disk fills, and does not begin on a disk without twice its size free", async () => {
  const used = listCached();
  expect(used).toHaveLength(1);
  const { next, finish, untilPrefetch } = await queueBehindBlocker("third");
  await untilPrefetch(/on n4: done/);
  expect(listCached()).toHaveLength(2);

  const { folder } = mesh.daemon("n4");
  const filling = join(folder, "filling");
  const leaveFree = (share: number): void => {
    const { bavail, blocks, bsize } = statfsSync(folder);
    appendFileSync(filling, Buffer.alloc(Math.floor(bavail - share * blocks) * bsize));
  };
  leaveFree(0.08);
  const freeShare = (): number => statfsSync(folder).bavail / statfsSync(folder).blocks;
  await mesh.until(() => listCached().length === 1 && freeShare() > 0.17, "the eviction");
  expect(listCached()).toEqual(used);

  await mesh.client.cancel(next);
  // The eviction has also freed what the cancelled prefetch had left.
  leaveFree(0.15);
  const again = await mesh.submit({ data: [{ name: "third" }], command: "true" });
  await expect
    .poll(async () => (await mesh.client.why(again)).prefetch, { timeout: 60_000 })
    .toMatch(/data set third on n4: not fetched, its disk has [\d.]+ MB free, and would need/);
  await expectAllHealthy();
  rmSync(filling);
  await finish();
  await mesh.succeeded(again);
});
