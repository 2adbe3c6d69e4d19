import assert from "node:assert/strict";
import { type GpuNode, weightsIn } from "../gpu-node.ts";
import type { Check } from "../report.ts";

const PROGRAM = "python3 fine_tune.py --large --steps 130";
const RESUMABLE =
  "--upload --checkpoint out --checkpoint-mark 'checkpoint-*/trainer_state.json' --resume-args=--resume";
/** Between the program's two saves. */
const PREEMPTED_AT_STEP = 70;
const SLOWDOWN_MAX = 1.01;

/** Hugging Face's Trainer, without gpumesh and through a preemption. */
export async function fineTuning(node: GpuNode, check: Check): Promise<void> {
  let [plain, preempted] = ["", ""];
  await check("a preempted Trainer ends with the weights of a plain run", async () => {
    await node.requirePackages("transformers", "accelerate");
    plain = await node.does(PROGRAM);
    const saved = await node.does("du -sh out/checkpoint-100 | cut -f 1; rm -r out");
    const id = await node.submit(`--gpus 1 ${RESUMABLE} -- ${PROGRAM}`);
    await node.awaitStep(id, PREEMPTED_AT_STEP);
    const urgent = await node.submit("--gpus 1 --priority high -- true");
    await node.awaitSuccess(id);
    const attempts = [1, 2].map((number) => node.does(`gpumesh job logs ${id} --attempt ${number}`));
    preempted = (await Promise.all(attempts)).join("\n");
    const starts = [...preempted.matchAll(/starts at step (\d+)/g)].map(([, step]) => Number(step));
    assert.ok(starts.length === 2 && starts[1] !== 0, `its attempts started at the steps ${starts.join()}`);
    assert.equal(weightsIn(preempted), weightsIn(plain));
    const { submittedAtMs, startedAtMs } = await node.job(urgent);
    return `saves of ${saved}; resumed at step ${starts[1]}; the urgent job waited ${startedAtMs - submittedAtMs} ms`;
  });
  if (preempted === "") return;

  await check("its steps are at most 1 % slower under gpumesh", async () => {
    const [without, under] = [meanStepSeconds(plain), meanStepSeconds(preempted)];
    const seen = `${under.toFixed(5)} s against ${without.toFixed(5)} s, a ratio of ${(under / without).toFixed(4)}`;
    assert.ok(under <= without * SLOWDOWN_MAX, seen);
    return seen;
  });
}

/** Over all attempts. Each prints its own mean after each step. */
function meanStepSeconds(output: string): number {
  let [steps, seconds] = [0, 0];
  for (const attempt of output.split("starts at step")) {
    const [, count = 0, mean = 0] = [...attempt.matchAll(/mean of (\d+) steps: ([\d.]+) s/g)].at(-1) ?? [];
    steps += Number(count);
    seconds += Number(count) * Number(mean);
  }
  return seconds / steps;
}
