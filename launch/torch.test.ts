import { expect, it } from "vitest";
import { launchInput } from "./testing/launch-scenario.ts";
import { launchPart } from "./launch.ts";

const script = { interpreter: "python3", path: "t.py", arguments: "" };

it.each([
  ["tcp", "gloo"],
  ["nccl", "nccl"],
] as const)("tells a job that asks for %s a backend that PyTorch has: %s", (backend, told) => {
  const launch = launchPart(launchInput({ toolkit: { kind: "pyTorch", script, processCount: 1, backend } }));
  const [task] = launch.kind === "launch" ? launch.tasks : [];
  expect(task?.environment).toMatchObject({
    GPUMESH_PYTORCH_BACKEND: told,
    AZ_BATCHAI_PYTORCH_BACKEND: told,
  });
});
