import { partAt } from "./gang.ts";
import type { LaunchFile, LaunchInput } from "./launch-input.ts";
import type { GangInterface } from "../model/node/network-survey.ts";
import { selectForNccl } from "./nccl-interface.ts";
import { networkNeed } from "./needs-network.ts";
import { chooseRdma, gidIndexForAll } from "./rdma.ts";

/**
 * The settings for NCCL and its relatives. The operator's nccl.conf overrides those that gpumesh has found. NCCL reads
 * the rest of that file itself, after the user's own (src/misc/param.cc), but cannot see it in a container.
 */
export function ncclEnvironment(input: LaunchInput): Readonly<Record<string, string>> {
  const { spec, paths } = input;
  const { ncclConf = new Map<string, string>() } = paths;
  const found = new Map(Object.entries(foundSettings(input)));
  // The operator's interface may have no address of that family.
  if (ncclConf.has("NCCL_SOCKET_IFNAME")) found.delete("NCCL_SOCKET_FAMILY");
  const configured = [...ncclConf].filter(([name]) => spec.container !== undefined || found.has(name));
  const { NCCL_GRAPH_FILE: _, ...others } = Object.fromEntries([...found, ...configured]);
  const [empty] = emptyGraphFile(input);
  if (empty === undefined) return Object.fromEntries([...found, ...configured]);
  return { ...others, ...(spec.container === undefined && { NCCL_GRAPH_FILE: empty.path }) };
}

/**
 * A part with only some of the GPUs fails on the node's graph file, and an empty name is an error too. A file without
 * graphs lets NCCL search (`ncclTopoCompute` in src/graph/search.cc).
 */
export function emptyGraphFile({ attempt, partIndex, paths, gpus }: LaunchInput): readonly LaunchFile[] {
  const hasAll = partAt(attempt, partIndex).gpus.length >= (gpus?.count ?? 0);
  if (hasAll || !paths.ncclConf?.has("NCCL_GRAPH_FILE")) return [];
  return [
    {
      path: `${paths.attemptDir}/nccl-graphs.xml`,
      content: '<graphs version="1">\n</graphs>\n',
      mode: 0o644,
    },
  ];
}

/** The files of the node that NCCL reads with this environment. */
export function ncclFiles(environment: Readonly<Record<string, string>>): readonly string[] {
  const paths = ["NCCL_TOPO_FILE", "NCCL_GRAPH_FILE"].flatMap((name) => environment[name] ?? []);
  return paths.filter((path) => path.startsWith("/"));
}

/**
 * Makes NCCL, Gloo and TensorPipe use this node's interface on the gang's network. By themselves they take any
 * interface that is up, and may hang on one that leads nowhere. NCCL's `=` asks for the exact name; the others accept
 * only exact names. If the node has GPUs and a topology file, NCCL also learns how they are linked.
 */
function foundSettings(input: LaunchInput): Readonly<Record<string, string>> {
  const { network, gpus } = partAt(input.attempt, input.partIndex);
  const { topologyFile } = input.paths;
  const topology: Readonly<Record<string, string>> =
    topologyFile === undefined || gpus.length === 0 ? {} : { NCCL_TOPO_FILE: topologyFile };
  if (network === null) return topology;
  const { rdma, gidIndex } = findRdma(input);
  return {
    ...topology,
    NCCL_SOCKET_IFNAME: selectForNccl(network, input.addresses ?? []).pattern,
    NCCL_SOCKET_FAMILY: network.ncclLinkLocal || network.address.includes(":") ? "AF_INET6" : "AF_INET",
    GLOO_SOCKET_IFNAME: network.name,
    TP_SOCKET_IFNAME: network.name,
    HOROVOD_GLOO_IFACE: network.name,
    ...rdmaSettings(rdma),
    // From 2.21 on, NCCL_IB_GID_INDEX should stay unset (nccl, networking_troubleshooting.rst).
    ...(gidIndex === undefined ? {} : { GPUMESH_ROCE_GID_INDEX: String(gidIndex) }),
  };
}

interface PartRdma {
  readonly rdma?: GangInterface["rdma"];
  readonly gidIndex?: GangInterface["gidIndex"];
}

/** The gang's choice of ports. If the network test gave none, the node chooses as if all nodes were like itself. */
function findRdma({ spec, attempt, partIndex, paths }: LaunchInput): PartRdma {
  const chosen = attempt.interfaces?.[partIndex];
  if (chosen !== undefined) return chosen;
  const { node, network } = partAt(attempt, partIndex);
  const links = paths.rdmaLinks;
  if (network === null || links === undefined || networkNeed(spec, attempt) === "none") return network ?? {};
  const rdma = chooseRdma([{ name: node, links }]).ports?.[0];
  return { rdma, gidIndex: gidIndexForAll(links, rdma) };
}

function rdmaSettings(ports: GangInterface["rdma"]): Readonly<Record<string, string>> {
  if (ports === undefined) return {};
  const names = ports.join(",");
  // The plugin in NVIDIA's images reads only the second variable (nccl-rdma-sharp-plugins, src/ib_plugin.c).
  if (names === "") return { NCCL_IB_DISABLE: "1", NCCL_IBEXT_DISABLE: "1" };
  return { NCCL_IB_HCA: `=${names}`, UCX_NET_DEVICES: names };
}

/**
 * Words in front of a command that give NCCL before 2.21 its GID index on RoCE. NVIDIA's images have the version in a
 * variable, and PyTorch's wheels in the name of a package.
 */
export function oldNcclWords(input: LaunchInput): readonly string[] {
  return findRdma(input).gidIndex === undefined ? [] : ["/bin/sh", "-c", OLD_NCCL_SCRIPT, "sh"];
}

const OLD_NCCL_SCRIPT = `is_old() (
  python=$(command -v python3 || command -v python) version=$NCCL_VERSION
  for found in "\${python%/bin/*}"/lib/python3*/*-packages/nvidia_nccl_*-info; do
    [ ! -e "$found" ] || version=\${found##*/nvidia_nccl_cu??-}
  done
  case $version in 2.?.* | 2.1?.* | 2.20.*) ! grep -qs ^NCCL_IB_GID_INDEX /etc/nccl.conf ;; *) false ;; esac
)
if is_old; then export NCCL_IB_GID_INDEX="\${NCCL_IB_GID_INDEX-$GPUMESH_ROCE_GID_INDEX}"; fi
exec "$@"`;
