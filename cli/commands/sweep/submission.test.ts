import { execFileSync } from "node:child_process";
import { mkdirSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { afterEach, beforeEach, describe, expect, it } from "vitest";
import type { CreateSweepRequest__Output } from "../../../proto/gen/gpumesh/v1/CreateSweepRequest.ts";
import type { Sweep } from "../../../proto/gen/gpumesh/v1/Sweep.ts";
import { fileToKeep, parseSweepFile } from "../../../jobfile/sweep/sweep-file.ts";
import { TestBench } from "../../cli.fixture.ts";

const bench = new TestBench();
let project: string;
let sent: CreateSweepRequest__Output;
let mesh: { codeId: string; sweep: Sweep; isStopped: boolean };

beforeEach(async () => {
  await bench.begin();
  project = join(bench.folder, "project");
  mkdirSync(project);
  mesh = { codeId: "copy", sweep: { id: 9, ended: false }, isStopped: false };
  await bench.serve({
    ListPools: (_, reply) => reply(null, { pools: [{ name: "default" }] }),
    PutTree: (call) => void call.write({ stored: { id: mesh.codeId } }),
    CreateSweep: ({ request }, reply) => {
      sent = request;
      reply(null, { jobId: 9 });
    },
    GetSweep: (_, reply) => reply(null, mesh.sweep),
    StopSweep: (_, reply) => {
      mesh.isStopped = true;
      reply(null, mesh.sweep);
    },
  });
});
afterEach(() => bench.end());

/** Runs the command of each trial of the sweep that was sent. */
function outputs(): readonly string[] {
  const kept = fileToKeep(sent.sweepFile);
  const sweep = kept.kind === "faults" ? kept : parseSweepFile(kept.file);
  if (sweep.kind === "faults") throw new Error(JSON.stringify(sweep));
  return Array.from({ length: sweep.trials }, (_, index) => {
    const trial = sweep.trial(index);
    if (trial.kind === "faults" || !("commandLine" in trial.spec.toolkit))
      throw new Error(JSON.stringify(trial));
    const env = Object.fromEntries(trial.spec.environment.map(({ name, value }) => [name, value]));
    return execFileSync("/bin/sh", ["-c", trial.spec.toolkit.commandLine], { env, encoding: "utf8" });
  });
}

describe("gpumesh run --param", () => {
  const run = (options: string, ...words: readonly string[]) =>
    bench.run(["run", "-d", "--workdir", project, ...options.split(" "), ...words]);

  it("makes a grid with the values as typed, and replaces only declared names", async () => {
    const rules = "--metric loss --minimize --early-stopping 5";
    await run(
      `--param opt.lr=1e-4,010 --param bs=[1,2],a\\,b ${rules} -- printf %s| {opt.lr} b={bs} {x}\${bs}`,
    );
    expect(outputs()).toEqual(
      ["1e-4|b=[1,2]", "1e-4|b=a,b", "010|b=[1,2]", "010|b=a,b"].map((start) => `${start}|{x}\${bs}|`),
    );
    expect(JSON.parse(sent.sweepFile)).toMatchObject({
      metric: { name: "loss", goal: "minimize" },
      earlyStopping: { firstRung: 5, divisor: 3 },
    });
  });

  it.each(["{x}", "'{x}'", '"{x}"', `""''{x}`])(
    "keeps a value whole in a shell line with %s",
    async (word) => {
      const value = `it's  "$HOME" * $(echo) \\ 😀`;
      await run("--param", `x=${value}`, `printf '<%s>' ${word}`);
      expect(outputs()).toEqual([`<${value}>`]);
    },
  );

  it.each([
    ["--param x=1 --metric loss", "needs --minimize or --maximize"],
    ["--param x=1 --minimize", "needs a metric"],
    ["--param x=1 --early-stopping 5", "needs a metric"],
    ["--metric loss --maximize", "--metric is for a sweep"],
    ["--param x=1,,2", "has an empty value"],
    ["--param x=1 --param X=2", "given twice"],
    ["--param x=1 --array 0-3", "cannot be used with"],
    ["--param x=1 --no-upload --checkpoint out", "all trials would share the checkpoint directory out"],
  ])("refuses %s", async (options, message) => {
    expect(await run(options, "ls")).toMatchObject({ exitCode: 2, stderr: expect.stringContaining(message) });
  });

  it("gives each trial its own copy and checkpoint, although the nodes share the folder", async () => {
    expect((await run("--param x=1 --checkpoint out ls")).stderr).toContain("the command has no {x}");
    expect([sent.code?.id, JSON.parse(sent.sweepFile).job.checkpoint]).toEqual(["copy", "out"]);
  });

  it("stops the sweep at Ctrl-C", async () => {
    const running = bench.start(["run", "--no-upload", "--param", "x=1", "ls"]);
    await expect.poll(running.stderr).toContain("sweep 9 is submitted");
    running.interrupt();
    expect([await running.exitCode, mesh.isStopped]).toEqual([130, true]);
  });
});

describe("a sweep file", () => {
  const text = `name: s\nparameters: {N: {values: [1, 2]}}\njob: {gpus: "parameters['N']", command: echo $A$PARAM_N}`;
  async function submit(command: string): Promise<string> {
    const file = join(bench.folder, "sweep.yaml");
    writeFileSync(file, text);
    expect(await bench.run([...command.split(" "), file, "--workdir", project])).toMatchObject({
      stdout: "9\n",
    });
    return sent.requestId;
  }

  it("is sent as written, and makes a new sweep when its code has changed", async () => {
    const first = await submit("sweep create");
    expect(sent).toMatchObject({ sweepFile: text, code: { id: "copy" } });
    expect(await submit("sweep create")).toBe(first);
    mesh.codeId = "edited";
    expect(await submit("sweep create")).not.toBe(first);
  });

  it("makes a new sweep when an option gives a secret another value", async () => {
    const file = "{name: s, parameters: {N: {values: [1]}}, job: {secrets: [TOKEN], command: ls}}";
    const create = async (value: string) => {
      await bench.run(["sweep", "create", "-", "--workdir", project, "--env", `TOKEN=${value}`], file);
      return sent.requestId;
    };
    const first = await create("old");
    expect([await create("old"), await create("new")].map((id) => id === first)).toEqual([true, false]);
  });

  it("is taken by job submit, with options for the sweep and its trials", async () => {
    const command = "job submit --name other --env A=a";
    expect(await submit(command)).not.toBe(await submit(command));
    expect([JSON.parse(sent.sweepFile).name, ...outputs()]).toEqual(["other", "a1\n", "a2\n"]);
  });
});
