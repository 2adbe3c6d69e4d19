// Needs: root, network namespaces
import { expect, it, onTestFinished } from "vitest";
import { describeJob } from "../../cli/commands/job/describe-job.ts";
import { makeFileTree } from "../../runtime/file-tree.fixture.ts";
import { startOnHosts } from "../hosts/mesh-on-hosts.ts";

const OWN_SYSFS = 'mount --bind "$0" /sys/class && exec "$@"';
const PORT = "infiniband/mlx5_ib0/ports/1";
/** As on Azure: InfiniBand, and the card of accelerated networking. */
const MACHINE = {
  "net/eth0/device": "",
  "infiniband/mlx5_an0/ports/1/state": "4: ACTIVE",
  [`${PORT}/state`]: "4: ACTIVE",
  [`${PORT}/link_layer`]: "InfiniBand",
  [`${PORT}/rate`]: "400 Gb/sec (4X NDR)",
  [`${PORT}/pkeys/0`]: "0x800b",
  [`${PORT}/pkeys/1`]: "0x7fff",
  [`${PORT}/counters/port_rcv_data`]: 0,
  [`${PORT}/counters/port_xmit_data`]: 0,
};

it("daemons choose RDMA ports, and report TCP, a foreign partition and a slow port", async () => {
  const [first, second] = [makeFileTree(MACHINE), makeFileTree(MACHINE)];
  const { mesh, stop } = await startOnHosts(2, 1, {
    wrap: (hosts, number) => [
      ...hosts.wrap(number),
      "sh",
      "-c",
      OWN_SYSFS,
      (number === 1 ? first : second).root,
    ],
  });
  onTestFinished(stop);
  const node = async () => (await mesh.client.nodes()).find(({ name }) => name === "n2");
  const submit = (commandLine: string, environmentVariables = {}) =>
    mesh.submit({ nodeCount: 2, customToolkitSettings: { commandLine }, environmentVariables });
  expect((await node())?.rdmaPorts).toEqual([
    { name: "mlx5_ib0:1", kind: "InfiniBand", rateGbps: 400, up: true },
  ]);

  const named = await submit("echo $NCCL_IB_HCA $NCCL_SOCKET_IFNAME", { NCCL_SOCKET_IFNAME: "eth" });
  await mesh.succeeded(named);
  expect(await mesh.log(named)).toBe("=mlx5_ib0:1 eth\n");

  second.write({ [`${PORT}/pkeys/0`]: "0x8011" });
  const apart = await mesh.succeeded(await submit('test "$NCCL_IB_DISABLE" = 1'));
  expect(describeJob(apart)).toContain("Warning: it cannot use InfiniBand: the nodes share no partition");

  second.write({ [`${PORT}/pkeys/0`]: "0x800b" });
  const slow = await submit("exec sleep 600");
  let bytes = 0;
  await mesh.until(async () => {
    bytes += 2 ** 30;
    first.write({ "net/eth0/statistics/rx_bytes": bytes, "net/eth0/statistics/tx_bytes": bytes });
    return describeJob(await mesh.client.job(slow)).includes("uses TCP, not InfiniBand");
  }, "the warning about TCP");

  second.write({ [`${PORT}/rate`]: "100 Gb/sec (1X NDR)" });
  await mesh.until(async () => (await node())?.state === "unhealthy", "n2 to be unhealthy");
  expect((await node())?.reason).toContain("100 of 400 Gbit/s");
  expect(await mesh.client.job(slow)).toMatchObject({ state: "running", attempts: [{ number: 1 }] });
});
