import { describe, expect, it } from "vitest";
import { launchInput, network } from "./testing/launch-scenario.ts";
import { launchPart } from "./launch.ts";
import type { JobSpec } from "../model/job/job.ts";
import { ncclEnvironment, ncclFiles, oldNcclWords } from "./nccl.ts";

it("lets the ranks meet and communicate on the network that was found", () => {
  const toolkit = { kind: "customMpi", commandLine: "./a.out", processCount: 2 } as const;
  const input = launchInput({ toolkit, nodes: 2 }, 1);
  const interfaces = [network("ib0", "10.1.0.4", "10.1.0.0/24"), network("ib3", "10.1.0.5", "10.1.0.0/24")];
  expect(launchPart({ ...input, attempt: { ...input.attempt, interfaces } })).toMatchObject({
    environment: {
      GPUMESH_HOST_LIST: "10.1.0.4,10.1.0.5",
      MASTER_ADDR: "10.1.0.4",
      NCCL_SOCKET_IFNAME: "=ib3",
      GLOO_SOCKET_IFNAME: "ib3",
      OMPI_MCA_btl_tcp_if_include: "10.1.0.0/24",
    },
  });
});

it.each([
  [
    { rdma: ["mlx5_0:1", "mlx5_3:1"] },
    { NCCL_IB_HCA: "=mlx5_0:1,mlx5_3:1", UCX_NET_DEVICES: "mlx5_0:1,mlx5_3:1" },
  ],
  [{ rdma: [] }, { NCCL_IB_DISABLE: "1", NCCL_IBEXT_DISABLE: "1" }],
  [{ ncclLinkLocal: true as const }, { NCCL_SOCKET_IFNAME: "=eth0", NCCL_SOCKET_FAMILY: "AF_INET6" }],
  [{ gidIndex: 3 }, { GPUMESH_ROCE_GID_INDEX: "3" }],
])("tells the ranks about %j", (rdma, environment) => {
  const parts = [{ network: { ...network("eth0", "10.0.0.4"), ...rdma } }];
  const toolkit = { kind: "customToolkit", commandLine: "./a.out" } as const;
  expect(launchPart(launchInput({ toolkit, parts }))).toMatchObject({ environment });
});

it("tells ranks with GPUs how these are linked, if the node has a topology file", () => {
  const toolkit = { kind: "customToolkit", commandLine: "./a.out" } as const;
  const topologyOf = (gpusOnEach: number, topologyFile?: string): string | undefined => {
    const input = launchInput({ toolkit, gpusOnEach });
    const launch = launchPart({ ...input, paths: { ...input.paths, topologyFile } });
    return launch.kind === "launch" ? launch.environment["NCCL_TOPO_FILE"] : "refused";
  };
  expect(topologyOf(2, "/opt/topo.xml")).toBe("/opt/topo.xml");
  expect(topologyOf(0, "/opt/topo.xml")).toBeUndefined();
  expect(topologyOf(2)).toBeUndefined();
});

it("lets the job's own variables override the settings of its network", () => {
  const toolkit = { kind: "customMpi", commandLine: "./a.out", processCount: 2 } as const;
  const told = { ...network("eth0", "10.0.0.4"), rdma: ["mlx5_0:1"], gidIndex: 3 };
  const environmentWith = (own: readonly string[]): Readonly<Record<string, string>> => {
    const spec = { environment: own.map((name) => ({ name, value: "own" })) };
    const input = launchInput({ toolkit, nodes: 2, gpusOnEach: 1, parts: [{ network: told }], spec });
    const launch = launchPart({ ...input, paths: { ...input.paths, topologyFile: "/opt/topo.xml" } });
    return launch.kind === "launch" ? launch.environment : {};
  };
  const names = Object.keys(environmentWith([])).filter(
    (name) => !/^(GPUMESH_|AZ_BATCH|CUDA_|NVIDIA_)/.test(name),
  );
  expect(names).toEqual(expect.arrayContaining(["NCCL_IB_HCA", "NCCL_TOPO_FILE", "HYDRA_IFACE"]));
  expect(environmentWith(names)).toMatchObject(Object.fromEntries(names.map((name) => [name, "own"])));
});

function environmentOnRoce(spec: Partial<JobSpec>, conf: Readonly<Record<string, string>> = {}) {
  const parts = [{ network: { ...network("eth0", "10.0.0.4"), rdma: ["a:1", "storage:1"], gidIndex: 3 } }];
  const input = launchInput({ toolkit: { kind: "customToolkit", commandLine: "./a.out" }, parts, spec });
  const launch = launchPart({ ...input, paths: { ...input.paths, ncclConf: new Map(Object.entries(conf)) } });
  if (launch.kind === "refused") throw new Error(launch.reason);
  return launch.environment;
}

it("sets the GID index only on request", () => {
  expect(environmentOnRoce({})).not.toHaveProperty("NCCL_IB_GID_INDEX");
  const environment = [{ name: "NCCL_IB_GID_INDEX", value: "$GPUMESH_ROCE_GID_INDEX" }];
  expect(environmentOnRoce({ environment })).toMatchObject({ NCCL_IB_GID_INDEX: "3" });
});

it("ranks nccl.conf above its own findings and below the job's variables", () => {
  const conf = { NCCL_IB_HCA: "^storage", NCCL_SOCKET_IFNAME: "bond0", NCCL_IB_TC: "41" };
  const found = environmentOnRoce({ environment: [{ name: "NCCL_SOCKET_IFNAME", value: "ib0" }] }, conf);
  expect(found).toMatchObject({ NCCL_IB_HCA: "^storage", NCCL_SOCKET_IFNAME: "ib0" });
  expect(found).not.toHaveProperty("NCCL_SOCKET_FAMILY");
  expect(found).not.toHaveProperty("NCCL_IB_TC");
});

it("gives a container all of nccl.conf, with the files that it names", () => {
  const conf = { NCCL_IB_TC: "41", NCCL_TOPO_FILE: "/opt/topo.xml", NCCL_GRAPH_FILE: "/opt/graph.xml" };
  const found = environmentOnRoce({ container: { image: "train" } }, conf);
  expect(found).toMatchObject(conf);
  expect(ncclFiles(found)).toEqual(["/opt/topo.xml", "/opt/graph.xml"]);
});

it.each([
  [4, {}, undefined],
  [4, { container: { image: "a" } }, "/graph.xml"],
  [2, {}, "/g/n1/7-3/nccl-graphs.xml"],
  [2, { container: { image: "a" } }, undefined],
])("a part with %i of 4 GPUs and %j gets the graph file %s", (gpusOnEach, spec, file) => {
  const input = launchInput({ toolkit: { kind: "customToolkit", commandLine: ":" }, gpusOnEach, spec });
  const paths = { ...input.paths, ncclConf: new Map([["NCCL_GRAPH_FILE", "/graph.xml"]]) };
  expect(ncclEnvironment({ ...input, paths, gpus: { count: 4, indexes: [] } })["NCCL_GRAPH_FILE"]).toBe(file);
});

describe("a node with a fast and a slow RoCE port", () => {
  const fast = { name: "fast:1", kind: "RoCE", rateGbps: 400, partitionKeys: [], gidIndex: 3 } as const;
  const rdmaLinks = [fast, { ...fast, name: "slow:1", rateGbps: 25, gidIndex: 5 }];
  const part = (nodes: number, attempt = {}) => {
    const input = launchInput({ toolkit: { kind: "customToolkit", commandLine: ":" }, nodes, attempt });
    return { ...input, paths: { ...input.paths, rdmaLinks } };
  };

  it("chooses its port and GID index itself if the network test gave no result", () => {
    expect(ncclEnvironment(part(2))).toMatchObject({ NCCL_IB_HCA: "=fast:1", GPUMESH_ROCE_GID_INDEX: "3" });
    expect(oldNcclWords(part(2))).not.toEqual([]);
  });

  it("follows the gang's choice if there is one", () => {
    const interfaces = [{ ...network("eth0", "10.0.0.4"), rdma: [] }];
    expect(ncclEnvironment(part(2, { interfaces }))).toMatchObject({ NCCL_IB_DISABLE: "1" });
  });

  it("chooses none for a job of one node", () => {
    expect(ncclEnvironment(part(1))).not.toHaveProperty("NCCL_IB_HCA");
  });
});
