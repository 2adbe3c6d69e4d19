import { existsSync, readdirSync } from "node:fs";
import { dirname, join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { afterAll, beforeAll, expect, it } from "vitest";
import { Random } from "../sim/random.ts";
import { TestMesh } from "../harness/test-mesh.ts";

const KILLS = 50;
const BETWEEN_KILLS_MS_MAX = 4_000;
const ROUND_MS_MAX = 300_000;

let mesh: TestMesh;
beforeAll(async () => {
  mesh = await TestMesh.start({
    daemons: 3,
    slots: 1,
    beforeStart: (daemon) => daemon.configure({ machines: join(dirname(daemon.folder), "machines") }),
  });
});
afterAll(() => mesh?.stop());

it(`leaks no machine and deletes none under a job, while the leader is killed ${KILLS} times`, async () => {
  const { client } = mesh;
  const folder = join(mesh.dir, "machines");
  const machines = (): readonly string[] => (existsSync(folder) ? readdirSync(folder) : []);
  await client.createPool("cloud", {
    provider: "local",
    cpus: 1,
    memoryMib: 1_024,
    spotMost: 3,
    idleSeconds: 2,
  });

  let killed = 0;
  const killLeaders = async (): Promise<void> => {
    const random = new Random("kills");
    for (; killed < KILLS; killed++) {
      await sleep(random.next() * BETWEEN_KILLS_MS_MAX);
      const leader = await mesh.leader();
      await leader.kill();
      await leader.start();
    }
  };
  /** From no machine to no machine. */
  const round = async (): Promise<void> => {
    const customToolkitSettings = { commandLine: "sleep 2" };
    const ids = await Promise.all(
      [2, 1, 3].map((nodeCount) => mesh.submit({ pool: "cloud", nodeCount, customToolkitSettings })),
    );
    for (const id of ids) {
      const { state, attempts } = await client.wait(id, { signal: AbortSignal.timeout(ROUND_MS_MAX) });
      expect([state, attempts.length], JSON.stringify(attempts)).toEqual(["succeeded", 1]);
    }
    const isEmpty = async (): Promise<boolean> =>
      machines().length === 0 && (await client.nodes()).length === 3;
    await mesh.until(isEmpty, "all machines to be gone", ROUND_MS_MAX);
  };
  const rounds = async (): Promise<void> => {
    try {
      do await round();
      while (killed < KILLS);
    } finally {
      killed = KILLS;
    }
  };
  const ends = await Promise.allSettled([killLeaders(), rounds()]);
  expect(ends.filter(({ status }) => status === "rejected")).toEqual([]);
  const made = mesh.logs().match(/(?<=asking local for machine )\S+/g) ?? [];
  expect(new Set(made).size).toBeGreaterThanOrEqual(6);
  // Each daemon of a machine has its folder in its arguments.
  expect(mesh.daemon("n1").processesWith(`${folder}/`)).toEqual([]);
});
