import assert from "node:assert/strict";
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { type GpuNode, weightsIn } from "../gpu-node.ts";
import type { Check } from "../report.ts";

const BATCH_SCRIPT = `#!/bin/bash
#SBATCH --gres=gpu:1
#SBATCH --time=5
#SBATCH --output=batch.log
srun python3 train_torch.py
`;

/** The steps of a new operator, and the first jobs of the owner and of a contributor. */
export async function firstDay(node: GpuNode, check: Check): Promise<void> {
  await check("the inventory equals nvidia-smi", async () => {
    // The report keeps these replies, which can become test data.
    await node.does("nvidia-smi -q -x");
    await node.does("nvidia-smi topo -m");
    await node.does("nvidia-smi -L");
    await node.does('gpumesh node show "$(gpumesh node list | awk "NR == 2 { print \\$1 }")"');
    const { uuid, name, memoryMib, pciBusId, driver, healthy, reasons, withheld } = await node.listedGpu();
    const listed = [uuid, name, memoryMib, pciBusId, driver].join(", ");
    assert.equal(listed, await node.query("uuid,name,memory.total,pci.bus_id,driver_version"));
    assert.deepEqual({ healthy, reasons, withheld }, { healthy: true, reasons: [], withheld: "" });
    return listed;
  });
  await check("doctor finds no fault", () => node.does("gpumesh doctor && gpumesh doctor --machine"));
  await check("pool test --full passes", () => node.does("gpumesh pool test default --full"));

  const asContributor = `export GPUMESH_CONTEXT='${node.folder}/tester';`;
  // The token stays out of the lines, which the report gets if they fail.
  await node.ask("umask 077; gpumesh user create tester --role contributor >../invitation");
  await node.ask(`${asContributor} gpumesh login "$(grep -om 1 'gpumesh1/[^ ]*' ../invitation)"`);
  await checkFirstJobs(node, check, "root", "");
  await checkFirstJobs(node, check, "a contributor", asContributor);
}

/** @param prefix the start of each line that this user types */
async function checkFirstJobs(node: GpuNode, check: Check, user: string, prefix: string): Promise<void> {
  const device = `device ${await node.query("name")}`;
  const trains = async (line: string, ...facts: readonly string[]): Promise<string> => {
    const output = await node.does(prefix + line);
    for (const fact of [device, ...facts]) assert.ok(output.includes(fact), `no "${fact}" in:\n${output}`);
    return [device, ...facts, `weights ${weightsIn(output).slice(0, 8)}`].join(", ");
  };
  await check(`PyTorch trains for ${user}`, async () => {
    const uid = await node.does(`${prefix} gpumesh run --gpus 1 -- id -u`);
    assert.equal(uid === "0", user === "root", `the job has uid ${uid}`);
    return `uid ${uid}, ${await trains("gpumesh run --gpus 1 -- python3 train_torch.py")}`;
  });
  await check(`torchrun trains with NCCL for ${user}`, () =>
    trains("gpumesh run --gpus 1 -- torchrun train_torch.py", "backend nccl"),
  );
  await check(`JAX trains for ${user}`, async () => {
    await node.requirePackages("jax");
    return trains("gpumesh run --gpus 1 -- python3 train_jax.py");
  });
  await check(`sbatch --gres trains for ${user}`, () => {
    writeFileSync(join(node.project, "batch.sh"), BATCH_SCRIPT);
    return trains('gpumesh job logs "$(gpumesh slurm sbatch --parsable --wait batch.sh)"');
  });
}
