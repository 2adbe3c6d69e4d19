import type { Link, TopologyDevice, TopologyMatrix } from "./topology.ts";

/** The links of each GPU, in the order of the GPUs' indexes. Links are written as nvidia-smi writes them. */
export interface GpuLinks {
  readonly gpu: readonly (readonly string[])[];
  /** The links of each network adapter to the GPUs, by the adapter's name in the matrix. */
  readonly nic: Readonly<Record<string, readonly string[]>>;
  readonly places: readonly GpuLocation[];
}

/** The CPUs, memory and network adapters near a GPU. */
export interface GpuLocation {
  /** A CPU list such as `0-47,96-143`. */
  readonly cpuAffinity: string | null;
  readonly numaNode: number | null;
  /** The adapters with the best link to this GPU, e.g. `mlx5_0`. */
  readonly nearestNics: readonly string[];
}

export function gpuLinksOf({ devices, links }: TopologyMatrix): GpuLinks {
  const entries = devices.map((device, at) => ({ device, links: links[at] ?? [] }));
  const gpus = entries
    .filter(({ device }) => device.kind === "gpu")
    .toSorted((a, b) => numberOf(a.device) - numberOf(b.device));
  const columns = gpus.map(({ device }) => devices.indexOf(device));
  const nics = entries.filter(({ device }) => device.kind === "nic");
  const toGpus = (row: readonly Link[]): readonly string[] => columns.map((at) => linkText(row[at]));
  return {
    gpu: gpus.map((gpu) => toGpus(gpu.links)),
    nic: Object.fromEntries(nics.map((nic) => [nic.device.name, toGpus(nic.links)])),
    places: gpus.map(({ device, links }) => {
      const distances = nics.map((nic) => distanceOf(links[devices.indexOf(nic.device)]));
      const best = Math.min(...distances);
      const nearest = nics.filter((_, at) => distances[at] === best && Number.isFinite(best));
      return {
        cpuAffinity: device.cpuAffinity,
        numaNode: device.numaNode,
        nearestNics: nearest.map((nic) => nic.device.adapter ?? nic.device.name),
      };
    }),
  };
}

/** `GPU7` -> 7. The number is the GPU's index. */
function numberOf({ name }: TopologyDevice): number {
  return Number(name.slice("GPU".length));
}

function linkText(link: Link | undefined): string {
  if (link === undefined) return "";
  switch (link.kind) {
    case "self":
      return "X";
    case "nvlink":
      return `NV${link.count}`;
    case "unknown":
      return link.text;
    default:
      return link.kind.toUpperCase();
  }
}

const FROM_NEAR_TO_FAR: readonly Link["kind"][] = ["nvlink", "pix", "pxb", "phb", "node", "sys"];

function distanceOf(link: Link | undefined): number {
  const distance = link === undefined ? -1 : FROM_NEAR_TO_FAR.indexOf(link.kind);
  return distance === -1 ? Number.POSITIVE_INFINITY : distance;
}
