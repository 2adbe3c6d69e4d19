import assert from "node:assert/strict";
import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { DriverSuspension } from "../driver-suspension.ts";
import { type GpuNode, weightsIn } from "../gpu-node.ts";
import type { Check } from "../report.ts";

const JOB_GIB = 8;

/** The driver's suspension of processes that run as jobs, in their namespaces and under their limits. */
export async function suspendedJob(node: GpuNode, check: Check): Promise<void> {
  const driver = await DriverSuspension.open(node);

  await check(
    "a frozen job leaves its GPU to a program that fills it, and ends with its memory intact",
    async () => {
      const program = `python3 hold.py ${JOB_GIB} --steps 100`;
      const undisturbed = weightsIn(await node.does(program));
      const id = await node.submit(`--gpus 1 --memory ${2 * JOB_GIB}GB -- ${program} --pause 0.2`);
      const turns: string[] = [];
      for (const step of [2, 40]) {
        await node.awaitStep(id, step);
        const pids = await node.queryProcessesOf(id);
        const resume = await driver.suspend(pids);
        const ram = await node.does(`awk '/VmRSS/ { printf "%.1f", $2 / 2^20 }' /proc/${pids[0]}/status`);
        await whileFrozen(pids, async () => node.does(`python3 hold.py ${await node.shareInGiB(0.95)}`));
        turns.push(`${await resume()}, ${ram} GiB of RAM`);
      }
      assert.equal(weightsIn(await node.awaitSuccess(id)), undisturbed);
      return `${JOB_GIB} GiB: ${turns.join("; ")}`;
    },
  );

  await check("a suspended notebook keeps its variables", async () => {
    const cells = join(node.folder, "cells");
    await node.does(`mkfifo ${cells}`);
    const id = await node.submit(`--gpus 1 -- 'python3 -i <>${cells}'`);
    const run = (cell: string) => node.does(`echo '${cell}' >${cells}`);
    await run('import torch; ones = torch.ones(2**28, device="cuda"); print("step 1", flush=True)');
    await node.awaitStep(id, 1);
    const resume = await driver.suspend(await node.queryProcessesOf(id));
    await run('print("sum", int(ones.sum(dtype=torch.int64))); exit()');
    const times = await resume();
    assert.match(await node.awaitSuccess(id), new RegExp(`sum ${2 ** 28}$`));
    return `a cell that was typed meanwhile gave the right sum; ${times}`;
  });
}

/** Freezes the control group of the processes, of cgroup v2. */
async function whileFrozen(pids: readonly number[], work: () => Promise<unknown>): Promise<void> {
  const group = /^0::(\/.+)$/m.exec(readFileSync(`/proc/${pids[0]}/cgroup`, "utf8"))?.[1];
  const mount = /^\S+ (\S+) cgroup2 /m.exec(readFileSync("/proc/mounts", "utf8"))?.[1];
  const isOwn = readFileSync("/proc/self/cgroup", "utf8").includes(`0::${group}\n`);
  assert.ok(group && mount && !isOwn, "the job has no control group of its own");
  writeFileSync(join(mount, group, "cgroup.freeze"), "1");
  try {
    await work();
  } finally {
    writeFileSync(join(mount, group, "cgroup.freeze"), "0");
  }
}
