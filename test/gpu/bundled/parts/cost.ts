import assert from "node:assert/strict";
import { setTimeout as sleep } from "node:timers/promises";
import type { GpuNode } from "../gpu-node.ts";
import { listProcesses, listTree, readProcessFile } from "../processes.ts";
import type { Check } from "../report.ts";

const NOW_MS = "date +%s%3N";
const JOBS = 6;
const MEASURED_SECONDS = 20;

/** These times have no limit, because they depend on the machine. */
export async function cost(node: GpuNode, check: Check): Promise<void> {
  await check("the time from the end of one GPU job's command to the start of the next", async () => {
    const command = `echo began $(${NOW_MS}); python3 hold.py 1; echo ended $(${NOW_MS})`;
    const ids: number[] = [];
    while (ids.length < JOBS) ids.push(await node.submit(`--gpus 1 -- '${command}'`));
    await node.does(`gpumesh job wait ${ids.join(" ")}`);
    const logs = await Promise.all(ids.map((id) => node.log(id)));
    const instants = (word: string): number[] =>
      logs.map((log) => Number(new RegExp(`${word} (\\d+)`).exec(log)?.[1])).toSorted((a, b) => a - b);
    const [began, ended] = [instants("began"), instants("ended")];
    const gaps = began.slice(1).map((ms, index) => ms - (ended[index] ?? Number.NaN));
    assert.ok(Math.min(...gaps) > 0, `two jobs had the GPU at once: ${gaps.join(", ")} ms`);
    return `${gaps.toSorted((a, b) => a - b).join(", ")} ms`;
  });

  await check("the daemon's CPU time on an idle node", () => measureDaemon(node));
  await check("the daemon's CPU time beside a training", async () => {
    await node.awaitStep(await node.submit("--gpus 1 -- python3 quiet.py 120"), 1);
    return measureDaemon(node);
  });
}

/** Counts the daemon's helpers and shims too, but not the programs on the GPU. */
async function measureDaemon(node: GpuNode): Promise<string> {
  const programs = await node.queryProcesses();
  // The sampler is a child of the daemon, and runs as long as that does.
  const sampler = listProcesses().find(
    ({ name, parent }) => name === "nvidia-smi" && readProcessFile(parent, "cmdline").includes("gpumesh"),
  );
  assert.ok(sampler, "no nvidia-smi samples the GPU");
  const measure = (root: number): number =>
    listTree(root)
      .filter(({ pid }) => !programs.includes(pid))
      .reduce((sum, { cpuSeconds }) => sum + cpuSeconds, 0);
  const [daemonBefore, samplerBefore] = [measure(sampler.parent), measure(sampler.pid)];
  await sleep(MEASURED_SECONDS * 1_000);
  const share = (seconds: number): string => `${((100 * seconds) / MEASURED_SECONDS).toFixed(2)} %`;
  const [all, own] = [measure(sampler.parent) - daemonBefore, measure(sampler.pid) - samplerBefore];
  return `${share(all)} of a core, of which the nvidia-smi that samples the GPU has ${share(own)}`;
}
