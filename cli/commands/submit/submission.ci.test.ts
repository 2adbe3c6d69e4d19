import { execFileSync } from "node:child_process";
import { existsSync, mkdirSync, readdirSync, truncateSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { status } from "@grpc/grpc-js";
import { afterEach, beforeEach, describe, expect, it, onTestFinished, vi } from "vitest";
import type { Pool } from "../../../proto/gen/gpumesh/v1/Pool.ts";
import type { SubmitJobRequest__Output } from "../../../proto/gen/gpumesh/v1/SubmitJobRequest.ts";
import { TestBench } from "../../cli.fixture.ts";
import { selectAmong } from "../../client/selection.fixture.ts";
import { job } from "../../client/test-mesh.fixture.ts";

const ON_COPY = { workingDirectory: null, toolkit: { kind: "customToolkit", commandLine: "ls" } };
const SWEEP = 5;
const bench = new TestBench();
let project: string;
let sent: SubmitJobRequest__Output;
let mesh: { sees: (path: string, node: string) => boolean; state: string; pool: Pool; spec: object };

beforeEach(async () => {
  await bench.begin();
  bench.environment = {};
  project = join(bench.folder, "project");
  mkdirSync(project);
  mesh = { sees: existsSync, state: "ready", pool: { name: "default" }, spec: {} };
  await bench.serve({
    ListPools: (_, reply) => reply(null, { pools: [mesh.pool] }),
    ListNodes: (_, reply) =>
      reply(null, {
        nodes: Array.from({ length: 70 }, (__, nth) => ({
          name: `n${nth}`,
          pool: "default",
          state: mesh.state,
        })),
      }),
    FindFolder: ({ request: { path, nodes } }, reply) =>
      reply(null, {
        lacking: nodes.filter((node) => !mesh.sees(path, node)),
        account: { name: "trainer", uid: 4_321 },
      }),
    GetJob: ({ request }, reply) =>
      request.jobId === SWEEP
        ? reply({ code: status.NOT_FOUND })
        : reply(null, { ...job({ specJson: JSON.stringify(mesh.spec) }), checkpoint: { directory: "out" } }),
    SelectJobs: selectAmong([job({ id: 7, name: "prepare" })]),
    ListJobs: (_, reply) => reply(null, { jobs: [job({ id: 7, name: "prepare" })] }),
    SubmitJob: ({ request }, reply) => {
      sent = request;
      reply(null, { jobId: 12, faults: [] });
    },
    WatchJob: (call) => void call.write(job({ id: 12 })),
  });
});
afterEach(() => bench.end());

/** Runs in place, and returns the notes. */
async function run(words: string): Promise<string> {
  const { exitCode, stderr } = await bench.run([
    "run",
    "-d",
    "--no-upload",
    "--workdir",
    project,
    ...words.split(" "),
  ]);
  expect(exitCode, stderr).toBe(0);
  return stderr;
}

const sentFile = (): unknown => JSON.parse(sent.jobFile);

it("warns of an ignored input that only a sidecar names", async () => {
  execFileSync("git", ["init", "-q", project]);
  writeFileSync(join(project, ".gitignore"), "prompts.jsonl");
  for (const name of ["prompts.jsonl", "reward.py"]) writeFileSync(join(project, name), "x");
  const file =
    "components: {train: {command: train}, reward: {command: python reward.py --data prompts.jsonl}}";
  const { stderr } = await bench.run(["job", "submit", "--workdir", project, "-"], file);
  expect(stderr).toContain("the command names prompts.jsonl, which is excluded");
});

describe("a shared folder", () => {
  it("is proven by a probe that leaves nothing behind", async () => {
    expect(await run("--checkpoint out ls")).toContain("the job's nodes share out");
    expect(sentFile()).toMatchObject({
      workingDirectory: project,
      checkpoint: { path: "out", shared: true },
    });
    expect(readdirSync(project)).toEqual([]);
  });

  it("is proven for a job file too", async () => {
    await bench.run(["job", "submit", "-"], `{command: ls, checkpoint: out, workingDirectory: ${project}}`);
    expect(sentFile()).toMatchObject({ checkpoint: { path: "out", shared: true } });
  });

  it.each<[string, Partial<typeof mesh>]>([
    [
      "one node has only a folder of the same name",
      { sees: (path, node) => node !== "n69" || path === project },
    ],
    ["nodes are lost", { state: "lost" }],
    ["the pool makes machines", { pool: { name: "default", plan: { provider: "azure" } } }],
  ])("is not proven if %s", async (_, change) => {
    Object.assign(mesh, change);
    await run("--checkpoint out ls");
    expect(sentFile()).toMatchObject({ checkpoint: "out" });
  });
});

describe("the active environment", () => {
  beforeEach(() => {
    mkdirSync(join(project, "bin"));
    writeFileSync(join(project, "bin/python"), "");
    bench.environment = { CONDA_PREFIX: project, VIRTUAL_ENV: "/venv", PATH: `${project}/bin:/venv/bin` };
  });

  it("is the first in PATH, for run and for job files", async () => {
    const pythonEnvironment = { kind: "conda", prefix: project };
    mesh.spec = { pythonEnvironment };
    await bench.run(["job", "submit", "-"], "command: python");
    expect(sent).toMatchObject({ pythonEnvironment });
    expect(await run("python")).toContain(`the job uses your conda environment ${project}`);
  });

  it.each(["--image i", "--setup make"])("is left out with %s", async (option) => {
    expect(await run(`${option} python`)).not.toContain("environment");
    expect(sent.pythonEnvironment).toBeUndefined();
  });

  it.each([
    ["{command: python}", true],
    ["{command: python, setup: make}", false],
  ])("is sent if a component has neither an image nor a setup: %s", async (reward, isSent) => {
    const file = `components: {train: {command: python, image: i}, reward: ${reward}}`;
    await bench.run(["job", "submit", "-"], file);
    expect(sent.pythonEnvironment !== undefined).toBe(isSent);
  });

  it("is not uploaded beside an image, or if there is none", async () => {
    expect((await bench.run("run --upload-env --image i python".split(" "))).stderr).toContain(
      "has its own environment",
    );
    bench.environment = {};
    expect((await bench.run("run --upload-env python".split(" "))).stderr).toContain(
      "activate one, or use --setup",
    );
  });

  it("is needed on all nodes, unless the user says otherwise", async () => {
    mesh.sees = (_, node) => node !== "n0";
    const refusal = /n0 does not have .*\n.*--upload-env.*--setup.*--no-upload-env/;
    const refused = { exitCode: 2, stderr: expect.stringMatching(refusal) as unknown };
    expect(await bench.run(["run", "-d", "make"])).toMatchObject(refused);
    expect(await run("hostname")).not.toContain("environment");
    expect(await bench.run(["job", "submit", "-"], "command: make")).toMatchObject(refused);
    expect(await run("--no-upload-env python")).not.toContain("warning");
    expect(sent.pythonEnvironment).toBeUndefined();
    const script = "#!/bin/sh\n#SBATCH --no-upload-env --no-upload\nmake\n";
    const { stderr } = await bench.run(["job", "submit", "-"], script.replace("--no-upload-env ", ""));
    expect(stderr).toContain("activate it in the script");
    expect(stderr).not.toContain("--setup");
    expect(await bench.run(["job", "submit", "-"], script)).toMatchObject({ exitCode: 0 });
  });

  it("is missed only by its own programs if it is conda's base", async () => {
    mkdirSync(join(project, "condabin"));
    mesh.sees = (_, node) => node !== "n0";
    expect(await run("A=1 python")).toMatch(/warning: .* n0 does not have .*\n.*--upload-env.*--setup/);
    expect(sent.pythonEnvironment).toBeUndefined();
    expect(await run("echo python")).not.toContain("warning");
  });

  it("is not assumed on machines that do not exist yet", async () => {
    mesh.pool = { name: "default", plan: { provider: "azure" } };
    expect((await bench.run(["run", "python"])).stderr).toContain("pool default has no machine yet");
  });
});

it("sends the commit, and whether tracked files have changed, unless it trusts the nodes' folder", async () => {
  const runProven = () => bench.run(["run", "-d", "--workdir", project, "ls"]);
  const git = (words: string): string =>
    execFileSync("git", `-c user.name=test -c user.email=test@example.org ${words}`.split(" "), {
      cwd: project,
      encoding: "utf8",
    }).trim();
  git("init -q");
  await runProven();
  expect(sent.git).toBeUndefined();
  git("commit -q --no-gpg-sign --allow-empty -m first");
  writeFileSync(join(project, "new"), "");
  await runProven();
  expect(sent.git).toEqual({ commit: git("rev-parse HEAD"), dirty: false });
  git("add new");
  await runProven();
  expect(sent.git?.dirty).toBe(true);
  await run("ls");
  expect(sent.git).toBeUndefined();
});

it("turns the options of run into properties", async () => {
  bench.environment = { LR: "a=b" };
  await run("--env LR --retries 2 --memory 4GB --array 0-3 --data a --data b:/b:c ls");
  expect(sentFile()).toMatchObject({
    secrets: [{ name: "LR" }],
    maxRetries: 2,
    resources: { memory: "4GB" },
    array: "0-3",
    data: [{ name: "a" }, { name: "b", path: "/b:c" }],
  });
  expect((await bench.run(["run", "--env", "UNSET", "ls"])).stderr).toContain("no such variable");
});

it("says that the command of a job file leaves nodes idle", async () => {
  const { stderr } = await bench.run(["job", "submit", "-"], "{command: ls, nodes: 2}");
  expect(stderr).toContain("runs only on the first node");
});

it("asks for a fresh setup, for a job file too", async () => {
  await run("--setup make --setup-refresh ls");
  expect(sent.jobFile).toContain("SETUP_REFRESH");
  await bench.run(["job", "submit", "--setup-refresh", "-"], "{command: pwd, setup: make}");
  expect(sentFile()).toMatchObject({
    command: "pwd",
    environmentVariables: [{ name: "SETUP_REFRESH" }],
  });
});

describe("the working directory", () => {
  const touch = (path: string): void => writeFileSync(join(project, path), "");
  const submit = async (words: string, stdin = ""): Promise<string> => {
    const { exitCode, stderr } = await bench.run(words.split(" "), stdin);
    expect(exitCode, stderr).toBe(0);
    return stderr;
  };
  beforeEach(() => {
    vi.spyOn(process, "cwd").mockReturnValue(project);
    mesh.sees = () => false;
    touch("t.py");
  });
  afterEach(() => {
    vi.restoreAllMocks();
    vi.unstubAllEnvs();
  });

  it.each<[string, string, Partial<typeof mesh>]>([
    ["has no node", "empty", {}],
    ["makes machines", "default", { pool: { name: "default", plan: { provider: "azure" } } }],
    ["has lost nodes", "default", { state: "lost" }],
    ["has one node among many without it", "default", { sees: (_, node) => node !== "n1" }],
  ])("is uploaded if the pool %s", async (_, pool, change) => {
    Object.assign(mesh, { sees: existsSync }, change);
    await submit(`run -d --pool ${pool} python3 t.py`);
    expect(sent.code?.id).toBe("copy");
  });

  it.each([
    ["run -d python3 t.py", ""],
    ["job submit -", "command: python3 t.py"],
    ["job submit -", "#!/bin/sh\npython3 t.py"],
  ])("is used in place by %s %j only if the nodes prove that it is theirs too", async (words, stdin) => {
    mesh.sees = (path, node) => node !== "n69" || path === project;
    await submit(words, stdin);
    expect(sent.code?.id).toBe("copy");
    mesh.sees = existsSync;
    await submit(words, stdin);
    expect(sentFile()).toMatchObject({ workingDirectory: project });
  });

  it("is named with --no-upload if the nodes have another folder of its name", async () => {
    mesh.sees = (path, node) => node !== "n1" || path === project;
    expect(await submit("run -d python3 t.py")).toMatch(/because n1 does not share .*give --no-upload/);
  });

  it("has the inputs from a job that ran in it, and from no other", async () => {
    mesh.sees = existsSync;
    mesh.spec = { workingDirectory: project };
    await submit("run -d --inputs-from 3 python3 t.py");
    expect(sentFile()).toMatchObject({ workingDirectory: project, inputsFrom: ["3"] });
    expect(sentFile()).not.toHaveProperty("after");
    mesh.spec = ON_COPY;
    await submit("run -d --inputs-from 3 python3 t.py");
    expect(sent.code?.id).toBe("copy");
  });

  it.each([
    ["run -d --after prepare cat model", ""],
    ["job submit -", "{command: python3 t.py, after: [3]}"],
    ["job submit -", "#!/bin/sh\n#SBATCH -d afterok:3\npython3 t.py"],
    ["job submit -", "#!/bin/sh\n#SBATCH -d singleton\npython3 t.py"],
    ["job submit -", "{name: prepare, command: python3 t.py, singleton: true}"],
    [`run -d --after ${SWEEP} python3 t.py`, ""],
  ])("is uploaded for %s %j if the awaited job has a copy of it", async (words, stdin) => {
    mesh.sees = existsSync;
    mesh.spec = { ...ON_COPY, code: {}, copiedFrom: project };
    await submit(words, stdin);
    expect(sent.code?.id).toBe("copy");
    await submit(words.replace(/-d|submit/, "$& --order-only"), stdin);
    expect(sent.code).toBeFalsy();
    mesh.spec = { ...ON_COPY, code: {}, copiedFrom: "/other" };
    await submit(words, stdin);
    expect(sent.code).toBeFalsy();
  });

  it.each([
    ["run -d make", "Makefile", ""],
    ["run -d train", "../pyproject.toml", ""],
    ["run -d python3 -m unittest", "t.py", ""],
    ["run -d --setup install train", "t.py", ""],
    ["job submit -", "Makefile", "command: make"],
    ["job submit -", "r.txt", "{setup: pip install -r r.txt, customToolkitSettings: {commandLine: train}}"],
  ])("is uploaded for %s beside %s", async (words, file, stdin) => {
    touch(file);
    await submit(words, stdin);
    expect(sent.code?.id).toBe("copy");
  });

  it("is uploaded for a shell in a project", async () => {
    touch("Makefile");
    const shell = bench.start(["shell"]);
    await expect.poll(shell.stderr).toContain("is submitted");
    shell.interrupt();
    await shell.exitCode;
    expect(sent).toMatchObject({ code: { id: "copy" }, jobFile: expect.stringContaining("shell") as string });
  });

  it("stays here if it is no project, or the home folder, and is entered only if the nodes share it", async () => {
    mesh.sees = (path) => path === project;
    expect(await submit("run -d hostname")).toContain("the job starts in an empty folder");
    expect(sent.jobFile).not.toContain(project);
    expect(sent.submittedFrom).toBe(project);
    touch("Makefile");
    vi.stubEnv("HOME", project);
    expect(await submit("run -d hostname")).toContain("the job starts in an empty folder");
    mesh.sees = existsSync;
    expect(await submit("run -d hostname")).toContain("the job runs in place");
  });

  it.each([
    ["run -d --checkpoint out train", ""],
    ["run -d --set checkpoint=out train", ""],
    ["run -d --inputs-from 3 train", ""],
    ["run -d --resume-from 3 train", ""],
    ["job submit -", "{command: train, checkpoint: out}"],
    ["job submit -", "{command: train, inputsFrom: ['3']}"],
  ])("stays here for %s %s if it is the home folder, unless the user asks", async (words, stdin) => {
    vi.stubEnv("HOME", project);
    mesh.spec = ON_COPY;
    await submit(words, stdin);
    expect(sent.code).toBeFalsy();
    expect(sent.jobFile).not.toContain(project);
    await submit(words.replace(/-d|submit/, "$& --upload"), stdin);
    expect(sent.code?.id).toBe("copy");
  });

  it("is uploaded without the hidden files of a home folder, except those that the command names", async () => {
    vi.stubEnv("HOME", project);
    for (const name of [".netrc", ".env"]) touch(name);
    expect(await submit("run -d python3 t.py")).toContain("(1 file,");
    expect(await submit("run -d python3 t.py .env")).toContain("(2 files,");
  });

  it.each([
    ["run -d --nodes 2 --shared python3 t.py", ""],
    ["job submit -", "{command: python3 t.py, nodes: 2, shared: true}"],
  ])("is uploaded for %s %s, unless the nodes prove that they share it", async (words, stdin) => {
    mesh.sees = (path) => path === project;
    await submit(words, stdin);
    expect(sent).toMatchObject({ code: { id: "copy" }, jobFile: expect.stringMatching(/shared"?: ?true/) });
    mesh.sees = existsSync;
    await submit(words, stdin);
    expect(sentFile()).toMatchObject({ workingDirectory: project });
    expect(sentFile()).not.toHaveProperty("shared");
  });

  it("stops only a job that names its files if it is too large", async () => {
    touch("Makefile");
    truncateSync(join(project, "t.py"), 2 ** 31);
    const notes = await submit("run -d make");
    expect(notes).not.toContain("gets a copy");
    expect(notes).toMatch(/warning: the job gets no copy.*t\.py.*the job starts in an empty folder/s);
    expect(await bench.run(["run", "-d", "python3", "t.py"])).toMatchObject({ exitCode: 1 });
  });

  it.each([
    ["run -d python3 -m pkg", ""],
    ["run -d pytest", ""],
    ["run -d --setup make train", ""],
    ["job submit -", "{command: pytest}"],
  ])("stops %s %s if it is too large, since an installed version might run", async (words, stdin) => {
    truncateSync(join(project, "t.py"), 2 ** 31);
    expect(await bench.run(words.split(" "), stdin)).toMatchObject({
      exitCode: 1,
      stderr: expect.stringMatching(/more than 1 GiB.*installed version.*--no-upload/s),
    });
    await submit(words.replace(/-d|submit/, "$& --no-upload"), stdin);
    expect(sent.code).toBeFalsy();
  });

  it("does not hold a script above it, which is named", async () => {
    touch("../up.py");
    expect(await submit("run -d python3 ../up.py")).toContain(
      `names ../up.py, which is outside the uploaded folder; to include it, submit from ${bench.folder} and write up.py`,
    );
  });
});

it("names the account of a job in place, unless it is the caller's or was chosen", async () => {
  const getuid = vi.spyOn(process, "getuid").mockReturnValue(1_234);
  onTestFinished(() => getuid.mockRestore());
  const warning = `the job writes into ${project} as trainer`;
  expect(await run("ls")).toContain(warning);
  const file = `{command: ls, workingDirectory: ${project}}`;
  expect((await bench.run(["job", "submit", "-"], file)).stderr).toContain(warning);
  expect(await run("--set runAs=ada ls")).not.toContain(warning);
  getuid.mockReturnValue(4_321);
  expect(await run("ls")).not.toContain(warning);
});
