import { join } from "node:path";
import type { CleanMachine } from "../install/clean-machines.ts";
import { repositoryRoot } from "../machine.ts";

/** Gives the machine an nvidia-smi that shows GPUs. Call it before the machine joins. */
export async function simulateGpus(machine: CleanMachine, count: number): Promise<void> {
  machine.copyIn(join(repositoryRoot, "daemon/setup/fake-nvidia-smi.sh"), "/usr/local/bin/nvidia-smi");
  await machine.does(`cd /usr/local/bin && sudo chmod +x nvidia-smi &&
    for gpu in $(seq ${count}); do echo GPU-$(cat /proc/sys/kernel/random/uuid); done | sudo tee uuids`);
}
