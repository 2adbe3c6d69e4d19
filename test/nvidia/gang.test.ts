// Needs: root, network namespaces, mpi, nvidia, gcc
import { afterAll, beforeAll, expect, it } from "vitest";
import { connectedRanks, gang, type GpuMesh, NCCL_RANK, startGpuMesh } from "./gpu-mesh.ts";

const verbose = { environmentVariables: { NCCL_DEBUG: "INFO" } };

let on: GpuMesh;
beforeAll(async () => {
  on = await startGpuMesh({ nodes: 2, gpus: 4 });
  on.hosts.addBridges("br-1d7a30c2", "172.18.0.1/16");
  on.hosts.addNetwork("10.78.0");
  // NCCL prefers an interface of this name.
  for (const number of [1, 2])
    on.host(number).run(`ip link set data${number} down; ip link set data${number} name ib0 up`);
  on.host(2).run("ip rule add to 10.78.0.0/24 ipproto tcp blackhole");
});
afterAll(() => on?.stop());

it("four ranks on two hosts connect beside a container bridge and an ib0 that passes no TCP", async () => {
  const id = await on.mesh.submit({ ...gang(2, 2), ...verbose });
  await on.mesh.succeeded(id);
  const output = await on.mesh.log(id);
  expect(connectedRanks(output)).toEqual([0, 1, 2, 3]);
  expect(output).toContain("via NET/Socket");
  expect(output).toContain("via P2P");
});

it("without our variables, NCCL takes that ib0 and fails", async () => {
  const bare = `env -u NCCL_SOCKET_IFNAME -u NCCL_SOCKET_FAMILY ${NCCL_RANK}`;
  const id = await on.mesh.submit({ ...gang(2, 2, bare), ...verbose });
  await on.mesh.inState(id, "failed");
  const output = await on.mesh.log(id);
  expect(connectedRanks(output)).toEqual([]);
  expect(output).toMatch(/NCCL WARN .*connect to 10\.78\.0\.1/i);
});

it("a job that hangs on a lost GPU resumes on good ones", async () => {
  const id = await on.mesh.submit(gang(2, 2, `${NCCL_RANK} --hang`));
  const [lost] = await gpusOf("n1");
  expect(await untilConnected(id, 1)).toContain(lost?.uuid);
  on.host(1).set(0, { lost: 1 });
  expect(await untilConnected(id, 2)).not.toContain(lost?.uuid);
  expect((await on.mesh.client.job(id)).attempts[0]?.reason).toContain("GPU 0 of node n1 failed");
  expect((await gpusOf("n1")).map(({ healthy }) => healthy)).toEqual([false, true, true, true]);
});

async function gpusOf(node: string) {
  return (await on.mesh.client.nodes()).find(({ name }) => name === node)?.gpus ?? [];
}

/** Waits at most 60 s for all four ranks of that attempt, and returns its GPUs. */
async function untilConnected(id: number, attempt: number): Promise<readonly string[]> {
  await on.mesh.until(async () => {
    const { state, attempts } = await on.mesh.client.job(id);
    if (state !== "running" || attempts.length !== attempt) return false;
    return connectedRanks(await on.mesh.log(id)).length === 4;
  }, `the ranks of attempt ${attempt}`);
  const { attempts } = await on.mesh.client.job(id);
  return attempts.at(-1)?.parts.flatMap(({ gpus }) => gpus) ?? [];
}
