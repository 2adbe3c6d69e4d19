import { readFileSync } from "node:fs";
import { join } from "node:path";
import type { ProviderPrograms } from "../../../../model/pool/provider.ts";
import type { MachineOrder } from "../provider.ts";

const EXAMPLES = join(import.meta.dirname, "../../../../examples/providers");

export const SPOT_ORDER: MachineOrder = {
  name: "gpus-1",
  mesh: "m1",
  pool: "gpus",
  size: "big",
  spot: true,
  gpus: 1,
  cpus: 1,
  memoryMiB: 1,
  joinToken: "",
  userData: "join\n",
};

export function readExample(name: string): ProviderPrograms {
  const read = (task: string): string => readFileSync(join(EXAMPLES, name, task), "utf8");
  return {
    name,
    secrets: [],
    programs: { create: read("create"), delete: read("delete"), list: read("list") },
  };
}
