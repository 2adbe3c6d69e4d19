import { mkdir, mkdtemp, rm, writeFile } from "node:fs/promises";
import { tmpdir } from "node:os";
import { dirname, join } from "node:path";
import { afterEach, beforeEach, describe, expect, it } from "vitest";
import { findTopologyFile, readNcclConf } from "./nccl-files.ts";

let root: string;
beforeEach(async () => {
  root = await mkdtemp(join(tmpdir(), "gpumesh-nccl-"));
});
afterEach(() => rm(root, { recursive: true, force: true }));

async function write(path: string, text = ""): Promise<void> {
  await mkdir(dirname(join(root, path)), { recursive: true });
  await writeFile(join(root, path), text);
}

const gpus = (count: number, name: string) => Array.from({ length: count }, () => ({ name }));

it("the settings for all NCCL programs are read as NCCL reads them", async () => {
  expect(readNcclConf(root)).toEqual(new Map());
  await write(
    "/etc/nccl.conf",
    "#NCCL_DEBUG=INFO\nNCCL_IB_GID_INDEX=3\r\n\nNCCL_IB_GID_INDEX=5\nNCCL_ALGO=a=b",
  );
  const settings = { NCCL_IB_GID_INDEX: "3", NCCL_ALGO: "a=b" };
  expect(Object.fromEntries(readNcclConf(root))).toEqual(settings);
});

describe("the topology file of a machine", () => {
  it("is the configured file, else the file of NVIDIA's daemon, else the file for its VM size", async () => {
    const a100 = gpus(8, "NVIDIA A100-SXM4-40GB");
    expect(await findTopologyFile(a100, root)).toBeNull();
    await write("/opt/microsoft/ndv4-topo.xml");
    expect(await findTopologyFile(a100, root)).toBe("/opt/microsoft/ndv4-topo.xml");
    await write("/var/run/nvidia-topologyd/virtualTopology.xml");
    expect(await findTopologyFile(a100, root)).toBe("/var/run/nvidia-topologyd/virtualTopology.xml");
    await write("/etc/nccl.conf", "NCCL_TOPO_FILE=/etc/own.xml\n");
    expect(await findTopologyFile(a100, root)).toBe("/var/run/nvidia-topologyd/virtualTopology.xml");
    await write("/etc/own.xml");
    expect(await findTopologyFile(a100, root)).toBe("/etc/own.xml");
  });

  it("is missing for a VM size that the image does not know", async () => {
    for (const size of ["ndv2", "ndv4", "ndv5", "ncv4"]) await write(`/opt/microsoft/${size}-topo.xml`);
    expect(await findTopologyFile(gpus(8, "NVIDIA H100 80GB HBM3"), root)).toBe(
      "/opt/microsoft/ndv5-topo.xml",
    );
    expect(await findTopologyFile(gpus(1, "NVIDIA A100 80GB PCIe"), root)).toBeNull();
    expect(await findTopologyFile([], root)).toBeNull();
  });
});
