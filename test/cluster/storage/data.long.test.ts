import { execFile, execFileSync } from "node:child_process";
import { randomBytes } from "node:crypto";
import { mkdirSync, readdirSync, symlinkSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { promisify } from "node:util";
import { afterAll, beforeAll, expect, it } from "vitest";
import { TestMesh } from "../../harness/test-mesh.ts";
import { cliProgram } from "../../../package/programs.fixture.ts";
import { testEvaluationLoop } from "./job-folders-suite.ts";

const isRoot = process.getuid?.() === 0;
const oneSlot = { slotsPerNode: 1, wholeNodes: false } as const;

let mesh: TestMesh;
let folder: string;
let project: string;
beforeAll(async () => {
  mesh = await TestMesh.start({ daemons: 3, slots: 2 });
  folder = join(mesh.dir, "digits");
  mkdirSync(join(folder, "train"), { recursive: true });
  writeFileSync(join(folder, "train/one"), "1\n", { mode: 0o600 });
  project = join(mesh.dir, "project");
  mkdirSync(join(project, "sets/words"), { recursive: true });
  process.env["GPUMESH_CONTEXT"] = mesh.contextDir;
});
afterAll(() => mesh?.stop());

const gpumesh = (...words: readonly string[]) =>
  promisify(execFile)(process.execPath, [cliProgram, ...words], { cwd: project });

it("a data set that was put once is on every node of each job that names it, and cannot be changed", async () => {
  const { stderr } = await gpumesh("data", "put", "digits", folder);
  expect(stderr).toContain("digits has 1 file, 2 bytes: sent");
  expect(await mesh.client.dataSets()).toMatchObject([{ files: 1, bytes: 2 }]);
  const commandLine = "cat $GPUMESH_DATA_digits/train/one; touch $GPUMESH_DATA_digits/new || echo read-only";
  const job = {
    ...oneSlot,
    nodeCount: 3,
    data: [{ name: "digits" }],
    launch: { everyNode: { commandLine } },
  };
  const first = await mesh.submit(job);
  await mesh.succeeded(first);
  const lines = (await mesh.log(first)).split("\n").filter(Boolean);
  expect(lines.toSorted()).toEqual(["1", "1", "1", "read-only", "read-only", "read-only"]);
  const places = mesh.daemons.map(({ folder: data }) => readdirSync(join(data, "data-sets")));
  expect(new Set(places.flat()).size).toBe(1);
});

it.skipIf(!isRoot)(
  `it can stand at a path that only the job sees${isRoot ? "" : ": skipped without root"}`,
  async () => {
    const path = join(mesh.dir, "only/here");
    const settings = { customToolkitSettings: { commandLine: `cat ${path}/train/one` } };
    const id = await mesh.submit({ ...oneSlot, ...settings, data: [{ name: "digits", path }] });
    await mesh.succeeded(id);
    expect(await mesh.log(id)).toBe("1\n");
    expect(readdirSync(path)).toEqual([]);

    writeFileSync(join(path, "other"), "");
    const late = await mesh.submit({ ...oneSlot, ...settings, data: [{ name: "digits", path }] });
    await mesh.until(
      async () => (await mesh.client.job(late)).reason.includes(`this node has other files in ${path}`),
      "the reason",
    );
    await mesh.client.cancel(late);
  },
);

it("a job reads the version that it got at submit, and keeps the data set from being removed", async () => {
  const names = mesh.daemons.map(({ name }) => name);
  await mesh.client.drain(names);
  const settings = { customToolkitSettings: { commandLine: "cat $GPUMESH_DATA_digits/train/one" } };
  const id = await mesh.submit({ ...oneSlot, ...settings, data: [{ name: "digits" }] });
  writeFileSync(join(folder, "train/one"), "2\n");
  await gpumesh("data", "put", "digits", folder);
  await expect(gpumesh("data", "remove", "digits")).rejects.toThrow(
    `cannot remove the data set digits: job ${id} reads it and has not ended`,
  );
  await mesh.client.resume(names);
  await mesh.succeeded(id);
  expect(await mesh.log(id)).toBe("1\n");

  const next = await mesh.submit({ ...oneSlot, ...settings, data: [{ name: "digits" }] });
  await mesh.succeeded(next);
  expect(await mesh.log(next)).toBe("2\n");
  await gpumesh("data", "remove", "digits");
  const refused = await mesh.client.submit(
    JSON.stringify({ ...oneSlot, ...settings, data: [{ name: "digits" }] }),
  );
  expect(refused).toMatchObject({ faults: [{ path: "data[0].name", found: "no data set digits" }] });
});

it("a folder of the project is the job's own, at its relative path, and in no result or checkpoint", async () => {
  writeFileSync(join(project, "sets/words/word"), "old\n");
  execFileSync("git", ["init", "-q"], { cwd: project });
  writeFileSync(join(project, ".gitignore"), "sets/\n");
  writeFileSync(
    join(project, "read.sh"),
    "cat $(find . -type f -name word) $(find . -type f -path '*/train/one') >>seen; cat seen",
  );
  writeFileSync(join(folder, "train/one"), "3\n");
  await gpumesh("data", "put", "stored", folder);
  const run = (...options: readonly string[]) =>
    gpumesh("run", "-d", "--data", "sets/words/", "--data", "stored:./in", ...options, "sh read.sh");
  const output = async (id: string) => mesh.log((await mesh.succeeded(Number(id))).id);

  const first = await run("--checkpoint", ".");
  expect(first.stderr).toContain(`a copy of ${project} (2 files,`);
  writeFileSync(join(project, "sets/words/word"), "new\n");
  const id = first.stdout.trim();
  expect(await output(id)).toBe("old\n3\n");
  await gpumesh("job", "files", "get", id, "--to", "../results");
  const results = readdirSync(join(mesh.dir, "results"), { recursive: true }).join(" ");
  expect(results).toContain("seen");
  expect(results).not.toMatch(/\b(?:words|in)\b/);

  expect(await output((await run("--resume-from", id)).stdout)).toBe("old\n3\nnew\n3\n");
  const again = await mesh.client.rerun(Number(id));
  expect(again.kind === "submitted" && (await output(String(again.jobId)))).toBe("old\n3\n");
  const gang = "run --nodes 2 --every-node --upload --data ./sets/words".split(" ");
  const { stdout: found } = await gpumesh(...gang, "find . -type f -name word | xargs cat");
  expect(found.match(/new/g)).toHaveLength(2);
  const sweep = await gpumesh(
    "run",
    "--data",
    "./sets/words",
    "--param",
    "w=n,e",
    "grep {w} sets/words/word",
  );
  expect(sweep.stderr).not.toContain("excluded");
  expect(sweep.stderr).toContain("sets/words as a data set (1 file, 4 bytes): the mesh has it already");
  expect(await mesh.client.dataSets()).toMatchObject([{ name: "stored" }]);
});

it("single files are data sets too, also behind a link and in each trial of a sweep", async () => {
  const top = join(mesh.dir, "single");
  mkdirSync(join(top, "sets"), { recursive: true });
  writeFileSync(join(top, "tokens.bin"), "tokens\n");
  writeFileSync(join(mesh.dir, "elsewhere"), "labels\n");
  symlinkSync(join(mesh.dir, "elsewhere"), join(top, "sets/labels"));
  const run = ["run", "--workdir", top, "--data", "./tokens.bin", "--data", "sets/labels"];

  const { stdout, stderr } = await gpumesh(...run, "cat tokens.bin sets/labels; ls $GPUMESH_DATA_tokens_bin");
  expect(stdout).toBe("tokens\nlabels\ntokens.bin\n");
  expect(stderr).toContain(`a copy of ${top} (0 files,`);
  const sweep = await gpumesh(...run, "--param", "w=t,k", "grep {w} tokens.bin");
  expect(sweep.stderr).toContain("tokens.bin as a data set (1 file, 7 bytes): the mesh has it already");
});

testEvaluationLoop(() => mesh);

it("a key is refused as a data file", async () => {
  mkdirSync(join(project, ".ssh"));
  writeFileSync(join(project, ".ssh/id"), "key");
  await expect(gpumesh("run", "--data", ".ssh/id", "true")).rejects.toThrow("is among the keys of ssh");
});

it("a missing folder is noticed before the code is sent", async () => {
  await expect(gpumesh("run", "--upload", "--data", "./absent", "true")).rejects.toMatchObject({
    stderr: expect.stringMatching(/^.*there is no folder or regular file .*absent\n$/) as unknown,
  });
});

it.for([
  ["run --time 90", "--time"],
  ["run --set outputs.keep=6", "keep"],
  ["run --after 9999", "9999"],
  ["run --param w=a,b --set retires=2", "retires"],
  ["map --lines big/names --time 90", "--time"],
] as const)("%s is refused before anything is uploaded", async ([line, cause]) => {
  const top = join(project, "big");
  mkdirSync(join(top, "images"), { recursive: true });
  writeFileSync(join(top, "names"), "one\n");
  writeFileSync(join(top, "images/one"), line);
  const words = [...line.split(" "), "--workdir", top, "--upload", "--data", "./images", "echo", "{items}"];

  const refusal = await gpumesh(...words).then(
    () => "accepted",
    (error: unknown) => (error as { stderr: string }).stderr,
  );

  expect(refusal).toContain(cause);
  expect(refusal).not.toMatch(/as a data set|runs on a copy/);
});

it("a dry run queues no job, and names no data set", async () => {
  const content = { id: "0".repeat(64), bytes: 0, nodes: ["none"] };
  const jobFile = JSON.stringify({ name: "dry", command: "true" });
  const sweepFile = JSON.stringify({
    name: "dry",
    parameters: { W: { values: [1] } },
    job: { command: "true" },
  });
  const requestId = "a-dry-run";
  const { client } = mesh;

  expect(await client.dryRun({ submitJobs: { jobs: [{ requestId, jobFile, code: content }] } })).toEqual([
    [],
  ]);
  expect(await client.dryRun({ createSweep: { requestId, sweepFile, code: content } })).toEqual([[]]);
  expect(await client.dryRun({ setDataSet: { requestId, name: "dry", content } })).toEqual([]);

  const all = [await client.jobs(), await client.sweeps(), await client.dataSets()];
  expect(JSON.stringify(all)).not.toContain('"dry"');
});

it("job remove says how long the uploaded data stays, and mesh storage counts it", async () => {
  mkdirSync(join(project, "kept"));
  writeFileSync(join(project, "kept/one"), "12345");
  const run = async (): Promise<string> => {
    const { stdout } = await gpumesh("run", "-d", "--data", "./kept", "true");
    return String((await mesh.succeeded(Number(stdout))).id);
  };
  const remove = async (id: string) => (await gpumesh("job", "remove", "--yes", id)).stderr;
  const counted = async () =>
    (await mesh.client.storage()).kinds.find(({ name }) => name.includes("removed"));
  const first = await run();
  const second = await run();

  expect(await remove(first)).toContain("kept (5 bytes) stays on the nodes because another job");
  expect(await counted()).toBeUndefined();
  expect(await remove(second)).toContain("kept (5 bytes) stays on the nodes as a cache for at most");
  expect(await counted()).toMatchObject({ copies: 2, bytes: 10 });
});

it("a sweep that has run before is checked again before its upload", async () => {
  await mesh.client.setSecret("KEY", "value");
  const run = () => gpumesh("run", "-d", "--secret", "KEY", "--data", "./kept", "--param", "a=1", "echo {a}");
  await mesh.client.waitForSweep(Number((await run()).stdout));
  await gpumesh("secret", "remove", "KEY");

  const refusal = await run().then(
    () => "accepted",
    (error: unknown) => (error as { stderr: string }).stderr,
  );

  expect(refusal).toContain("no secret KEY");
  expect(refusal).not.toContain("as a data set");
});

it("the nodes prefetch the data set of the job that is next in the queue", async () => {
  writeFileSync(join(folder, "early"), "fetched\n");
  // Less than 1 MB is not prefetched.
  writeFileSync(join(folder, "samples"), randomBytes(2_000_000));
  await gpumesh("data", "put", "early", folder);
  const wholeMesh = { nodeCount: 3, slotsPerNode: 2 };
  const running = await mesh.submit({ ...wholeMesh, command: "sleep 600" });
  await mesh.inState(running, "running");
  const next = await mesh.submit({
    ...wholeMesh,
    data: [{ name: "early" }],
    command: "cat $GPUMESH_DATA_early/early",
  });
  await expect.poll(async () => (await mesh.client.why(next)).prefetch).toMatch(/data set early on .*: done/);

  await mesh.client.cancel(running);
  await mesh.succeeded(next);
  expect(await mesh.log(next)).toBe("fetched\n");
});
