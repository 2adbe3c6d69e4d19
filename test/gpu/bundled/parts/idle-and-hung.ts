import assert from "node:assert/strict";
import type { GpuNode } from "../gpu-node.ts";
import { type Check, Skip } from "../report.ts";

/** Longer than the start of PyTorch, which is silent too. */
const LIMIT = "20s";
const FAIL_IF_HUNG = `--on-hang fail --hang-after ${LIMIT}`;
const QUIET_SECONDS = 45;

/** gpumesh must tell a GPU that works at little power from one that only waits. */
export async function idleAndHung(node: GpuNode, check: Check): Promise<void> {
  await check("a spinning kernel is found hung", async () => {
    const { job, seen, isBusy } = await runSilent(node, `${FAIL_IF_HUNG} -- python3 spin.py`);
    assert.ok(isBusy && job.state === "failed" && job.exitCode === 124, seen);
    return seen;
  });

  await node.does(`gpumesh pool set default --set limits.idle=${LIMIT}`);
  await check(`a small training that is silent for ${QUIET_SECONDS}s is neither idle nor hung`, async () => {
    const words = `${FAIL_IF_HUNG} -- python3 quiet.py ${QUIET_SECONDS}`;
    const { job, seen, isBusy, powerShare } = await runSilent(node, words);
    assert.equal(job.state, "succeeded", seen);
    const resemblesWait = isBusy && powerShare <= 1 / 3;
    if (!resemblesWait) throw new Skip(`on this GPU it does not resemble a wait: ${seen}`);
    return seen;
  });

  await check("a job that is stuck in NCCL is cancelled as idle", async () => {
    const torchrun =
      "python3 -m torch.distributed.run --standalone --local-addr 127.0.0.1 --nproc-per-node 2";
    const { job, seen, isBusy } = await runSilent(node, `-- '${torchrun} stuck_collective.py'`);
    assert.ok(isBusy && job.reason.includes("its GPUs were idle"), seen);
    return seen;
  });
}

/** Runs a job to its end, and takes the GPU's load some seconds after the job's only output. */
async function runSilent(node: GpuNode, words: string) {
  const id = await node.submit(`--gpus 1 ${words}`);
  await node.awaitStep(id, 1);
  const query = "--query-gpu=utilization.gpu,utilization.memory,power.draw,power.limit --format=csv -l 1";
  const samples = await node.does(`timeout 6 nvidia-smi ${query} || [ $? = 124 ]`);
  const [gpu = "", memory, power = "", limit = ""] = samples.split("\n").at(-1)?.split(", ") ?? [];
  const job = await node.awaitEnd(id);
  return {
    job,
    seen: `GPU ${gpu}, memory ${memory}, ${power} of ${limit}; ${[job.state, job.reason].filter(Boolean).join(": ")}`,
    isBusy: Number.parseFloat(gpu) >= 99,
    powerShare: Number.parseFloat(power) / Number.parseFloat(limit),
  };
}
