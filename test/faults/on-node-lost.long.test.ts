import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { afterAll, beforeAll, describe, expect, it } from "vitest";
import type { RankLife } from "../harness/rank-scripts.ts";
import { bootSeconds, rankLives, writeRecorder } from "../harness/rank-scripts.ts";
import type { TestDaemon } from "../harness/test-daemon.ts";
import { TestMesh } from "../harness/test-mesh.ts";

/** A job with one rank that runs until the test ends it. */
interface Running {
  readonly id: number;
  readonly node: TestDaemon;
  readonly finish: () => void;
  readonly lives: () => readonly RankLife[];
}

describe("a job with its own rule for the loss of its node", () => {
  let mesh: TestMesh;
  beforeAll(async () => {
    mesh = await TestMesh.start({ daemons: 3, slots: 1 });
  });
  afterAll(() => mesh?.stop());

  async function start(name: string, onNodeLost: string): Promise<Running> {
    const [records, finish] = [join(mesh.dir, name), join(mesh.dir, `${name}.finish`)];
    const script = `${records}.sh`;
    writeRecorder(script, records, finish);
    const toolkit = { pythonInterpreterPath: "/bin/sh", pythonScriptFilePath: script };
    const shape = { nodeCount: 1, slotsPerNode: 1 };
    const id = await mesh.submit({ name, ...shape, onNodeLost, maxRetries: 3, pyTorchSettings: toolkit });
    const lives = (): readonly RankLife[] => rankLives(records);
    await mesh.until(() => lives().length === 1, "its rank to live");
    const node = mesh.daemon((await mesh.client.job(id)).attempts[0]?.parts[0]?.node ?? "");
    return { id, node, lives, finish: () => writeFileSync(finish, "") };
  }

  async function isLost({ name }: TestDaemon): Promise<boolean> {
    return (await mesh.client.nodes()).find((node) => node.name === name)?.state === "lost";
  }

  it("wait: if only the node's daemon has died, the rank survives the loss of the node and goes on", async () => {
    const { id, node, lives, finish } = await start("outlives", "wait");
    await node.kill();
    await mesh.until(() => isLost(node), "the node to be lost");
    expect(await mesh.client.job(id)).toMatchObject({ state: "running", attempts: [{ outcome: "" }] });
    const lostAt = bootSeconds();
    await mesh.until(() => (lives()[0]?.to ?? 0) > lostAt, "a sign of life after the loss");
    await node.start();
    await mesh.until(async () => !(await isLost(node)), "the node to be back");
    finish();
    expect((await mesh.succeeded(id)).attempts).toHaveLength(1);
    expect(lives()).toHaveLength(1);
  });

  it("wait: if the rank died with its node, the job starts again only when the node is back", async () => {
    const { id, node, lives, finish } = await start("waits", "wait");
    await node.killNode();
    await mesh.until(() => isLost(node), "the node to be lost");
    expect((await mesh.client.job(id)).attempts).toHaveLength(1);
    expect(lives()).toHaveLength(1);
    await node.start();
    await mesh.until(() => lives().length === 2, "a second attempt");
    finish();
    expect((await mesh.succeeded(id)).attempts.map(({ outcome }) => outcome)).toEqual([
      "retried",
      "succeeded",
    ]);
  });

  it("fail: the job fails, names the node, and is not retried", async () => {
    const { id, node, lives } = await start("fails", "fail");
    await node.killNode();
    const job = await mesh.client.wait(id, { signal: AbortSignal.timeout(60_000) });
    expect(job.state).toBe("failed");
    expect(job.reason).toContain(`node ${node.name} was lost`);
    expect(lives()).toHaveLength(1);
    await node.start();
    await mesh.untilWhole();
  });
});
