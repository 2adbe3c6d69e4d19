import { expect, it } from "vitest";
import { launchInput, type Scenario } from "./testing/launch-scenario.ts";
import { launchPart } from "./launch.ts";

const toolkit = { kind: "customToolkit", commandLine: "./a.out" } as const;
const gpus = ["GPU-n1-5", "GPU-n1-2"];
const half = { kind: "fraction", thousandths: 500 } as const;
it.each<[string, Omit<Scenario, "toolkit">, object]>([
  [
    "hidden, also in containers, if it has none",
    {},
    { CUDA_VISIBLE_DEVICES: "", NVIDIA_VISIBLE_DEVICES: "void" },
  ],
  [
    "named by number, for programs that expect numbers",
    { parts: [{ gpus, gpuIndexes: [5, 2] }] },
    { CUDA_VISIBLE_DEVICES: "5,2", NVIDIA_VISIBLE_DEVICES: "GPU-n1-5,GPU-n1-2" },
  ],
  [
    "numbered from 0 in a container, which has no other GPUs",
    { parts: [{ gpus, gpuIndexes: [5, 2] }], spec: { container: { image: "python:3" } } },
    { CUDA_VISIBLE_DEVICES: "1,0" },
  ],
  [
    "a part of one, with settings that keep frameworks from taking all of its memory",
    { gpusOnEach: 1, spec: { shape: { kind: "share", gpus: 1, slots: 0, part: half } } },
    {
      CUDA_VISIBLE_DEVICES: "GPU-n1-0",
      GPUMESH_GPU_FRACTION: "0.5",
      XLA_PYTHON_CLIENT_PREALLOCATE: "false",
      TF_FORCE_GPU_ALLOW_GROWTH: "true",
    },
  ],
])("the GPUs of a job are %s", (_, scenario, environment) => {
  expect(launchPart(launchInput({ toolkit, ...scenario }))).toMatchObject({ environment });
});
