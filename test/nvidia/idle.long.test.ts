// Needs: root, network namespaces, nvidia, gcc
import { expect, it, onTestFinished } from "vitest";
import type { GpuFacts, GpuHost } from "./gpu-host.ts";
import { startGpuMesh } from "./gpu-mesh.ts";

const COMPUTES = { percent: 100, watts: 240 };
/** The share of the power limit is that of a small LSTM on an H200. */
const COMPUTES_LITTLE = { percent: 100, "memory-percent": 1, watts: 58 };
const WAITS_IN_NCCL = { percent: 100, watts: 70 };
const RESTS = { percent: 0, watts: 35 };

const SLEEP = "sleep 600";
/** Takes CPU time, as a rank does whose GPU is busy. */
const SPIN = "while :; do timeout 0.1 sh -c 'while :; do :; done'; sleep 0.4; done";

// In each test the job that must go on starts first, so a wrong rule would end it before the others.

it("a silent job is hung if its GPU rests or waits in NCCL, but not if it computes", async () => {
  const { mesh, runOn } = await startNode();
  const computing = await runOn(COMPUTES_LITTLE, { command: SLEEP, onHang: "fail", hangAfter: "12s" });
  const waiting = await runOn(WAITS_IN_NCCL, { command: SPIN, onHang: "fail", hangAfter: "20s" });
  const unused = await runOn(RESTS, { command: SLEEP, onHang: "fail", hangAfter: "20s" });
  for (const id of [waiting, unused])
    expect(await mesh.inState(id, "failed")).toMatchObject({ exitCode: 124 });
  expect((await mesh.client.job(computing)).state).toBe("running");
});

it("a MIG device reports no utilization, so its job is hung only once the GPU's power has fallen", async () => {
  const { mesh, host, runOn } = await startNode((each) => each.split());
  host.set(0, COMPUTES);
  const silent = { command: SLEEP, onHang: "fail" };
  const onMig = await mesh.submit({ ...silent, gpu: "3g.20gb", hangAfter: "12s" });
  await mesh.inState(onMig, "running");
  await mesh.inState(await runOn(RESTS, { ...silent, hangAfter: "20s" }), "failed");
  expect((await mesh.client.job(onMig)).state).toBe("running");
  host.set(0, RESTS);
  await mesh.inState(onMig, "failed");
});

it("a pool's idle limit cancels the jobs whose GPUs rest or wait in NCCL", async () => {
  const { mesh, runOn } = await startNode();
  expect(await mesh.client.setPool("default", JSON.stringify({ limits: { idle: "20s" } }))).toEqual([]);
  const computing = await runOn(COMPUTES_LITTLE, { command: SLEEP });
  const waiting = await runOn(WAITS_IN_NCCL, { command: SLEEP });
  const unused = await runOn(RESTS, { command: SLEEP });
  for (const id of [waiting, unused])
    expect((await mesh.inState(id, "cancelled")).reason).toContain("its GPUs were idle");
  expect((await mesh.client.job(computing)).state).toBe("running");
});

async function startNode(prepare: (host: GpuHost) => void = () => {}) {
  const on = await startGpuMesh({ nodes: 1, gpus: 3, prepare });
  onTestFinished(on.stop);
  const [mesh, host] = [on.mesh, on.host(1)];
  const uuids = host.run("nvidia-smi --query-gpu=uuid --format=csv,noheader").split("\n");

  /** Starts the job on one GPU, which has this load from then on. */
  async function runOn(load: GpuFacts, job: object): Promise<number> {
    const id = await mesh.submit({ gpusPerNode: 1, slotsPerNode: 1, ...job });
    const { attempts } = await mesh.inState(id, "running");
    for (const uuid of attempts[0]?.parts[0]?.gpus ?? []) host.set(uuids.indexOf(uuid), load);
    return id;
  }
  return { mesh, host, runOn };
}
