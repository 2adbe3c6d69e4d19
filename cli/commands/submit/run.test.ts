import { execFileSync } from "node:child_process";
import * as fc from "fast-check";
import { describe, expect, it } from "vitest";
import { parseJobFile } from "../../../jobfile/parse-job-file.ts";
import { recordOf } from "../../../jobfile/recorded-spec.fixture.ts";
import { accelerateCall } from "../../../launch/accelerate.ts";
import { deepspeedCall } from "../../../launch/deepspeed.ts";
import { withPlace } from "./over-file.ts";
import { jobDocument, type RunFlags } from "./run.ts";

const deepspeed = { script: "t.py", arguments: "" };

describe("the job of a command line", () => {
  it.each([
    [["python3", "train.py", "lr=0.1"], "python3"],
    [["./train.py"], "train-py"],
    [["runs/lr=0.1/eval.sh --fast"], "eval-sh"],
    [["cd src && A=1 make"], "cd"],
    [["HF_TOKEN=hf_madeup1", "A=b c", "sh", "train.sh"], "sh"],
    [["HF_TOKEN=hf_madeup1 A='b c' sh train.sh"], "sh"],
    [["A=$(cat key); (B=2 /bin/sh train.sh)"], "sh"],
    [["A=1"], "job"],
  ])("of %j is named %s, after its program", (words, name) => {
    expect(jobDocument({}, words)).toMatchObject({ name });
  });

  it("needs a name as a singleton, if only a variable may tell its series from another", () => {
    const set = ["singleton=true"];
    for (const words of [["MODEL=a", "python", "t.py"], ["MODEL=a python t.py"]]) {
      expect(() => jobDocument({ set }, words)).toThrow("--name");
      expect(jobDocument({ set, name: "python" }, words)).toMatchObject({ singleton: true });
    }
    expect(jobDocument({ set }, ["python", "t.py", "lr=1"])).toMatchObject({ name: "python" });
  });

  it("is a native job file with only what the options ask for", () => {
    expect(jobDocument({}, ["hostname"])).toEqual({
      name: "hostname",
      customToolkitSettings: { commandLine: "hostname" },
    });
    const flags: RunFlags = {
      nodes: "4",
      gpu: "A100",
      gpus: "8",
      slots: "2",
      priority: "high",
      time: "1h30m",
      mpi: true,
      processes: "32",
      name: "train",
      env: ["LR=0.1", "EMPTY=", "EQUATION=a=b"],
    };
    const document = jobDocument(flags, ["/opt/train.py", "--epochs", "3"]);
    expect(document).toEqual({
      name: "train",
      nodes: 4,
      gpu: "A100",
      gpus: 8,
      slotsPerNode: 2,
      schedulingPriority: "high",
      time: "PT5400S",
      environmentVariables: [
        { name: "LR", value: "0.1" },
        { name: "EMPTY", value: "" },
        { name: "EQUATION", value: "a=b" },
      ],
      customMpiSettings: { commandLine: "/opt/train.py --epochs 3", processCount: 32 },
    });
    expect(parseJobFile(JSON.stringify(document)).kind).toBe("job");
  });

  it.each<[readonly string[], object]>([
    [["torchrun", "train.py", "--lr", "1"], { everyNode: { commandLine: "torchrun train.py --lr 1" } }],
    [["A=1 python3 -m torch.distributed.run t.py"], { everyNode: expect.anything() as object }],
    [
      ["deepspeed", "--num_gpus=2", "t.py"],
      { deepspeed: { script: "t.py", arguments: "", processesPerNode: 2 } },
    ],
    [["deepspeed", "train.py", "--lr", "1"], { deepspeed: { script: "train.py", arguments: "--lr 1" } }],
    [
      ["accelerate launch --cpu train.py"],
      {
        everyNode: {
          commandLine: expect.stringMatching(
            /^ACCELERATE_USE_CPU=true accelerate launch --num_machines "\$PET_NNODES" .* train\.py$/,
          ) as string,
        },
      },
    ],
  ])("starts a launcher that it knows on each node: %j", (words, launch) => {
    const document = jobDocument({ nodes: "2" }, words);
    expect(document["launch"]).toEqual(launch);
    expect(parseJobFile(JSON.stringify(document)).kind).toBe("job");
  });

  it.each<[RunFlags, string, object]>([
    [{ nodes: "2:4" }, "torchrun t.py", { nodes: 4, minNodeCount: 2 }],
    [{}, "torchrun --nnodes=2:4 t.py", { nodes: 4, minNodeCount: 2 }],
    [{ nodes: "4" }, "torchrun --nnodes 4 t.py", { nodes: 4 }],
    [{}, "torchrun --nnodes=2 --node-rank=$N --master_addr $M --rdzv-endpoint=$M:1 t.py", { nodes: 2 }],
  ])("runs on as many nodes as %j or torchrun's own option says: %s", (flags, line, counts) => {
    const document = jobDocument(flags, line.split(" "));
    const launch = { everyNode: { commandLine: "torchrun t.py" } };
    expect(document).toEqual({ name: "torchrun", launch, ...counts });
    expect(parseJobFile(JSON.stringify(document)).kind).toBe("job");
  });

  it("takes no other options of torchrun, and none of its script", () => {
    const line = (text: string): unknown => jobDocument({}, [text])["launch"];
    const other = "torchrun --nproc-per-node 8 --standalone";
    expect(line(`${other} --nnodes=1:2 t.py`)).toEqual({ everyNode: { commandLine: `${other} t.py` } });
    const own = `${other} t.py --nnodes=3 x`;
    expect(line(own)).toEqual({ everyNode: { commandLine: own } });
  });

  it("takes the number of nodes from accelerate's options, and drops those for a node's place", () => {
    const place = "--num-machines 2 --machine_rank 0 --main_process_ip 10.0.0.4 --gpu_ids 0,1";
    const line = `accelerate launch --config_file 'my own.yaml' ${place} --num_processes 8 --debug t.py --cpu`;
    const { launch, nodes } = jobDocument({}, [line]);
    const choice = { configFile: "'my own.yaml'", processes: "8" };
    const call = accelerateCall("accelerate launch", choice);
    const commandLine = `${call} --config_file 'my own.yaml' --debug t.py --cpu`;
    expect([nodes, launch]).toEqual([2, { everyNode: { commandLine } }]);
  });

  it("starts on the first node, or on each", () => {
    const commandLine = "hostname -f";
    expect(jobDocument({}, [commandLine])["customToolkitSettings"]).toEqual({ commandLine });
    expect(jobDocument({ everyNode: true }, [commandLine])["launch"]).toEqual({ everyNode: { commandLine } });
  });

  it.each<[string, object]>([
    [
      "--num_nodes 2 --num_gpus=2 --master_port 123 t.py",
      { deepspeed: { ...deepspeed, processesPerNode: 2 } },
    ],
    ["--num_nodes 2 --include localhost:4,5,6 t.py", { deepspeed: { ...deepspeed, processesPerNode: 3 } }],
    [
      "--num_nodes 2 --num_gpus 2 --module --log_level error own.train --x",
      {
        everyNode: {
          commandLine: `${deepspeedCall("python3")} --module --log_level error own.train --x`,
          processesPerNode: 2,
        },
      },
    ],
  ])("has deepspeed's options for its launcher on each node: %s", (options, launch) => {
    const document = jobDocument({}, [`deepspeed ${options}`]);
    expect([document["nodes"], document["launch"]]).toEqual([2, launch]);
    expect(JSON.parse(recordOf(JSON.stringify(document)))).toMatchObject({ gpuIds: "index" });
  });

  it("asks for GPUs by number", () => {
    expect(jobDocument({ gpuIds: "index" }, ["ls"])).toMatchObject({ gpuIds: "index" });
  });

  it("takes the Python beside a deepspeed that has a path", () => {
    const { launch } = jobDocument({}, ["/venv/bin/deepspeed t.py"]);
    expect(launch).toEqual({ everyNode: { commandLine: `${deepspeedCall("/venv/bin/python3")} t.py` } });
  });

  it.each([
    ["accelerate-launch t.py", `${accelerateCall("accelerate-launch")} t.py`],
    ["python3.11 -m deepspeed.launcher.runner t.py", `${deepspeedCall("python3.11")} t.py`],
  ])("knows a launcher by its other name: %s", (line, commandLine) => {
    expect(jobDocument({}, [line])["launch"]).toEqual({ everyNode: { commandLine } });
  });

  it("starts under mpirun what horovodrun would start", () => {
    const block = (line: string): unknown => jobDocument({}, line.split(" "));
    expect(block("horovodrun -np 4 python3 t.py --lr 1")).toMatchObject({
      horovodSettings: {
        pythonInterpreterPath: "python3",
        pythonScriptFilePath: "t.py",
        commandLineArgs: "--lr 1",
        processCount: 4,
      },
    });
    expect(block("horovodrun -np 4 ./t.sh")).toMatchObject({
      customMpiSettings: { commandLine: "./t.sh", processCount: 4 },
    });
  });

  it.each([
    [
      "horovodrun -np 4 -H a:4 python3 t.py",
      "horovodrun -H: remove this option, because the mesh chooses the nodes",
    ],
    [
      "deepspeed --hostfile=hosts t.py",
      "deepspeed --hostfile: remove this option, because the mesh chooses the nodes",
    ],
    [
      "deepspeed --exclude worker-1:0 t.py",
      "deepspeed --exclude: remove this option, because the mesh chooses the nodes",
    ],
    ["deepspeed --autotuning run t.py", "gpumesh run -- sh -c 'deepspeed ...'"],
  ])("refuses what the mesh decides: %s", (line, message) => {
    expect(() => jobDocument({}, [line])).toThrow(message);
  });

  it("refuses fewer GPUs than deepspeed asks for, which would start fewer processes", () => {
    const onGpus = (gpus: string, count: number) => () =>
      jobDocument({ gpus }, [`deepspeed --num_gpus ${count} t.py`]);
    expect(onGpus("2", 4)).toThrow("asks for 4 GPUs per node, but --gpus is 2: type --gpus 4");
    for (const enough of [onGpus("4", 4), onGpus("0.5", 1), onGpus("0", 2)]) expect(enough).not.toThrow();
  });

  it("starts in a folder, even in a container", () => {
    const job = withPlace(jobDocument({ image: "i" }, ["ls"]), { kind: "there", workdir: "/w" });
    expect(job).toMatchObject({ workingDirectory: "/w", inputDirectories: [{ id: "WORKDIR", path: "/w" }] });
  });

  it("is named after the program", () => {
    expect(jobDocument({}, ["/usr/bin/python3.11", "x.py"])["name"]).toBe("python3-11");
    expect(jobDocument({}, ["sleep 1; exit 3"])["name"]).toBe("sleep");
    expect(jobDocument({}, ["("])["name"]).toBe("job");
  });

  it("takes a single word as a shell command line", () => {
    const { customToolkitSettings } = jobDocument({}, ["echo hi; exit 3"]);
    expect(customToolkitSettings).toEqual({ commandLine: "echo hi; exit 3" });
  });

  it("keeps several words apart, whatever they contain", async () => {
    const word = fc.string({ unit: fc.constantFrom(...Array.from("ab '\"$`\\!*~#;&|<>(){}[]\n=-")) });
    await fc.assert(
      fc.property(fc.array(word, { minLength: 1, maxLength: 8 }), (words) => {
        const { customToolkitSettings } = jobDocument({}, ["printf", "%s\\0", ...words]);
        const { commandLine } = customToolkitSettings as { readonly commandLine: string };
        const printed = execFileSync("/bin/sh", ["-c", commandLine]).toString();
        expect(printed).toBe(words.map((one) => `${one}\0`).join(""));
      }),
      { numRuns: 30 },
    );
  });

  it.each<[RunFlags, string]>([
    [{ processes: "4" }, "--processes needs --mpi"],
    [{ everyNode: true, mpi: true }, "--every-node and --mpi: give one of the two"],
    [{ nodes: "two" }, '--nodes "two": give a whole number'],
    [{ nodes: "2-4" }, "a range such as 2:4"],
    [{ nodes: "4:2" }, "--nodes 4:2: give the fewest first, 2:4"],
    [{ gpus: "-1" }, "--gpus"],
    [{ env: ["NAME"] }, '--env "NAME": give NAME=VALUE'],
    [{ env: ["=x"] }, "--env"],
  ])("refuses %j", (flags, message) => {
    expect(() => jobDocument(flags, ["true"])).toThrow(message);
  });

  it("refuses two numbers of nodes", () => {
    const twice = (): object => jobDocument({ nodes: "4" }, ["torchrun", "--nnodes=2:4", "t.py"]);
    expect(twice).toThrow("--nodes 4 and torchrun's --nnodes=2:4: give one of the two");
  });
});
