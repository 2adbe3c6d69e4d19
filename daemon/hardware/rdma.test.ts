import { mkdir, mkdtemp, rm, symlink, writeFile } from "node:fs/promises";
import { tmpdir } from "node:os";
import { dirname, join } from "node:path";
import { afterEach, beforeEach, describe, expect, it } from "vitest";
import { RdmaFlaps } from "./rdma-flaps.ts";
import { readRdmaPorts, toRdmaPorts } from "./rdma.ts";

let folder: string;

beforeEach(async () => {
  folder = await mkdtemp(join(tmpdir(), "gpumesh-rdma-"));
});

afterEach(async () => {
  await rm(folder, { recursive: true, force: true });
});

describe("readRdmaPorts", () => {
  it("finds no ports if the kernel has no such folder", async () => {
    expect(await readRdmaPorts(join(folder, "missing"))).toEqual([]);
  });

  it("marks all functions of the card that manages NVSwitches", async () => {
    for (const [nth, address] of ["05:00.0", "05:00.1", "18:00.0"].entries()) {
      await write(`mlx5_${nth}/ports/1/link_layer`, "InfiniBand\n");
      await write(`pci/${address}/vpd`, nth === 0 ? "\0VAMLX:SMDL=SW_MNG:MODL=C7010Z" : "\0VAMLX");
      await symlink(join(folder, "pci", address), join(folder, `mlx5_${nth}/device`));
    }
    expect((await readRdmaPorts(folder)).map((port) => port.isSwitchManager)).toEqual([
      true,
      true,
      undefined,
    ]);
  });

  it("reads each port with its link and its network interfaces", async () => {
    await write("mlx5_10/ports/1/state", "1: DOWN\n");
    await write("mlx5_2/ports/1/state", "4: ACTIVE\n");
    await write("mlx5_2/ports/1/link_layer", "InfiniBand\n");
    await write("mlx5_2/ports/1/rate", "200 Gb/sec (4X HDR)\n");
    await write("mlx5_2/ports/1/counters/link_downed", "2\n");
    for (const [index, key] of ["0x800b", "0x7fff", "0x0000"].entries())
      await write(`mlx5_2/ports/1/pkeys/${index}`, `${key}\n`);
    await write("mlx5_2/device/numa_node", "1\n");
    await write("mlx5_2/device/net/ib0/mtu", "2044\n");
    await write("mlx5_10/device/numa_node", "-1\n");
    await write("mlx5_3/ports/1/link_layer", "Ethernet\n");
    // The driver mlx5 has such a table: the link-local address and an IPv4 address, each for RoCE v1 and v2, and free
    // entries.
    const [local, ipv4] = [
      "fe80:0000:0000:0000:0ac0:ebff:feda:1cfb",
      "0000:0000:0000:0000:0000:ffff:0a01:0004",
    ];
    const gids = [
      [0, local, "IB/RoCE v1"],
      [1, local, "RoCE v2"],
      [2, "0000:0000:0000:0000:0000:0000:0000:0000", ""],
      [3, ipv4, "IB/RoCE v1"],
      [10, ipv4, "RoCE v2"],
      [4, ipv4, "RoCE v2"],
    ] as const;
    for (const [index, gid, type] of gids) {
      await write(`mlx5_3/ports/1/gids/${index}`, `${gid}\n`);
      await write(`mlx5_3/ports/1/gid_attrs/types/${index}`, `${type}\n`);
    }
    const unknown = {
      kind: "RoCE",
      partitionKeys: [],
      linkDowned: null,
      linkLayer: null,
      rateGbps: null,
      numaNode: null,
      gidIndex: null,
      interfaces: [],
    };
    expect(await readRdmaPorts(folder)).toEqual([
      {
        device: "mlx5_2",
        port: 1,
        state: "ACTIVE",
        linkLayer: "InfiniBand",
        kind: "InfiniBand",
        partitionKeys: [0x800b, 0x7fff],
        linkDowned: 2,
        rateGbps: 200,
        numaNode: 1,
        gidIndex: null,
        interfaces: ["ib0"],
      },
      {
        device: "mlx5_3",
        port: 1,
        state: null,
        ...unknown,
        linkLayer: "Ethernet",
        gidIndex: 4,
        address: "10.1.0.4",
      },
      { device: "mlx5_10", port: 1, state: "DOWN", ...unknown },
    ]);
  });
});

it("recognises EFA, and leaves out Azure's accelerated card under either name", async () => {
  for (const device of ["rdmap16s27", "mlx5_an0", "mlx5_8"])
    await write(`${device}/ports/1/state`, "4: ACTIVE");
  await write("rdmap16s27/ports/1/rate", "100 Gb/sec (4X EDR)");
  for (const [path, driver] of [
    ["rdmap16s27", "efa"],
    ["mlx5_8/device/net/enP1s1/master", "hv_netvsc"],
  ] as const) {
    await mkdir(join(folder, path, "device"), { recursive: true });
    await symlink(`../../drivers/${driver}`, join(folder, path, "device/driver"));
  }
  expect(toRdmaPorts(await readRdmaPorts(folder))).toEqual([
    { name: "rdmap16s27:1", kind: "EFA", rateGbps: 100, up: true },
  ]);
});

it("reports a link for an hour after its count of failures has risen", async () => {
  const flaps = new RdmaFlaps();
  const check = async (count: number, minute: number) => {
    await write("mlx5_0/ports/1/counters/link_downed", String(count));
    return flaps.check(await readRdmaPorts(folder), minute * 60_000);
  };
  expect(await check(4, 0)).toEqual([]);
  expect(await check(5, 1)).toMatchObject([{ reason: expect.stringContaining("mlx5_0:1 went down") }]);
  expect(await check(5, 60)).toHaveLength(1);
  expect(await check(0, 61)).toEqual([]);
});

async function write(path: string, text: string): Promise<void> {
  const file = join(folder, path);
  await mkdir(dirname(file), { recursive: true });
  await writeFile(file, text);
}
