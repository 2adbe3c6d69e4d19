import { expect, it } from "vitest";
import type { Attempt } from "../model/job/job.ts";
import type { CheckpointRecord } from "../model/job/checkpoint.ts";
import { FRAMEWORK_LAUNCHERS, type Toolkit } from "../model/job/toolkit.ts";
import { launchInput } from "./testing/launch-scenario.ts";
import { launchPart } from "./launch.ts";

const script = { interpreter: "python3", path: "t.py", arguments: "-x" };
const roles = { masterArguments: "-x", workerArguments: "-x", serverArguments: "-x" };

it.each<Toolkit>([
  { kind: "customToolkit", commandLine: "train -x\n" },
  { kind: "customMpi", commandLine: "train -x", processCount: 2 },
  { kind: "everyNode", commandLine: "torchrun t.py -x | tee log", processesPerNode: null },
  { kind: "horovod", script, processCount: 2 },
  { kind: "cntk", program: { configFile: "c", arguments: "-x" }, processCount: 1 },
  { kind: "pyTorch", script, processCount: 2, backend: "gloo" },
  { kind: "tensorFlow", script, ...roles, workerCount: 2, serverCount: 1 },
  ...FRAMEWORK_LAUNCHERS.map((kind) => ({ kind, script, processesPerNode: null })),
])("a $kind job gets resumeArgs only with a restored checkpoint", (toolkit) => {
  const areTold = (attempt: Partial<Attempt>): ReadonlySet<boolean> => {
    const launch = launchPart(
      launchInput({ toolkit, spec: { resumeArgs: "--ckpt last" }, previous: 2, attempt }),
    );
    const tasks = launch.kind === "launch" ? launch.tasks : [];
    return new Set(tasks.map(({ argv }) => argv.join(" ").includes("-x --ckpt last")));
  };
  expect(areTold({})).toEqual(new Set([false]));
  expect(areTold({ from: {} as CheckpointRecord })).toEqual(new Set([true]));
});
