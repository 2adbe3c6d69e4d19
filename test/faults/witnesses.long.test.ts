import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { afterAll, beforeAll, describe, expect, it, onTestFinished } from "vitest";
import { Crowd } from "../bench/nodes/crowd.ts";
import type { RankLife } from "../harness/rank-scripts.ts";
import { bootSeconds, overlaps, rankLives, writeRecorder } from "../harness/rank-scripts.ts";
import type { TestDaemon } from "../harness/test-daemon.ts";
import { TestMesh } from "../harness/test-mesh.ts";

/** This is longer than the mesh takes to declare a node lost. */
const UNTOUCHED_MS = 12_000;

/** A job with one rank on a whole node, which runs until the test ends it. */
interface Runner {
  readonly id: number;
  readonly lives: () => readonly RankLife[];
}

/** Starts this many jobs. Resolves once all their ranks run. */
async function startRunners(mesh: TestMesh, count: number, finish: string): Promise<readonly Runner[]> {
  const runners: Runner[] = [];
  for (let number = 1; number <= count; number += 1) {
    const records = join(mesh.dir, `runner-${number}`);
    const script = `${records}.sh`;
    writeRecorder(script, records, finish);
    const toolkit = { pythonInterpreterPath: "/bin/sh", pythonScriptFilePath: script };
    const id = await mesh.submit({ name: "runner", nodeCount: 1, slotsPerNode: 1, pyTorchSettings: toolkit });
    runners.push({ id, lives: () => rankLives(records) });
  }
  await mesh.until(() => runners.every(({ lives }) => lives().length === 1), "all ranks to live");
  return runners;
}

/** The runner on each node. */
async function byNode(mesh: TestMesh, runners: readonly Runner[]): Promise<ReadonlyMap<string, Runner>> {
  const nodes = new Map<string, Runner>();
  for (const runner of runners) {
    const job = await mesh.client.job(runner.id);
    nodes.set(job.attempts.at(-1)?.parts[0]?.node ?? "", runner);
  }
  return nodes;
}

function finishAll(finish: string, mesh: TestMesh, runners: readonly Runner[]): Promise<unknown> {
  writeFileSync(finish, "");
  return Promise.all(runners.map(({ id }) => mesh.succeeded(id)));
}

describe("nine dedicated machines, of which three vote", () => {
  let mesh: TestMesh;
  let finish = "";
  let runners: readonly Runner[] = [];
  beforeAll(async () => {
    mesh = await TestMesh.start({ daemons: 9, slots: 1 });
    finish = join(mesh.dir, "finish");
    await mesh.client.configure({ votersMax: 3 });
    await mesh.until(async () => (await mesh.client.status()).voters.length === 3, "three voters");
    runners = await startRunners(mesh, 9, finish);
  }, 240_000);
  afterAll(() => mesh?.stop());

  async function voters(): Promise<readonly TestDaemon[]> {
    const { voters: names } = await mesh.client.status();
    return names.map((name) => mesh.daemon(name));
  }

  it("lose all voters at once: the jobs on the others go on, and all are known when the voters are back", async () => {
    const dying = await voters();
    const others = [...(await byNode(mesh, runners))].filter(([name]) =>
      dying.every((one) => one.name !== name),
    );
    expect(others).toHaveLength(6);
    await Promise.all(dying.map((daemon) => daemon.killNode()));
    await sleep(UNTOUCHED_MS);
    const lived = others.map(([, { lives }]) => lives());
    expect(lived.map((lives) => lives.length)).toEqual(others.map(() => 1));
    await Promise.all(dying.map((daemon) => daemon.start()));
    await mesh.until(() => runners.every(({ lives }) => lives().some(isAlive)), "every job to run again");
    for (const [, { id, lives }] of others) {
      expect(lives()).toHaveLength(1);
      expect((await mesh.client.job(id)).attempts).toHaveLength(1);
    }
  });

  it("lose more than half: their jobs wait and give the reason, until somebody confirms that one machine is dead", async () => {
    const [leader, second] = await voters();
    const staying = new Set([leader?.name, second?.name, ...mesh.daemons.slice(-2).map(({ name }) => name)]);
    const extra = mesh.daemons.filter(({ name }) => !staying.has(name));
    const lost = extra.slice(0, 5);
    const touched = await byNode(mesh, runners);
    await Promise.all(lost.map((daemon) => daemon.killNode()));
    const [first] = lost;
    const stateOf = async (name = ""): Promise<string> => {
      const node = (await mesh.client.nodes()).find((each) => each.name === name);
      return `${node?.state}: ${node?.reason}`;
    };
    await mesh.until(async () => (await stateOf(first?.name)).startsWith("unhealthy"), "a node to be missed");
    expect(await stateOf(first?.name)).toContain(`gpumesh node confirm-dead ${first?.name}`);
    const waiting = touched.get(first?.name ?? "");
    expect((await mesh.client.job(waiting?.id ?? 0)).attempts).toHaveLength(waiting?.lives().length ?? 0);

    await mesh.client.confirmDead(first?.name ?? "");
    const isLost = async (): Promise<boolean> =>
      (await mesh.client.nodes()).filter(({ state }) => state === "lost").length === lost.length;
    await mesh.until(isLost, "the other silent nodes to be declared lost with its testimony");
    await Promise.all(lost.map((daemon) => daemon.start()));
    await mesh.until(() => runners.every(({ lives }) => lives().some(isAlive)), "every job to run again");
    await finishAll(finish, mesh, runners);
    for (const { lives } of runners) expect(overlaps(lives())).toEqual([]);
  });
});

describe("ten spot machines beside three dedicated ones", () => {
  let mesh: TestMesh;
  beforeAll(async () => {
    const spot = (number: number): boolean => number > 3;
    mesh = await TestMesh.start({ daemons: 13, slots: 1, spot });
  }, 240_000);
  afterAll(() => mesh?.stop());

  it("lose eight at once without notice: their jobs run elsewhere or queue", async () => {
    const finish = join(mesh.dir, "finish");
    const runners = await startRunners(mesh, 8, finish);
    const nodes = [...(await byNode(mesh, runners)).keys()];
    const spots = mesh.daemons.slice(3);
    const lost = spots
      .toSorted((a, b) => Number(nodes.includes(b.name)) - Number(nodes.includes(a.name)))
      .slice(0, 8);
    await Promise.all(lost.map((daemon) => daemon.killNode()));
    const names = lost.map(({ name }) => name);
    await mesh.until(async () => {
      const jobs = await Promise.all(runners.map(({ id }) => mesh.client.job(id)));
      return jobs.every(({ state, attempts }) => {
        const node = attempts.at(-1)?.parts[0]?.node ?? "";
        return state === "queued" || (state === "running" && !names.includes(node));
      });
    }, "every job to be queued or to run on a machine that is there");
    await finishAll(finish, mesh, runners);
    for (const { lives } of runners) expect(overlaps(lives())).toEqual([]);
  });
});

describe("a large mesh, whose pings pause", () => {
  it("keeps its jobs and leases while it has no leader", { timeout: 240_000 }, async () => {
    const mesh = await TestMesh.start({ daemons: 5, slots: 1 });
    onTestFinished(() => mesh.stop());
    const finish = join(mesh.dir, "finish");
    await mesh.client.configure({ votersMax: 3 });
    await mesh.until(async () => (await mesh.client.status()).voters.length === 3, "three voters");
    const runners = await byNode(mesh, await startRunners(mesh, 5, finish));
    const crowd = await Crowd.of(mesh);
    onTestFinished(() => crowd.stop());
    await crowd.growTo(110, 10);

    const dying = (await mesh.client.status()).voters.slice(0, 2);
    await Promise.all(dying.map((name) => mesh.daemon(name).killNode()));
    await sleep(UNTOUCHED_MS);
    const others = [...runners].filter(([name]) => !dying.includes(name));
    expect(others.map(([, { lives }]) => lives().map(isAlive))).toEqual([[true], [true], [true]]);
    expect(crowd.nodes.filter(({ hasLostLease }) => hasLostLease)).toEqual([]);
  });
});

/** Whether the rank has written a sign of life within the last second. */
function isAlive({ to }: RankLife): boolean {
  return bootSeconds() - to < 1;
}
