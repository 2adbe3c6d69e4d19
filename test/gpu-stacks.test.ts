import { spawnSync } from "node:child_process";
import { chmodSync } from "node:fs";
import { expect, it } from "vitest";
import { makeFileTree } from "../runtime/file-tree.fixture.ts";
import { readStacksScript } from "../runtime/stacks.ts";
import { gpuEnvironment } from "../launch/gpu.ts";
import { launchInput } from "../launch/testing/launch-scenario.ts";
import type { Gpu } from "../model/node/inventory.ts";

const four = ["GPU-a", "GPU-b", "GPU-c", "GPU-d"].map((uuid, index) => ({ uuid, index }) as Gpu);

it.each([
  ["by the node's numbers, not the job's", four, ["3", "2"]],
  ["by UUID if those are unknown", [], ["GPU-d", "GPU-c"]],
])("job stacks names GPUs %s", (_, nodeGpus, [idle, busy]) => {
  const { root } = makeFileTree({
    "nvidia-smi": "#!/bin/sh\necho GPU-c, 100 %, 71 W, 400 W; echo GPU-d, 0 %, 60 W, 400 W",
  });
  chmodSync(`${root}/nvidia-smi`, 0o755);
  const parts = [{ gpus: ["GPU-d", "GPU-c"], gpuIndexes: [1, 0] }];
  const part = launchInput({ toolkit: { kind: "customToolkit", commandLine: ":" }, parts });
  const env = { ...gpuEnvironment({ ...part, nodeGpus }), PATH: `${root}:/usr/bin:/bin` };
  const script = readStacksScript().toString();
  const input = `${script.slice(0, script.lastIndexOf("main "))}print_gpus`;
  expect(spawnSync("sh", { input, env, encoding: "utf8" }).stdout).toBe(
    `GPU ${idle}: 0 % in use, 60 W of 400 W\nGPU ${busy}: 100 % in use, 71 W of 400 W\n`,
  );
});
