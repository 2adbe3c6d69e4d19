import { symlinkSync } from "node:fs";
import { join } from "node:path";
import { expect, it, onTestFinished } from "vitest";
import { makeFileTree } from "../../../runtime/file-tree.fixture.ts";
import { TcpWatch } from "./tcp-watch.ts";

const GIB = 2 ** 30;
const PORT = "infiniband/card/ports/1";
const bytes = (folder: string, received: number, sent = received) => ({
  [`${folder}/rx_bytes`]: received * GIB,
  [`${folder}/tx_bytes`]: sent * GIB,
});
const words = (gib: number) => ({
  [`${PORT}/counters/port_rcv_data`]: (gib * GIB) / 4,
  [`${PORT}/counters/port_xmit_data`]: (gib * GIB) / 4,
});
const [ETHERNET, IPOIB] = ["net/eth0/statistics", "net/ib0/statistics"] as const;

function watchNode(port: Readonly<Record<string, string | number>>) {
  const cards = { "net/eth0/device": "", "net/ib0/device": "", "net/ib0/type": 32 };
  const { root, write } = makeFileTree({ ...cards, [`${PORT}/state`]: "4: ACTIVE", ...port });
  const [watch, over] = [new TcpWatch(root), new AbortController()];
  onTestFinished(() => over.abort());
  watch.begin(over.signal);
  const warningAfter = async (change: typeof port): Promise<string | null> => {
    write(change);
    await watch.check();
    return watch.warning;
  };
  return { root, warningAfter };
}

it.each([
  ["TCP over Ethernet", true, bytes(ETHERNET, 20)],
  ["TCP over InfiniBand", true, { ...bytes(IPOIB, 20), ...words(121) }],
  ["RDMA beside TCP", false, { ...bytes(ETHERNET, 20), ...words(121) }],
  ["a download", false, bytes(ETHERNET, 50, 0.5)],
  ["TCP beside a port that is down", false, { ...bytes(ETHERNET, 20), [`${PORT}/state`]: "1: DOWN" }],
])("warns of %s: %s", async (_, warns, change) => {
  const { warningAfter } = watchNode({ [`${PORT}/link_layer`]: "InfiniBand", ...words(100) });
  expect(await warningAfter(change)).toEqual(
    warns ? expect.stringMatching(/^uses TCP, not InfiniBand: .*OMPI_MCA_pml=ucx/) : null,
  );
});

it("names the plugin for EFA, until bytes go over EFA", async () => {
  const { root, warningAfter } = watchNode({
    "infiniband/card/device/numa_node": 0,
    ...bytes(`${PORT}/hw_counters`, 0),
  });
  symlinkSync("../drivers/efa", join(root, "infiniband/card/device/driver"));
  expect(await warningAfter(bytes(ETHERNET, 2))).toContain("not EFA: the job may lack aws-ofi-nccl");
  expect(await warningAfter(bytes(`${PORT}/hw_counters`, 5))).toBeNull();
});

it("says nothing if the port has no counters", async () => {
  expect(await watchNode({}).warningAfter(bytes(ETHERNET, 20))).toBeNull();
});
