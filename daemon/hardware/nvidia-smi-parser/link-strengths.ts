import type { LinkStrengths } from "../../../model/node/inventory.ts";
import { type Link, parseTopologyMatrix } from "./topology.ts";

/**
 * From slow to fast, as in the legend of nvidia-smi. Any NVLink is faster than these, and more bonded NVLinks are
 * faster still.
 */
const PCIE_CLASSES: readonly Link["kind"][] = ["sys", "node", "phb", "pxb", "pix"];

/**
 * Turns the output of `nvidia-smi topo -m` into numbers; 0 is unknown. Each class of link adds one step, and so does
 * each bonded NVLink. GPUs near the same CPUs, and so near the same adapters, get half a step more. That is the only
 * difference between GPUs on an NVSwitch. Returns null if all pairs are alike.
 */
export function linkStrengths(text: string): LinkStrengths | null {
  const { devices, links } = parseTopologyMatrix(text);
  const gpus = devices.flatMap(({ kind, cpuAffinity }, at) => (kind === "gpu" ? [{ at, cpuAffinity }] : []));
  const strengths = gpus.map((gpu) =>
    gpus.map((other) => {
      const strength = strengthOf(links[gpu.at]?.[other.at]);
      return strength > 0 && gpu.cpuAffinity === other.cpuAffinity ? strength + 0.5 : strength;
    }),
  );
  const kinds = new Set(strengths.flatMap((row, self) => row.toSpliced(self, 1)));
  return kinds.size > 1 ? strengths : null;
}

function strengthOf(link: Link | undefined): number {
  if (link === undefined) return 0;
  if (link.kind === "nvlink") return PCIE_CLASSES.length + link.count;
  return PCIE_CLASSES.indexOf(link.kind) + 1;
}
