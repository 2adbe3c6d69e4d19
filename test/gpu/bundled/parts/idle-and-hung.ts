import assert from "node:assert/strict";
import type { Job } from "../../../../cli/client/client.ts";
import type { GpuNode } from "../gpu-node.ts";
import type { Check } from "../report.ts";

/** Longer than the start of PyTorch, which is silent too. */
const LIMIT = "20s";
const FAIL_IF_HUNG = `--on-hang fail --hang-after ${LIMIT}`;
const QUIET_SECONDS = 45;

/** gpumesh must tell a GPU that works at little power from one that only waits. */
export async function idleAndHung(node: GpuNode, check: Check): Promise<void> {
  await check("a spinning kernel is found hung", async () => {
    const { job, load } = await runSilent(node, `${FAIL_IF_HUNG} -- python3 spin.py`);
    assert.deepEqual([job.state, job.exitCode], ["failed", 124], `${load}; ${job.state}: ${job.reason}`);
    return `${load}; ${job.reason}`;
  });

  await node.does(`gpumesh pool set default --set limits.idle=${LIMIT}`);
  await check("a small, silent training is neither cancelled as idle nor taken for hung", async () => {
    const { job, load } = await runSilent(node, `${FAIL_IF_HUNG} -- python3 quiet.py ${QUIET_SECONDS}`);
    assert.equal(job.state, "succeeded", `${load}; ${job.state}: ${job.reason}`);
    return `${load}; it ran for ${QUIET_SECONDS} s under limits of ${LIMIT}`;
  });

  await check("a job that is stuck in NCCL is cancelled as idle", async () => {
    const ranks =
      "'python3 -m torch.distributed.run --standalone --local-addr 127.0.0.1 --nproc-per-node 2 stuck_collective.py'";
    const { job, load } = await runSilent(node, `-- ${ranks}`);
    assert.match(job.reason, /its GPUs were idle/, `${load}; ${job.state}: ${job.reason}`);
    return `${load}; ${job.reason}`;
  });
}

/** Runs a job to its end, and describes the GPU's load after the job's only output. */
async function runSilent(node: GpuNode, words: string): Promise<{ job: Job; load: string }> {
  const id = await node.submit(`--gpus 1 ${words}`);
  await node.awaitStep(id, 1);
  const fields = "utilization.gpu,utilization.memory,power.draw,power.limit";
  const samples = await node.does(
    `timeout 6 nvidia-smi --query-gpu=${fields} --format=csv -l 1 || [ $? = 124 ]`,
  );
  const [gpu, memory, power, limit] = samples.split("\n").at(-1)?.split(", ") ?? [];
  return { job: await node.awaitEnd(id), load: `GPU ${gpu}, memory ${memory}, ${power} of ${limit}` };
}
