import { expect, it } from "vitest";
import { launchPart } from "./launch.ts";
import { launchInput, type Scenario } from "./testing/launch-scenario.ts";

const script = { interpreter: "python3", path: "t.py", arguments: "" };
const mpi = (processCount: number) => ({ kind: "customMpi", commandLine: "a.out", processCount }) as const;
const deepspeed = { kind: "deepspeed", script, processesPerNode: 2 } as const;
const own = { environment: [{ name: "OMP_NUM_THREADS", value: "7" }] };

it.each<[string, Scenario, string | undefined]>([
  [
    "PyTorch's ranks divide them",
    { toolkit: { kind: "pyTorch", script, processCount: 3, backend: "gloo" } },
    "2",
  ],
  ["only the ranks of this node count", { toolkit: mpi(4), nodes: 2 }, "4"],
  ["each rank has at least one", { toolkit: mpi(16) }, "1"],
  ["a CPU limit lowers them", { toolkit: mpi(2), spec: { limits: { cpus: 4 } } }, "2"],
  ["DeepSpeed's ranks divide them", { toolkit: deepspeed }, "4"],
  ["the job's own value wins", { toolkit: deepspeed, spec: own }, "7"],
  ["a single rank has no limit", { toolkit: mpi(1) }, undefined],
  ["torchrun keeps its default", { toolkit: { ...deepspeed, kind: "torchrun" } }, undefined],
])("threads on 8 slots: %s", (_, scenario, threads) => {
  const launch = launchPart(launchInput(scenario));
  expect(launch.kind === "launch" && launch.tasks[0]?.environment["OMP_NUM_THREADS"]).toBe(threads);
});
