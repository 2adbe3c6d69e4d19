import { describe, expect, it } from "vitest";
import { nodeId } from "../model/ids.ts";
import type { Toolkit } from "../model/job/toolkit.ts";
import { deepspeedCall } from "./deepspeed.ts";
import { saidByTool } from "./tool.fixture.ts";

const script = { interpreter: "python3", path: "t.py", arguments: "--lr 1" };

describe("DeepSpeed's launcher", () => {
  it("gets the numbers of the job's GPUs, and its nodes in their order, whatever their names are", () => {
    const toolkit: Toolkit = { kind: "deepspeed", script, processesPerNode: null };
    const parts = [
      { node: nodeId("7"), gpuIndexes: [2, 3] },
      { node: nodeId("3"), gpuIndexes: [0, 5] },
    ];
    const scenario = { toolkit, nodes: 2, gpusOnEach: 2, parts };
    expect([0, 1].map((part) => saidByTool(scenario, part))).toEqual([
      "7: ranks [0, 1] on GPUs [2, 3] at 10.0.0.4:29500: t.py --lr 1",
      "3: ranks [2, 3] on GPUs [0, 5] at 10.0.0.4:29500: t.py --lr 1",
    ]);
  });

  it("starts the requested number of processes, with the user's options, also without GPUs", () => {
    const commandLine = `${deepspeedCall("python3")} --module own.train`;
    const toolkit: Toolkit = { kind: "everyNode", commandLine, processesPerNode: 2 };
    expect(saidByTool({ toolkit, nodes: 2 }, 1)).toBe(
      "n2: ranks [2, 3] on GPUs [0, 1] at 10.0.0.4:29500: -m own.train",
    );
  });
});
