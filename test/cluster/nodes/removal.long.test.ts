import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { afterAll, beforeAll, describe, expect, it } from "vitest";
import { connectMesh, readContext, type Job } from "../../../cli/client/client.ts";
import { overlaps, rankLives, writeRecorder } from "../../harness/rank-scripts.ts";
import { TestDaemon } from "../../harness/test-daemon.ts";
import { TestMesh } from "../../harness/test-mesh.ts";

describe("a node that is removed from the mesh", () => {
  let mesh: TestMesh;
  let newNode: TestDaemon | undefined;
  beforeAll(async () => {
    mesh = await TestMesh.start({ daemons: 4, slots: 2 });
  });
  afterAll(async () => {
    await newNode?.killNode();
    await newNode?.removeTraces();
    await mesh?.stop();
  });

  it("gives up its job and its vote, and nothing of it opens the mesh any more", async () => {
    // The user of n1 is `admin`, whose certificate belongs to no machine.
    const leader = await mesh.leaderAmong(["n2", "n3", "n4"]);
    const job = await startJob("graceful", [leader.name]);
    const seen: string[] = [];
    const { holdsKey } = await mesh.client.removeNode(leader.name, {
      onProgress: (doing) => seen.push(doing),
    });
    expect(holdsKey).toBe(true);
    expect(seen.join("\n")).toMatch(/is being demoted from voter/);
    const { attempts } = await finish(job);
    expect(attempts.map(({ outcome }) => outcome)).toEqual(["moved", "succeeded"]);
    expect(attempts[0]?.parts[0]?.node).toBe(leader.name);

    const { leader: next, voters } = await mesh.client.status();
    expect(voters).toHaveLength(3);
    expect([next, ...voters]).not.toContain(leader.name);
    await mesh.until(() => leader.hasEnded, "the end of its daemon");
    expect(leader.log()).toContain(`fatal: ${leader.name} was removed from this mesh`);
    // The node's user has a certificate of its own.
    const its = await connectMesh({ context: join(leader.folder, "context"), retryForMs: 2_000 });
    await expect(its.status()).rejects.toThrow("was removed from this mesh");
    its.close();
  });

  it("can be replaced by another machine of that name, which gets a new number", async () => {
    const gone = mesh.daemons.find((daemon) => daemon.hasEnded);
    if (gone === undefined) throw new Error("no node was removed");
    const { name } = gone;
    const address = gone.address.replace(/\d+$/, "7490");
    const { token } = await mesh.client.createJoinToken({ node: name, uses: 1, pool: "other" });
    await mesh.until(
      async () => (await mesh.client.nodes()).every((node) => node.name !== name),
      "the mesh to forget the node",
    );
    const folder = join(mesh.dir, "new-node");
    newNode = new TestDaemon({ name, address, folder, wrap: [], environment: {} });
    await newNode.join(token);
    await newNode.start();
    await mesh.until(async () => {
      const node = (await mesh.client.nodes()).find((one) => one.name === name);
      return node?.state === "idle" && node.number === 5 && node.pool === "other";
    }, "the new node to be idle, in the pool of its token");
    // The machine that had the name before stays refused.
    await gone.start().catch(() => undefined);
    await mesh.until(() => gone.hasEnded, "the end of the old daemon");
    expect(gone.log().match(/fatal: .* was removed/g)).toHaveLength(2);
  });

  it("never runs a job beside its next attempt, even if the mesh refuses it at once", async () => {
    const name = newNode?.name ?? "";
    const job = await startJob("at-once", [name], "other");
    await mesh.client.removeNode(name, { atOnce: true });
    await mesh.until(
      async () => (await mesh.client.job(job.id)).state === "queued",
      "the proof that it has ended",
    );
    await mesh.client.cancel(job.id);
    expect(overlaps(rankLives(job.records))).toEqual([]);
  });

  it("leaves a mesh that works down to its last node", async () => {
    for (let left = 3; left > 1; left--) {
      const idle = (await mesh.client.nodes()).find(({ state }) => state === "idle");
      const { name, folder } = mesh.daemon(idle?.name ?? "");
      // As uninstalling does: the node's own user removes it, and is then refused.
      const own = await readContext(name === "n1" ? mesh.contextDir : join(folder, "context"));
      const others = mesh.daemons.filter((daemon) => daemon.name !== name && !daemon.hasEnded);
      const its = await connectMesh({ context: { ...own, addresses: others.map(({ address }) => address) } });
      await its.removeNode(name);
      its.close();
      await mesh.succeeded(
        await mesh.submit({ name: "goes-on", customToolkitSettings: { commandLine: "true" } }),
      );
    }
    const { leader } = await mesh.client.status();
    await expect(mesh.client.removeNode(leader)).rejects.toThrow(
      `cannot remove ${leader}: no voter would remain`,
    );
  });

  interface Recorded {
    readonly id: number;
    readonly records: string;
    readonly finish: string;
  }

  /** Starts a job on the first of these nodes that is free, and waits for its signs of life. */
  async function startJob(name: string, on: readonly string[], pool = "default"): Promise<Recorded> {
    const path = (end: string): string => join(mesh.dir, `${name}.${end}`);
    const [script, records, finished] = [path("sh"), path("records"), path("finish")];
    writeRecorder(script, records, finished);
    const others = (await mesh.client.nodes()).map((node) => node.name).filter((node) => !on.includes(node));
    await mesh.client.drain(others);
    const toolkit = { pythonInterpreterPath: "/bin/sh", pythonScriptFilePath: script };
    const id = await mesh.submit({ name, pool, nodeCount: 1, slotsPerNode: 2, pyTorchSettings: toolkit });
    await mesh.inState(id, "running");
    await mesh.client.resume(others);
    await mesh.until(() => rankLives(records).length === 1, "its signs of life");
    return { id, records, finish: finished };
  }

  async function finish({ id, records, finish: file }: Recorded): Promise<Job> {
    await mesh.until(() => rankLives(records).length === 2, "signs of life of the second attempt");
    writeFileSync(file, "");
    const job = await mesh.succeeded(id);
    expect(overlaps(rankLives(records))).toEqual([]);
    return job;
  }
});
