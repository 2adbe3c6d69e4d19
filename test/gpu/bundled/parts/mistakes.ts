import assert from "node:assert/strict";
import type { GpuNode } from "../gpu-node.ts";
import type { Check } from "../report.ts";

const MISTAKES = [
  { title: "a job that is out of GPU memory", kind: "memory", cause: /CUDA out of memory/ },
  { title: "a job with a wrong label", kind: "label", cause: /device-side assert/ },
];

/** Faults of programs, which must cost the GPU nothing. */
export async function mistakes(node: GpuNode, check: Check): Promise<void> {
  for (const { title, kind, cause } of MISTAKES)
    await check(`${title} fails with its cause, and the GPU stays healthy`, async () => {
      const job = await node.awaitEnd(await node.submit(`--gpus 1 -- python3 mistake.py ${kind}`));
      assert.deepEqual([job.state, job.attempts.length], ["failed", 1]);
      assert.match(job.reason, cause);
      const { healthy, reasons, withheld } = await node.listedGpu();
      assert.deepEqual({ healthy, withheld }, { healthy: true, withheld: "" }, reasons.join("; "));
      return job.reason;
    });

  await check("after a kill with most memory in use, the next job starts without a quarantine", async () => {
    const gib = await node.shareInGiB(0.8);
    const killed = await node.submit(`--gpus 1 -- python3 hold.py ${gib} --steps 1000000`);
    await node.awaitStep(killed, 1);
    const next = await node.submit(`--gpus 1 -- python3 hold.py ${gib}`);
    const killedAtMs = Date.now();
    await node.does(`gpumesh job cancel --now ${killed}`);
    await node.until(async () => {
      assert.equal((await node.listedGpu()).withheld, "");
      return (await node.job(next)).startedAtMs > 0;
    });
    await node.awaitSuccess(next);
    const { attempts, startedAtMs } = await node.job(next);
    assert.equal(attempts.length, 1);
    return `${gib} GiB; the next job started ${startedAtMs - killedAtMs} ms after the cancel`;
  });
}
