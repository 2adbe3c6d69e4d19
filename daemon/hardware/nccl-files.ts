import { readFileSync } from "node:fs";
import { join } from "node:path";
import type { Gpu } from "../../model/node/inventory.ts";
import { files } from "../guarded-fs/files.ts";

/** NVIDIA's daemon for virtual machines writes this file, and NCCL looks for it at this path by itself. */
const TOPOLOGYD_FILE = "/var/run/nvidia-topologyd/virtualTopology.xml";

/** Azure's images for GPU machines have a file for each VM size. The number and model of the GPUs tell the size. */
const AZURE_FILES: readonly { readonly gpus: number; readonly model: RegExp; readonly file: string }[] = [
  { gpus: 8, model: /V100-SXM2-32GB/, file: "/opt/microsoft/ndv2-topo.xml" },
  { gpus: 8, model: /A100-SXM4/, file: "/opt/microsoft/ndv4-topo.xml" },
  { gpus: 8, model: /H100 80GB HBM3|H200/, file: "/opt/microsoft/ndv5-topo.xml" },
  { gpus: 4, model: /A100 80GB PCIe/, file: "/opt/microsoft/ncv4-topo.xml" },
];

/** The settings for all NCCL programs of this machine. NCCL reads them itself, except in a container. */
export function readNcclConf(root = "/"): ReadonlyMap<string, string> {
  let text: string;
  try {
    text = readFileSync(join(root, "etc/nccl.conf"), "utf8");
  } catch {
    return new Map();
  }
  // If a variable has two lines, NCCL uses the first.
  const lines = [...text.matchAll(/^\uFEFF?(NCCL_\w+)=(.*)$/gm)].toReversed();
  return new Map(lines.map(([, name = "", value = ""]) => [name, value.trim()]));
}

/**
 * The file that tells NCCL how the GPUs and network adapters of this machine are linked, which a virtual machine hides.
 * Null if there is no such file. Never rejects.
 */
export async function findTopologyFile(
  gpus: readonly Pick<Gpu, "name">[],
  root = "/",
): Promise<string | null> {
  const conf = readNcclConf(root);
  const ofSize = AZURE_FILES.find(
    (size) => gpus.length === size.gpus && gpus.every(({ name }) => size.model.test(name)),
  );
  for (const file of [conf.get("NCCL_TOPO_FILE"), TOPOLOGYD_FILE, ofSize?.file]) {
    if (file?.startsWith("/") !== true) continue;
    const found = await files.look(join(root, file)).catch(() => null);
    if (found !== null) return file;
  }
  return null;
}
