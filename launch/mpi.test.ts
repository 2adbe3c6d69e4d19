import { describe, expect, it } from "vitest";
import { nodeId } from "../model/ids.ts";
import type { Part } from "../model/job/job.ts";
import type { Toolkit } from "../model/job/toolkit.ts";
import { launchInput, network } from "./testing/launch-scenario.ts";
import type { Scenario } from "./testing/launch-scenario.ts";
import { hostFiles, hostNames, mpiEnvironment, partOfHost } from "./mpi.ts";

const mpi = (processCount: number): Toolkit => ({ kind: "customMpi", commandLine: "a.out", processCount });

function partsOf(...parts: readonly Partial<Part>[]): readonly Part[] {
  return launchInput({ toolkit: mpi(1), nodes: parts.length, parts }).attempt.parts;
}

describe("the names of hosts", () => {
  it("are the head's hostname and the others' node names", () => {
    expect(hostNames(partsOf({}, {}, {}))).toEqual(["host-n1", "n2", "n3"]);
  });

  it.each([
    ["vm", "vm"],
    ["VM.example.com", "vm"],
    ["host", "localhost"],
  ])("on head %j, node %j gets an alias that mpirun does not take for its own machine", (hostname, node) => {
    const parts = partsOf({ hostname }, { node: nodeId(node) });
    expect(hostNames(parts)).toEqual([hostname, `gpumesh-${node}.invalid`]);
    expect(partOfHost(parts, `gpumesh-${node}.invalid`)).toBe(1);
  });

  it("identify their parts", () => {
    const parts = partsOf({ hostname: "vm" }, { hostname: "vm" }, { hostname: "other" });
    expect(hostNames(parts).map((name) => partOfHost(parts, name))).toEqual([0, 1, 2]);
    expect(partOfHost(parts, "n1")).toBe(0);
    expect(partOfHost(parts, "10.0.0.5")).toBe(1);
    expect(partOfHost(parts, "other")).toBe(2);
    expect(partOfHost(parts, "elsewhere")).toBeNull();
  });

  it("identify no part when two parts have the same address", () => {
    const here = network("lo", "127.0.0.1", "127.0.0.0/8");
    expect(partOfHost(partsOf({ network: here }, { network: here }), "127.0.0.1")).toBeNull();
  });
});

describe("the host files", () => {
  const contents = (scenario: Scenario): readonly string[] =>
    hostFiles(launchInput(scenario)).map(({ content }) => content);

  it("give each node as many slots as it has ranks, and leave out those with none", () => {
    expect(contents({ toolkit: mpi(5), nodes: 3 })).toEqual([
      "host-n1 slots=2\nn2 slots=2\nn3 slots=1\n",
      "host-n1:2\nn2:2\nn3:1\n",
    ]);
    expect(contents({ toolkit: mpi(2), nodes: 3 })[0]).toBe("host-n1 slots=1\nn2 slots=1\n");
  });

  it("give a custom toolkit one slot for each GPU, or for each CPU slot", () => {
    const toolkit: Toolkit = { kind: "customToolkit", commandLine: "x" };
    expect(contents({ toolkit, nodes: 2, gpusOnEach: 4 })[0]).toBe("host-n1 slots=4\nn2 slots=4\n");
    expect(contents({ toolkit, nodes: 2, parts: [{ slots: 0 }] })[0]).toBe("host-n1 slots=1\nn2 slots=8\n");
  });
});

describe("the settings of interfaces", () => {
  const settingsOf = (...parts: readonly Partial<Part>[]): Readonly<Record<string, string>> =>
    mpiEnvironment(launchInput({ toolkit: mpi(2), nodes: parts.length, parts }));

  it("name every subnet of the gang once", () => {
    const far = network("ens5", "10.1.0.9", "10.1.0.0/16");
    expect(settingsOf({}, {}, { network: far })).toMatchObject({
      OMPI_MCA_oob_tcp_if_include: "10.0.0.0/24,10.1.0.0/16",
      OMPI_MCA_btl_tcp_if_include: "10.0.0.0/24,10.1.0.0/16",
      HYDRA_IFACE: "eth0",
    });
  });

  it("are left out if the job itself excludes interfaces, because Open MPI would crash", () => {
    const commandLine =
      "mpirun -mca btl_tcp_if_exclude docker0,lo --hostfile $AZ_BATCHAI_MPI_HOST_FILE a.out";
    const own = mpiEnvironment(launchInput({ toolkit: { kind: "customToolkit", commandLine }, nodes: 2 }));
    expect(own).not.toHaveProperty("OMPI_MCA_btl_tcp_if_include");
    expect(own).toHaveProperty("OMPI_MCA_oob_tcp_if_include");
    const environment = [{ name: "OMPI_MCA_btl_tcp_if_exclude", value: "docker0" }];
    expect(
      mpiEnvironment(launchInput({ toolkit: mpi(2), nodes: 2, spec: { environment } })),
    ).not.toHaveProperty("OMPI_MCA_btl_tcp_if_include");
  });

  it("use the interface's name for a /32 address", () => {
    const parts = ["10.0.0.4", "10.0.0.5"].map((address) => ({
      network: network("ens4", address, `${address}/32`),
    }));
    expect(settingsOf(...parts)).toMatchObject({
      OMPI_MCA_btl_tcp_if_include: "ens4",
      GPUMESH_MPI_INTERFACE: "ens4",
    });
  });

  it("are left to MPI if a node's network is unknown", () => {
    expect(settingsOf({}, { network: null })).not.toHaveProperty("OMPI_MCA_btl_tcp_if_include");
  });

  it("use interface names for IPv6, where Open MPI knows no subnets; for ranks only if every node has that name", () => {
    const six = (name: string): Partial<Part> => ({ network: network(name, "fd00::2", "fd00::/64") });
    expect(settingsOf(six("eth0"), six("eth0"))).toMatchObject({
      OMPI_MCA_oob_tcp_if_include: "eth0",
      OMPI_MCA_btl_tcp_if_include: "eth0",
    });
    const mixed = settingsOf(six("eth0"), six("ens5"));
    expect(mixed).toMatchObject({ OMPI_MCA_oob_tcp_if_include: "eth0,ens5" });
    expect(mixed).not.toHaveProperty("OMPI_MCA_btl_tcp_if_include");
  });
});

it("starts any number of daemons at once, with Open MPI 4 and with PRRTE", () => {
  expect(mpiEnvironment(launchInput({ toolkit: mpi(300), nodes: 300 }))).toMatchObject({
    OMPI_MCA_routed_radix: "300",
    OMPI_MCA_plm_rsh_num_concurrent: "300",
    PRTE_MCA_rml_base_radix: "300",
    PRTE_MCA_plm_ssh_num_concurrent: "300",
  });
});

it("disables hwloc's plugins only for mpirun and its agents", () => {
  const commandLine = "mpirun a.out";
  expect(mpiEnvironment(launchInput({ toolkit: mpi(2), nodes: 2 }))).toHaveProperty("HWLOC_PLUGINS_PATH");
  const own = launchInput({ toolkit: { kind: "customToolkit", commandLine }, nodes: 2 });
  expect(mpiEnvironment(own)).not.toHaveProperty("HWLOC_PLUGINS_PATH");
});

describe("shared memory between ranks", () => {
  const btl = (...parts: readonly Partial<Part>[]): string | undefined =>
    mpiEnvironment(launchInput({ toolkit: mpi(2), nodes: parts.length, parts })).OMPI_MCA_btl;

  it("is disabled if two nodes are on one machine, because their segments would have the same names", () => {
    expect(btl({ hostname: "vm" }, { hostname: "vm" })).toBe("^openib,vader");
    expect(btl({}, {})).toBe("^openib");
  });
});
