import { describe, expect, it } from "vitest";
import { readSacct, SACCT_COMMAND } from "./sacct.ts";

const MINUTE = 60_000;
const HEADER = "JobID|JobName|User|Submit|Eligible|Elapsed|Timelimit|AllocTRES";
const at = (minute: number): string => `2026-12-24T18:${String(minute).padStart(2, "0")}:00`;
const ONE_GPU = "billing=1,cpu=1,gres/gpu=1,node=1";

function record(id: string, values: Readonly<Record<string, string>> = {}): string {
  const usual = { JobName: "train", User: "ann", Submit: at(0), Eligible: at(0), Elapsed: "00:10:00" };
  return Object.values({ id, ...usual, Timelimit: "UNLIMITED", AllocTRES: ONE_GPU, ...values }).join("|");
}

const read = (...records: readonly string[]) => readSacct([HEADER, ...records, ""].join("\n"));

describe("the output of sacct", () => {
  it("gives a job for each array task and each component, and none for a step", () => {
    const steps = ["1.batch", "1.extern", "1.0", "2_0.batch"].map((id) =>
      record(id, { User: "", Timelimit: "" }),
    );
    const jobs = ["1", "2_0", "2_1", "3+0", "3+1"].map((id) => record(id));
    expect(read(...jobs, ...steps)).toMatchObject({ withoutRun: 0, jobs: { length: 5 } });
  });

  it.each([
    ["cpu=2,gres/gpu:a100=4,gres/gpu=4,node=2", 4],
    ["cpu=2,gres/gpu:a100=1,gres/gpu:v100=2,node=2", 3],
    ["cpu=2,gres/gpu=2,gres/gpumem=80G,gres/gpuutil=100,mem=1.50G,node=2", 2],
  ])("counts the GPUs of %s once", (AllocTRES, gpus) => {
    expect(read(record("1", { AllocTRES })).jobs).toMatchObject([{ gpus, nodes: 2 }]);
  });

  it.each([
    ["1-02:03:00", 1_563 * MINUTE],
    ["00:05:00", 5 * MINUTE],
    ["UNLIMITED", null],
    ["Partition_Limit", null],
  ])("reads the time limit %s", (Timelimit, limitMs) => {
    expect(read(record("1", { Timelimit })).jobs).toMatchObject([{ limitMs }]);
  });

  it("leaves out jobs that are pending, were cancelled before their start, or had no GPU", () => {
    const notStarted = { Elapsed: "00:00:00", AllocTRES: "" };
    const trace = read(
      record("1"),
      record("2_[1-9%2]", { ...notStarted, Eligible: "Unknown" }),
      record("3", { ...notStarted, Eligible: "None" }),
      record("4", { AllocTRES: "cpu=1,node=1" }),
    );
    expect(trace).toMatchObject({ withoutRun: 3, jobs: { length: 1 } });
  });

  it("lets a job arrive when its dependency is met", () => {
    expect(read(record("1"), record("2", { Eligible: at(10) })).jobs[1]?.submitMs).toBe(10 * MINUTE);
  });

  it("adds up the runs of a requeued job, but not a record that two exports have", () => {
    const again = record("1", { Submit: at(15), Eligible: at(17), Elapsed: "00:20:00" });
    expect(read(record("1"), again, HEADER, again).jobs).toMatchObject([{ submitMs: 0, runMs: 30 * MINUTE }]);
  });

  it("reads the same with bars and quotes in names, a trailing bar, a BOM and CRLF", () => {
    const lines = [HEADER, record("1", { JobName: "a|b||c" }), record("2", { JobName: '"half' })];
    const saved = `\uFEFF${lines.map((line) => `${line}|\r\n`).join("")}`;
    expect(readSacct(saved)).toEqual(read(record("1"), record("2")));
  });

  it.each([
    { SubmitLine: "sbatch --wrap python t.py | tee log" },
    { SubmitLine: "srun bash -c cd run &&\nmake train | tee log\n\ndone" },
    { JobName: "lr|small", SubmitLine: "sbatch a.sh" },
  ])("reads the same with the text %j", (values) => {
    const lines = [`${HEADER}|SubmitLine`, record("1", values), record("2", { SubmitLine: "" })];
    expect(readSacct(lines.join("\n"))).toEqual(read(record("1"), record("2")));
  });

  it.each(["", "cpu=1,mem=1G"])("reads a name with a bar beside AllocTRES %j and ReqTRES", (AllocTRES) => {
    const readNamed = (JobName: string) =>
      readSacct(`${HEADER}|ReqTRES\n${record("1", { JobName, AllocTRES, ReqTRES: ONE_GPU })}`);
    expect(readNamed("a|b")).toEqual(readNamed("a"));
  });

  it.each(["JobName", "Account"])("takes no %s for the label of a total", (name) => {
    expect(readSacct(`${name}|${HEADER}\nsum|${record("1")}`)).toEqual(read(record("1")));
  });

  it.each([
    { JobName: "a|b", Comment: "c|d" },
    { JobName: "a\nb", Comment: "" },
  ])("names the columns to leave out for %j", (values) => {
    expect(() => readSacct(`${HEADER}|Comment\n${record("1", values)}`)).toThrow(
      "leave out JobName, Comment",
    );
  });

  it("adds up the waits from Eligible to Start, for the records that ran", () => {
    const records = [
      record("1", { Eligible: at(1), Start: at(4) }),
      record("1", { Submit: at(14), Eligible: at(16), Start: at(20) }),
      record("1", { Submit: at(30), Eligible: at(32), Elapsed: "00:00:00", Start: at(59) }),
      record("2", { Elapsed: "00:00:00", Start: "Unknown" }),
    ];
    expect(readSacct([`${HEADER}|Start`, ...records].join("\n")).jobs).toMatchObject([
      { recordedDelayMs: 7 * MINUTE },
    ]);
  });

  it("says when all records are steps", () => {
    expect(read(record("1.0")).remark).toContain("marks a step");
  });

  it("reads the raw columns", () => {
    const text = `JobIDRaw|User|Submit|ElapsedRaw|TimelimitRaw|AllocTRES\n1|ann|1798772262|600|5|${ONE_GPU}`;
    expect(readSacct(text).jobs).toEqual(read(record("1", { Timelimit: "00:05:00" })).jobs);
  });

  it("names the command to type for the default columns", () => {
    const text = "JobID|JobName|Partition|Account|AllocCPUS|State|ExitCode\n1|a|main|lab|1|COMPLETED|0:0\n";
    expect(() => readSacct(text)).toThrow(`alloctres are missing\nExport the jobs with: ${SACCT_COMMAND}`);
  });

  it("names the cause of a time without a date, and of a history without GPUs", () => {
    expect(() => read(record("1", { Eligible: "18:00:00" }))).toThrow("SLURM_TIME_FORMAT");
    expect(read(record("1", { AllocTRES: "cpu=1,node=1" })).remark).toContain("AccountingStorageTRES");
  });
});
