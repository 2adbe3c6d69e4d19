import { status } from "@grpc/grpc-js";
import { describe, expect, it } from "vitest";
import { FORMAT } from "../../../model/format.ts";
import { jobId, nodeId } from "../../../model/ids.ts";
import type { Gpu } from "../../../model/node/inventory.ts";
import { Directory } from "../../mesh/members/directory.ts";
import { hashSecret } from "../../security/join-token.ts";
import {
  caller,
  contextOf,
  JOB_FILE,
  jobRequest,
  machine,
  NOW,
  propose,
  SECRET,
  storeOfMesh,
} from "../api.fixture.ts";
import { getMesh, listNodes } from "./mesh-calls.ts";
import { submitJob } from "../jobs/submit-calls.ts";

const requestId = "request-1";
const allNodes = { cursor: 0, name: "", pool: "" };

describe("the mesh", () => {
  it("shows its nodes, its leader and the state of consensus", async () => {
    const store = await storeOfMesh();
    const directory = new Directory("mesh-1", [
      { name: "one", number: 1, address: "one:7480", raftRole: "voter" },
    ]);
    const context = contextOf(store, { directory });
    expect(await getMesh(context, {}, caller("alice"))).toMatchObject({
      id: "mesh-1",
      format: FORMAT,
      leader: "one",
      term: 1,
      voters: ["one"],
      nodesByState: { idle: 1 },
      slots: 4,
      role: "owner",
    });
    const { nodes } = await listNodes(context, allNodes, caller("alice"));
    expect(nodes).toMatchObject([{ name: "one", state: "idle", leader: true, raftRole: "voter", slots: 4 }]);
  });

  it("counts its nodes by state, and the working and used GPUs and slots of its present nodes", async () => {
    const store = await storeOfMesh();
    const admission = { tokenId: "t1", secretHash: hashSecret(SECRET) };
    for (const name of ["two", "three", "four"])
      await propose(store, {
        kind: "admitNode",
        at: NOW,
        ...admission,
        node: nodeId(name),
        requestId: `admit-${name}`,
      });
    for (const name of ["two", "three"]) {
      const facts = machine(name);
      const gpus = [gpu(0, true), gpu(1, true), gpu(2, false)];
      await propose(store, {
        kind: "registerNode",
        at: NOW,
        facts: { ...facts, inventory: { ...facts.inventory, gpus } },
      });
    }
    const [two, three] = ["two", "three"].map((name) => store.view().nodes.get(nodeId(name)));
    if (two === undefined || three === undefined) throw new Error("the nodes are missing");
    await propose(store, {
      kind: "expireNode",
      at: NOW,
      node: three.id,
      session: three.session,
      reason: "no renewal",
    });
    const jobFile = `${JOB_FILE}gpusPerNode: 1\n`;
    await submitJob(contextOf(store), jobRequest(requestId, jobFile), caller("alice"));
    await submitJob(contextOf(store), { ...jobRequest("request-2", jobFile), array: "1-3" }, caller("alice"));
    await propose(store, {
      kind: "placeGang",
      at: NOW,
      job: jobId(1),
      attempt: 1,
      parts: [{ node: two.id, session: two.session, placeable: two.placeable, gpus: ["GPU-1"], slots: 1 }],
      launch: { rendezvousPort: 29_400, token: "secret" },
    });
    expect(await getMesh(contextOf(store), {}, caller("alice"))).toMatchObject({
      nodesByState: { busy: 1, idle: 1, joining: 1, lost: 1 },
      jobsByState: { queued: 3, starting: 1 },
      gpus: 2,
      gpusUsed: 1,
      slots: 8,
      slotsUsed: 1,
    });
  });

  it("lists each node once over all pages", async () => {
    const store = await storeOfMesh();
    const names = Array.from({ length: 450 }, (_, nth) => `node-${nth}`);
    const admission = { tokenId: "t1", secretHash: hashSecret(SECRET) };
    for (const name of names) {
      const asked = { node: nodeId(name), requestId: `admit-${name}` };
      await propose(store, { kind: "admitNode", at: NOW, ...admission, ...asked });
    }
    const listed: unknown[] = [];
    let cursor = 0;
    do {
      const { nodes = [], cursor: next } = await listNodes(
        contextOf(store),
        { ...allNodes, cursor },
        caller("alice"),
      );
      listed.push(...nodes.map(({ name }) => name));
      cursor = Number(next);
    } while (cursor !== 0);
    expect(listed).toEqual(["one", ...names]);
    const named = await listNodes(contextOf(store), { ...allNodes, name: "node-7" }, caller("alice"));
    expect(named).toMatchObject({ nodes: [{ name: "node-7" }], cursor: 0 });
    const ofPool = await listNodes(contextOf(store), { ...allNodes, pool: "default" }, caller("alice"));
    expect(ofPool).toMatchObject({ nodes: [{ name: "one" }], cursor: 0 });
  });

  it("is not shown without a confirmed round", async () => {
    const store = await storeOfMesh();
    store.setLeader(null);
    await expect(getMesh(contextOf(store), {}, caller("alice"))).rejects.toMatchObject({
      code: status.UNAVAILABLE,
    });
    await expect(listNodes(contextOf(store), allNodes, caller("alice"))).rejects.toMatchObject({
      code: status.UNAVAILABLE,
    });
  });
});

function gpu(index: number, healthy: boolean): Gpu {
  const pciBusId = `00000000:0${index}:00.0`;
  const about = { name: "NVIDIA H100 80GB HBM3", memoryMiB: 81_559, minorNumber: index };
  return { uuid: `GPU-${index}`, index, pciBusId, ...about, healthy, reasons: [], withheld: null };
}
