import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { afterAll, beforeAll, describe, expect, it } from "vitest";
import type { EventsOptions } from "../../../cli/client/calls/event-calls.ts";
import { overlaps, rankLives, writeRecorder } from "../../harness/rank-scripts.ts";
import { TestMesh } from "../../harness/test-mesh.ts";

const ofJob = (word: string): string => `job.${word}`;

describe("a node that is drained or reserved", () => {
  let mesh: TestMesh;
  beforeAll(async () => {
    mesh = await TestMesh.start({ daemons: 3, slots: 2 });
  });
  afterAll(() => mesh?.stop());

  it("lets the gang finish, and starts nothing else until it is resumed", async () => {
    const gang = await startGang("finishes");
    const [drained] = await mesh.client.drain([gang.nodes[0] ?? ""], { reason: "new fan" });
    expect(drained).toMatchObject({
      state: "draining",
      jobs: [gang.id],
      drain: { by: "admin", reason: "new fan" },
    });

    // All three nodes, of which one is drained.
    const next = await mesh.submit({ ...trivial, name: "next", nodeCount: 3, slotsPerNode: 2 });
    writeFileSync(gang.finish, "");
    expect((await mesh.succeeded(gang.id)).attempts).toHaveLength(1);
    const waiting = await mesh.client.job(next);
    expect(waiting).toMatchObject({ state: "queued", wait: { nodesNeeded: 3, nodesAvailable: 2 } });
    expect(waiting.reason).toMatch(/drained since .* by admin: new fan/);
    await mesh.client.resume(gang.nodes.slice(0, 1));
    await mesh.succeeded(next);
    const told = async (wish: EventsOptions): Promise<readonly string[]> =>
      (await mesh.client.events(wish)).map(({ kind }) => kind);
    expect(await told({ job: next })).toEqual(["submitted", "starting", "running", "succeeded"].map(ofJob));
    const ofNode = await told({ node: gang.nodes[0] ?? "" });
    expect(ofNode.filter((kind) => kind.startsWith("node."))).toEqual(
      ["joined", "ready", "draining", "ready"].map((word) => `node.${word}`),
    );
  });

  it("loses the whole gang at once if the drain asks for that", async () => {
    const gang = await startGang("moves");
    const [leaving = ""] = gang.nodes;
    await mesh.client.drain([leaving], { deadlineAfterMs: 1 });
    await mesh.until(
      () => rankLives(gang.records).length === 4,
      "records of both ranks of the second attempt",
    );
    writeFileSync(gang.finish, "");
    const { attempts } = await mesh.succeeded(gang.id);
    expect(attempts.map(({ outcome }) => outcome)).toEqual(["moved", "succeeded"]);
    expect(attempts[1]?.parts.map(({ node }) => node)).not.toContain(leaving);
    expect(overlaps(rankLives(gang.records))).toEqual([]);
    await mesh.until(async () => {
      const nodes = await mesh.client.nodes();
      return nodes.find(({ name }) => name === leaving)?.jobs.length === 0;
    }, "the drained node to be empty");
  });

  it("takes only the jobs of the workspace for which it is reserved", async () => {
    const nodes = (await mesh.client.nodes()).map(({ name }) => name);
    await mesh.client.reserve(nodes, { forWhom: ["workspace:vision"], untilMs: Date.now() + 3_600_000 });
    const other = await mesh.submit({ ...trivial, name: "other" });
    await mesh.succeeded(await mesh.submit({ ...trivial, name: "ours", workspace: "vision" }));
    expect((await mesh.client.job(other)).reason).toMatch(/is reserved until .* for another workspace/);
    await mesh.client.release(nodes);
    await mesh.succeeded(other);
  });

  const trivial = { customToolkitSettings: { commandLine: "true" } };

  /** Submits two ranks on two whole nodes. They record their signs of life until the file `finish` exists. */
  async function startGang(name: string) {
    const path = (end: string): string => join(mesh.dir, `${name}.${end}`);
    const [script, records, finish] = [path("sh"), path("records"), path("finish")];
    writeRecorder(script, records, finish);
    const toolkit = { pythonInterpreterPath: "/bin/sh", pythonScriptFilePath: script };
    const id = await mesh.submit({ name, nodeCount: 2, slotsPerNode: 2, pyTorchSettings: toolkit });
    const job = await mesh.inState(id, "running");
    await mesh.until(() => rankLives(records).length === 2, "records of both ranks");
    return { id, records, finish, nodes: job.attempts[0]?.parts.map(({ node }) => node) ?? [] };
  }
});
