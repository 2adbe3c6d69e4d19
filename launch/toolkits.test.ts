import { describe, expect, it } from "vitest";
import type { FRAMEWORK_LAUNCHERS, PythonScript, TensorFlow, Toolkit } from "../model/job/toolkit.ts";
import { launchInput, type Scenario } from "./testing/launch-scenario.ts";
import { launchPart, type TaskLaunch } from "./launch.ts";
import { inBash, userLine } from "./shell.ts";

const script: PythonScript = { interpreter: "python3", path: "/code/train.py", arguments: "--lr $LR" };
const tensorFlow: TensorFlow = {
  kind: "tensorFlow",
  script: { interpreter: "python3", path: "/code/train.py" },
  masterArguments: "--master $AZ_BATCHAI_WORKER_HOSTS",
  workerArguments: "--worker",
  serverArguments: "",
  workerCount: 3,
  serverCount: 1,
};

/** The tasks of all nodes, by the node's index from 0. */
function tasksOf(scenario: Scenario): readonly (readonly TaskLaunch[])[] {
  return Array.from({ length: scenario.nodes ?? 1 }, (_, part) => {
    const launch = launchPart(launchInput(scenario, part));
    if (launch.kind === "refused") throw new Error(launch.reason);
    return launch.tasks;
  });
}

const lineOf = ({ argv }: TaskLaunch): string | undefined => argv.at(-1);
const configOf = ({ environment }: TaskLaunch): unknown => JSON.parse(environment["TF_CONFIG"] ?? "");

describe("a TensorFlow job", () => {
  it("gives bash the program together with the arguments of its role", () => {
    const spec = { commandShell: "bash" } as const;
    const [, [worker] = []] = tasksOf({ toolkit: tensorFlow, nodes: 3, spec });
    expect(worker?.argv.at(-1)).toBe(userLine(spec, "'python3' '/code/train.py' --worker"));
  });

  it("forms one cluster also if it is a plain command on each node", () => {
    const toolkit = { kind: "everyNode", commandLine: "python train.py", processesPerNode: null } as const;
    const worker = [expect.stringMatching(/:2222$/), expect.stringMatching(/:2222$/)];
    expect(tasksOf({ toolkit, nodes: 2 }).flat().map(configOf)).toEqual(
      [0, 1].map((index) => ({ cluster: { worker }, task: { type: "worker", index } })),
    );
  });

  it("has its servers on the first nodes, and its workers from the first node on", () => {
    const nodes = tasksOf({ toolkit: tensorFlow, nodes: 3, gpusOnEach: 2 });
    const told = nodes.map((tasks) =>
      tasks.map((task) => [task.name, task.label, task.stdoutName, lineOf(task)]),
    );
    expect(told).toEqual([
      [
        [
          "task-0",
          "worker 0",
          "stdout-wk-0.txt",
          "'python3' '/code/train.py' --master $AZ_BATCHAI_WORKER_HOSTS",
        ],
        ["task-3", "ps 0", "stdout-ps-0.txt", "'python3' '/code/train.py'"],
      ],
      [["task-1", "worker 1", "stdout-wk-1.txt", "'python3' '/code/train.py' --worker"]],
      [["task-2", "worker 2", "stdout-wk-2.txt", "'python3' '/code/train.py' --worker"]],
    ]);
    const [worker, server] = nodes[0] ?? [];
    expect(worker?.environment).toMatchObject({
      AZ_BATCHAI_PS_HOSTS: "10.0.0.4:2222",
      AZ_BATCHAI_WORKER_HOSTS: "10.0.0.4:2223,10.0.0.5:2222,10.0.0.6:2222",
      AZ_BATCHAI_TASK_TYPE: "worker",
      AZ_BATCHAI_TASK_INDEX: "0",
      CUDA_VISIBLE_DEVICES: "GPU-n1-0,GPU-n1-1",
    });
    expect(server?.environment).toMatchObject({
      AZ_BATCHAI_TASK_TYPE: "ps",
      AZ_BATCHAI_TASK_INDEX: "0",
      CUDA_VISIBLE_DEVICES: "",
    });
    expect([worker?.serves, server?.serves]).toEqual([undefined, true]);
  });

  it("makes its first worker the chief, because estimators and strategies need one", () => {
    const [first = [], second = []] = tasksOf({ toolkit: tensorFlow, nodes: 3 });
    const cluster = {
      ps: ["10.0.0.4:2222"],
      chief: ["10.0.0.4:2223"],
      worker: ["10.0.0.5:2222", "10.0.0.6:2222"],
    };
    const config = (type: string, index: number): unknown => ({
      cluster,
      task: { type, index },
      environment: "cloud",
    });
    expect(first.map(configOf)).toEqual([config("chief", 0), config("ps", 0)]);
    expect(second.map(configOf)).toEqual([config("worker", 0)]);
  });

  it("has only one worker if it is not distributed", () => {
    const alone = { ...tensorFlow, workerCount: 1, serverCount: 0 };
    const [[task, ...more] = []] = tasksOf({ toolkit: alone });
    if (task === undefined) throw new Error("there is no task");
    expect(more).toEqual([]);
    expect(task.environment["AZ_BATCHAI_PS_HOSTS"]).toBe("");
    expect(configOf(task)).toMatchObject({ cluster: { chief: ["10.0.0.4:2222"] } });
  });

  it("gives the workers of a node consecutive ports, from its own block if other jobs may share the node", () => {
    const toolkit = { ...tensorFlow, workerCount: 4 };
    const portsOf = (spec: Scenario["spec"]): unknown =>
      [0, 1].map((part) => {
        const launch = launchPart(launchInput({ toolkit, nodes: 2, ...(spec ? { spec } : {}) }, part));
        return launch.kind === "launch" ? launch.ports : launch.reason;
      });
    expect(portsOf(undefined)).toEqual([
      [29_500, 2_222, 2_223, 2_224],
      [2_222, 2_223],
    ]);
    expect(portsOf({ shape: { kind: "share", gpus: 2, slots: 0 } })).toEqual([
      [29_500, 13_200, 13_201, 13_202],
      [13_200, 13_201],
    ]);
  });

  it("gives different ports to processes of nodes on one machine", () => {
    const network = { name: "lo", address: "127.0.0.1", cidr: "127.0.0.0/8", speedMbps: null, up: true };
    const parts = [1, 2].map((port) => ({ address: `127.0.0.1:${port}`, network }));
    const [[task] = []] = tasksOf({ toolkit: { ...tensorFlow, workerCount: 2 }, nodes: 2, parts });
    expect(task?.environment).toMatchObject({
      AZ_BATCHAI_PS_HOSTS: "127.0.0.1:13200",
      AZ_BATCHAI_WORKER_HOSTS: "127.0.0.1:13201,127.0.0.1:13202",
    });
  });
});

describe("a launcher on each node", () => {
  const launched = (kind: (typeof FRAMEWORK_LAUNCHERS)[number]): readonly (readonly TaskLaunch[])[] =>
    tasksOf({ toolkit: { kind, script, processesPerNode: null }, nodes: 2, gpusOnEach: 2 });

  it("gets the gang's rendezvous and size: torchrun", () => {
    const [, [task] = []] = launched("torchrun");
    expect([task?.name, task?.label, task?.stdoutName]).toEqual(["task-1", "node 1", "stdout-1.txt"]);
    expect(task?.environment).toMatchObject({
      PET_NNODES: "2",
      PET_NODE_RANK: "1",
      PET_NPROC_PER_NODE: "2",
      PET_MASTER_ADDR: "10.0.0.4",
      PET_MASTER_PORT: "29500",
    });
    expect(task?.environment).not.toHaveProperty("RANK");
  });

  it("ends with the driver on the first node: Ray", () => {
    const [[driver] = [], [server] = []] = launched("ray");
    expect(driver && lineOf(driver)).toMatch(/--head .* nodes 2 && .*exec .*python3/);
    expect(server && lineOf(server)).toContain("--address '10.0.0.4:29500' --block");
    expect([driver?.serves, server?.serves]).toEqual([undefined, true]);
  });
});

describe("a toolkit of Batch AI", () => {
  const config = { configFile: "/code/net", arguments: "rootDir=." };
  it.each<[string, Toolkit, string, string]>([
    [
      "CNTK",
      { kind: "cntk", program: config, processCount: 1 },
      "main",
      "cntk configFile='/code/net' rootDir=.",
    ],
    [
      "CNTK on several nodes",
      { kind: "cntk", program: config, processCount: 2 },
      "mpirun",
      "cntk configFile='/code/net' rootDir=.",
    ],
    [
      "CNTK by a script",
      { kind: "cntk", program: script, processCount: 2 },
      "mpirun",
      "'python3' '/code/train.py' --lr $LR",
    ],
    [
      "Caffe",
      { kind: "caffe", program: config, processCount: 1 },
      "main",
      "caffe train --solver='/code/net' rootDir=.",
    ],
    ["Chainer", { kind: "chainer", script, processCount: 1 }, "main", "'python3' '/code/train.py' --lr $LR"],
    [
      "a line that only bash knows",
      { kind: "customToolkit", commandLine: "source vars.sh; a.out" },
      "main",
      inBash("source vars.sh; a.out"),
    ],
    [
      "a line that only bash knows, after a condition,",
      { kind: "customToolkit", commandLine: "if [ -e v ]; then source v; fi; a.out" },
      "main",
      inBash("if [ -e v ]; then source v; fi; a.out"),
    ],
    [
      "what lies in the attempt's folder, which each node has elsewhere,",
      { kind: "chainer", script: { ...script, path: "$AZ_BATCHAI_JOB_TEMP/a.py" }, processCount: 2 },
      "mpirun",
      `'python3' "$GPUMESH_ATTEMPT_DIR/"'code/work/a.py' --lr $LR`,
    ],
  ])("%s starts on the first node", (_, toolkit, label, line) => {
    const [[task] = [], ...others] = tasksOf({ toolkit, nodes: 2 });
    expect([task?.label, task && lineOf(task)]).toEqual([label, line]);
    expect(others).toEqual([[]]);
  });

  it("starts one process of Caffe2 on each node, which knows its index", () => {
    const nodes = tasksOf({ toolkit: { kind: "caffe2", script }, nodes: 2 });
    expect(nodes.flat().map((task) => [task.stdoutName, task.environment["AZ_BATCHAI_TASK_INDEX"]])).toEqual([
      ["stdout-0.txt", "0"],
      ["stdout-1.txt", "1"],
    ]);
  });
});
