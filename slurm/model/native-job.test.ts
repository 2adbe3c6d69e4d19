import { assert, describe, expect, it } from "vitest";
import { parseJobDocument, parseJobFile } from "../../jobfile/parse-job-file.ts";
import { readBatchScript } from "./batch-script.ts";
import { errorOfFaults, nativeJob, overrideDefaults } from "./native-job.ts";
import { packSubmitted, unpackScript } from "./submitted.ts";

const scriptWith = (directive: string, environment = {}) =>
  readBatchScript("jobs/a.sbatch", `#!/bin/bash\n#SBATCH ${directive}\nsrun hostname\n`, environment);

describe("directives", () => {
  it.each([
    ["", { name: "a.sbatch", nodes: 1, slots: 1 }],
    ["-N2 --tasks-per-node 4 -c 3 # -c 9", { nodes: 2, slots: 12 }],
    ["-N 2 -n 3 --mem-per-cpu=1GB", { slots: 2, memory: "2048MiB" }],
    ["--mem-per-cpu=1G --mem=100", { memory: "100MiB" }],
    ["-N4 -n2", { nodes: 2 }],
    ["-n8 --ntasks-per-node=4", { nodes: 2, slots: 4 }],
    ["-n4", { nodes: 1, slots: 4, alternatives: [{ nodes: 2 }, { nodes: 4, slots: 1 }] }],
    ["-N2-3", { nodes: 3, alternatives: [{ nodes: 2 }] }],
    ["--gpus=32", { nodes: 2, gpus: 16 }],
    ["--gres=gpu:v100:4 --mem-per-gpu=1G", { gpus: 4, gpu: "v100", memory: "4096MiB" }],
    ["--gres=gpu --exclusive", { gpus: 1, wholeNodes: true, gpuIds: "index" }],
    ["--ntasks-per-node=2 --gpus-per-task=l40s:1", { gpus: 2, gpu: "l40s" }],
    ["--gres=gpu:2 --ntasks-per-gpu=2", { gpus: 2, slots: 4 }],
    ["-w n[1-2] -x n3", { nodes: 2, nodelist: ["n1", "n2"], excludeNodes: ["n3"] }],
    ["-p a,b", { pool: "a", alternatives: [{ pool: "b" }] }],
    ['-J "my job#1"', { name: "my_job_1" }],
    ["-t 15", { time: "15m" }],
    ["-t 1:30", { time: "2m" }],
    ["-t 1:30:00", { time: "90m" }],
    ["-t 1-2", { time: "1560m" }],
    ["--time=30-00:00:00", { time: "43200m" }],
    [
      "-d after:1,afterany:2:3_4,afterok:5,singleton",
      { after: ["afterstart:1", "after:2", "after:3_4", "afterok:5"] },
    ],
    ["-d aftercorr:7", { after: ["afterok:7"] }],
    ["-d aftercorr:7 -a 0-3", { after: ["aftercorr:7"] }],
    ["-N1 -n2 --tres-per-task=cpu=3,gres/gpu:a100=2", { slots: 6, gpus: 4, gpu: "a100" }],
    ["-N2-4 --use-min-nodes", { nodes: 2 }],
    ["-N16 --segment=16", { sameLabel: "nvlink" }],
    ["--begin=now+1hour", { begin: "1970-01-01T01:00:00Z" }],
    ["--signal=B:SIGUSR1@90 --no-requeue", { stopGrace: "90s", onNodeLost: "fail", requeue: false }],
  ])("%s", (directive, properties) => {
    const job = nativeJob(scriptWith(directive), 0);
    expect(job).toMatchObject(properties);
    expect(parseJobFile(JSON.stringify(job))).toMatchObject({ kind: "job" });
  });

  it.each([
    ["--nodes=$N", /--nodes=\$N: give a number .* variables are not expanded/],
    ["--time=2h", /D-H:M:S/],
    ["--gres=fpga:1", /no other generic resources/],
    ["-d afterok:1?afterok:2", /give singleton/],
    ["-d afterburstbuffer:1", /give singleton/],
    ["--export=s3://models", /gpumesh job submit --export/],
    ["--uid=7", /--uid is not supported/],
    ["--dependancy=afterok:1", /unrecognized option '--dependancy': did you mean --dependency/],
    ["--checkpoint ckpt", /unrecognized option .* gpumesh job submit/],
    ["--tres-per-task=cpu=8,license/ansys=1", /no other resources/],
    ["--tres-bind=gres/nic:closest", /no other resources/],
    ["--gpu-bind=nearest", /map_gpu/],
    ["--requeue=no", /--no-requeue/],
    ["--exclusive=topo", /whole nodes/],
    ["-N32 --segment=16", /only one segment/],
    ["-m plane=2", /block or cyclic/],
    ["--nt=2", /ambiguous/],
    ["-N1 : -N2", /heterogeneous.*components:/],
    ["hetjob", /heterogeneous.*components:/],
    ["\u2013nodes=2", /typographic dash/],
    ["--nodes = 2", /without spaces/],
    ['-J "a', /not closed/],
    ["--mem", /needs a value/],
  ])("refuses %s with its line", (directive, message) => {
    expect(() => nativeJob(scriptWith(directive), 0)).toThrow(
      new RegExp(`^jobs/a.sbatch:2: .*${message.source}`),
    );
  });

  it.each([
    ["-G1", []],
    ["-G1 -t UNLIMITED", ["time"]],
    ["-G1 -t infinite", ["time"]],
    ["-G1 -t 0:00", ["time"]],
    ["-G1 --time=-1", ["time"]],
    ["-G1 --mem=0", ["resources"]],
    ["-G1 --mem-per-cpu=0G", ["resources"]],
    ["-G1 --requeue", ["onNodeLost"]],
    ["--gres=none", ["gpu"]],
    ["-n4 --gpus=0", ["gpu"]],
    ["", ["gpu"]],
  ])("%j declines the pool's defaults %j", (directive, names) => {
    const defaults = { time: "4h", resources: { memory: "1GB" }, gpu: "A100", onNodeLost: "fail" };
    const script = scriptWith(directive);
    const file = { ...nativeJob(script, 0), ...overrideDefaults(script.options, [defaults]) };
    const parsed = parseJobDocument(file, () => defaults);
    assert(parsed.kind === "job");
    const { fromPool = {} } = parsed.job;
    expect(Object.keys(defaults).filter((name) => !(name in fromPool))).toEqual(names);
    expect(overrideDefaults(script.options, [{}])).toEqual({});
  });

  it("names a directive that comes too late, and each option without effect once", () => {
    const text =
      "#!/bin/sh\n#SBATCH -N2 -A x --mail-type=END\n#SBATCH -A y --requeue=expedite\ndate\n#SBATCH -N3\n";
    const script = readBatchScript("a", text, { SBATCH_QOS: "long" });
    expect(script.options.warnings).toEqual([
      "a:5: as on Slurm, #SBATCH is ignored after the first command",
      expect.stringMatching(/: --account, --mail-type, --requeue=expedite, --qos; .*gpumesh notify add/),
    ]);
    expect(nativeJob(script, 0)).toHaveProperty("nodes", 2);
  });

  it("names the limit on a list of nodes", () => {
    expect(() => nativeJob(scriptWith("-x n[1-60000]"), 0)).toThrow(
      "n[1-60000] stands for 60000 nodes, but a job can name or exclude at most 1000",
    );
  });

  it("refuses the directives of PBS, which Slurm would follow, unless they are to be ignored", () => {
    expect(() => nativeJob(scriptWith("-N2\n#PBS -J 1-9"), 0)).toThrow("--ignore-pbs");
    expect(nativeJob(scriptWith("--ignore-pbs\n#PBS -J 1-9"), 0)).not.toHaveProperty("array");
    expect(nativeJob(scriptWith("-N2\ncat <<END\n#PBS -J 1-9\nEND"), 0)).not.toHaveProperty("array");
  });

  it.each([
    ["", true],
    ["1", true],
    ["yes", true],
    ["0", false],
    ["no", false],
  ])("takes SBATCH_EXCLUSIVE=%s for %s", (value, isOn) => {
    expect("wholeNodes" in nativeJob(scriptWith("", { SBATCH_EXCLUSIVE: value }), 0)).toBe(isOn);
  });

  it("lets a variable go before a directive, and names the source of a fault", () => {
    const { options } = scriptWith("-p a", { SBATCH_PARTITION: "b" });
    expect(errorOfFaults([{ path: "pool", found: "b", allowed: "c" }], options).message).toMatch(
      /^SBATCH_PARTITION: --partition=b: /,
    );
  });

  it.each(["\r\n", "\r", "\r\r\n"])("reads the line end %j", (end) => {
    const { text } = scriptWith("-N2");
    expect(readBatchScript("jobs/a.sbatch", text.replaceAll("\n", end), {}).text).toBe(text);
  });
});

describe("the submitter's variables", () => {
  const caller = {
    A: "$B",
    B: "",
    PATH: "/p",
    CUDA_VISIBLE_DEVICES: "3",
    NCCL_SOCKET_IFNAME: "wlan0",
    SLURM_NTASKS: "9",
  };

  it.each([
    ["", { A: "$B", B: "", SBATCH_PATH: "/p" }],
    ["--export=NONE", { SLURM_EXPORT_ENV: "NONE" }],
    [
      "--export=NCCL_SOCKET_IFNAME,C=x=y",
      { NCCL_SOCKET_IFNAME: "wlan0", C: "x=y", SLURM_EXPORT_ENV: "NCCL_SOCKET_IFNAME,C=x=y" },
    ],
  ])("with %j", (directive, variables) => {
    const script = scriptWith(directive);
    expect(packSubmitted(script, caller)).toEqual({ ...variables, SBATCH_SCRIPT_0: script.text });
  });

  it("from a job with a model of the hub, are those that its attempt has replaced", () => {
    const ofAttempt = { HF_ENDPOINT: "http://127.1.2.3:299/secret", HF_HUB_CACHE: "/attempt/tmp/.hf-hub" };
    const own = { GPUMESH_HF_ENDPOINT: "https://mirror.example", GPUMESH_HF_HUB_CACHE: "" };
    const script = scriptWith("");

    expect(packSubmitted(script, { ...ofAttempt, ...own })).toEqual({
      HF_ENDPOINT: "https://mirror.example",
      SBATCH_SCRIPT_0: script.text,
    });
  });

  it("keeps values out of the part of the job that others can read", () => {
    expect(JSON.stringify(nativeJob(scriptWith("--export=ALL,KEY=hunter2"), 0))).not.toContain("hunter2");
  });

  it("carries a long script whole, and refuses one that is too long", () => {
    const script = readBatchScript("a", `#!/bin/sh\n#${"\u{1F600}".repeat(100_000)}`, {});
    const secrets = packSubmitted(script, {});
    expect(parseJobFile(JSON.stringify({ ...nativeJob(script, 0), secrets })).kind).toBe("job");
    expect(unpackScript(secrets).text).toBe(script.text);
    expect(() => readBatchScript("a", script.text.repeat(2), {})).toThrow("more than 256000 characters");
  });
});
