// Needs: root, network namespaces, mpi
import { afterAll, beforeAll, describe, expect, it } from "vitest";
import type { TestMesh } from "../harness/test-mesh.ts";
import { repositoryRoot, SYSTEM_PYTHON } from "../machine.ts";
import type { Hosts } from "./hosts.ts";
import { startOnHosts, type MeshOnHosts } from "./mesh-on-hosts.ts";

const PORT = 7480;
const allreduce = `exec ${SYSTEM_PYTHON} ${repositoryRoot}/test/harness/jobs/allreduce.py /dev/null`;

describe("a gang whose nodes all have the same bridge, and a firewall between their mesh addresses", () => {
  let on: MeshOnHosts;
  let hosts: Hosts;
  let mesh: TestMesh;
  beforeAll(async () => {
    on = await startOnHosts(3, 2);
    ({ hosts, mesh } = on);
    hosts.addBridges("br-1d7a30c2", "172.18.0.1/16");
    hosts.closeAllPortsBut(PORT);
  });
  afterAll(() => on?.stop());

  it("fails before it starts, and says which node does not reach which", async () => {
    const job = await mesh.client.wait(await submitAllreduce(mesh));
    expect(job).toMatchObject({ state: "failed", startedAtMs: 0 });
    expect(job.reason).toContain(
      "no network connects all nodes of the job. 10.77.0.0/24: n1 does not reach n2",
    );
    const [network, bridge] = job.attempts.at(-1)?.networks ?? [];
    expect(network?.cuts).toHaveLength(6);
    expect(bridge?.reason).toBe("n1 and n2 have the same address on this network: 172.18.0.1");
  });

  it("uses another network that connects it, whatever the names of the interfaces", async () => {
    hosts.addNetwork("10.78.0");
    const id = await submitAllreduce(mesh);
    const job = await mesh.succeeded(id);
    expect(job.attempts.at(-1)?.networks).toMatchObject([
      { name: "10.77.0.0/24", reason: expect.stringContaining("does not reach") as string },
      { name: "10.78.0.0/24", reason: "" },
      { name: "172.18.0.0/16" },
    ]);
    expect(await mesh.log(id)).toContain("rank 5 of 6 on n3 at host-3 sum 21");
  });
});

describe("a gang whose first and last node cannot reach each other at their mesh addresses", () => {
  let on: MeshOnHosts;
  beforeAll(async () => {
    on = await startOnHosts(3, 2);
    on.hosts.addNetwork("10.78.0");
    on.hosts.cut(1, 3);
    on.hosts.cut(3, 1);
  });
  afterAll(() => on?.stop());

  it("uses the network that connects it, and mpirun starts its ranks through the other node", async () => {
    // A shared folder needs the first node's mesh address.
    const id = await submitAllreduce(on.mesh, { shared: false });
    const job = await on.mesh.succeeded(id);
    expect(job.attempts).toMatchObject([
      {
        networks: [
          { name: "10.77.0.0/24", reason: expect.stringMatching(/^n[13] does not reach n[13] /) as string },
          { name: "10.78.0.0/24", reason: "" },
        ],
      },
    ]);
    expect(await on.mesh.log(id)).toContain("rank 5 of 6 on n3 at host-3 sum 21");
  });
});

function submitAllreduce(mesh: TestMesh, more = {}): Promise<number> {
  return mesh.submit({
    name: "allreduce",
    nodeCount: 3,
    slotsPerNode: 2,
    customMpiSettings: { commandLine: allreduce, processCount: 6 },
    ...more,
  });
}
