// Needs: root, network namespaces, mpi
import { expect, it, onTestFinished } from "vitest";
import { repositoryRoot, SYSTEM_PYTHON } from "../machine.ts";
import { startOnHosts } from "./mesh-on-hosts.ts";

const SINGLE_ADDRESS = `ip address replace "$0/32" dev eth0
ip address delete "$0/24" dev eth0 2>/dev/null
ip route replace 10.77.0.0/24 dev eth0 && exec "$@"`;

it("Open MPI connects hosts with /32 addresses and Docker's bridge, as on Google Cloud", async () => {
  const { hosts, mesh, stop } = await startOnHosts(2, 1, {
    wrap: (all, number) => [...all.wrap(number), "sh", "-c", SINGLE_ADDRESS, all.address(number)],
  });
  onTestFinished(stop);
  hosts.addBridges("docker0", "172.17.0.1/16");
  const commandLine = `echo "over $GPUMESH_MPI_INTERFACE"; exec ${SYSTEM_PYTHON} ${repositoryRoot}/test/harness/jobs/allreduce.py /dev/null`;
  const id = await mesh.submit({ nodeCount: 2, customMpiSettings: { commandLine, processCount: 2 } });
  await mesh.succeeded(id);
  const log = await mesh.log(id);
  expect(log).toContain("over eth0");
  expect(log).toContain("rank 1 of 2 on n2 at host-2 sum 3");
});
