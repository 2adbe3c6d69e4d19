// Needs: python
import { spawn, spawnSync } from "node:child_process";
import {
  existsSync,
  mkdirSync,
  readdirSync,
  readFileSync,
  realpathSync,
  rmSync,
  symlinkSync,
  utimesSync,
  writeFileSync,
} from "node:fs";
import { once } from "node:events";
import { dirname, join } from "node:path";
import { afterEach, beforeEach, expect, it, vi } from "vitest";
import { failFast } from "../../../../launch/fail-fast.ts";
import { jobId } from "../../../../model/ids.ts";
import type { JobData } from "../../../../model/job/job.ts";
import { cleanUp, temporaryFolder } from "../../testing/agent.fixture.ts";
import type { JobStorage } from "../job-storage.ts";
import { setupsFolder } from "../part-plan.ts";
import { cleanSetups } from "./clean-setups.ts";
import { REQUEST_LINK_NAME, serveSetup } from "./setup-requests.ts";
import { nameSubmit, setupFailure, setupWords } from "./setup-words.ts";

type Texts = Readonly<Record<string, string>>;

let home: string;
let project: string;
let copiedFrom: string;

beforeEach(() => {
  home = temporaryFolder();
  project = join(home, "project");
  copiedFrom = project;
  mkdirSync(join(project, "package"), { recursive: true });
  writeFileSync(join(project, "needs.txt"), "-r more.txt\n");
  writeFileSync(join(project, "more.txt"), "numbers\n");
  writeFileSync(join(project, "train.py"), "");
  // This `date` tells which job has run a setup. A setup that names the variable would run for each job.
  mkdirSync(join(home, "clock"));
  writeFileSync(join(home, "clock/date"), "#!/bin/sh\necho $GPUMESH_JOB_ID", { mode: 0o755 });
});
afterEach(cleanUp);

const results = (): string => join(home, setupsFolder(null));

/** The words and options of a set-up for this attempt. It begins as job `job`. */
function call(line: string, job = 1, variables: Texts = {}, data: readonly JobData[] = [], request = "") {
  const environment = Object.entries(variables).map(([name, value]) => ({ name, value }));
  const attempt = join(home, "jobs", `${job}.1`);
  mkdirSync(attempt, { recursive: true });
  const link = join(attempt, "setup");
  const [program = "", ...words] = setupWords(
    { setup: line, environment, data, copiedFrom },
    results(),
    `${job}.1`,
    variables["GPUMESH_ARRAY_ID"] ?? String(job),
    ["/bin/sh", "-c", failFast(line, { failFast: true })],
    request,
  );
  const own = { GPUMESH_ATTEMPT_DIR: attempt, GPUMESH_SETUP_DIR: link, GPUMESH_JOB_ID: String(job) };
  const PATH = `${home}/clock:${variables["PATH"] ?? `${link}/bin:/usr/bin:/bin`}`;
  const env = { ...own, CONDA_PREFIX: link, ...variables, PATH };
  return { program, words, link, options: { cwd: project, env, encoding: "utf8" as const } };
}

function setUp(line: string, job = 1) {
  const { program, words, options, link } = call(line, job);
  return { ...spawnSync(program, words, options), link };
}

async function end({ link }: { readonly link: string }): Promise<void> {
  rmSync(link);
  await cleanSetups(home);
}

const INSTALL = 'cat needs.txt; mkdir -p "$GPUMESH_SETUP_DIR/bin"; echo made >"$GPUMESH_SETUP_DIR/made"';

it("runs again only after a change of its command or of a file that it reads", () => {
  expect(setUp(INSTALL, 1).stdout).toContain("-r more.txt\n");
  writeFileSync(join(project, "train.py"), "print('changed')");
  const second = setUp(INSTALL, 2);
  expect(second.stdout).toContain("job 1 has set up the same on this node\n");
  expect(readFileSync(join(second.link, "made"), "utf8")).toBe("made\n");
  writeFileSync(join(project, "more.txt"), "numbers==2\n");
  expect(setUp(INSTALL, 3).stdout).toContain("-r more.txt\n");
  expect(setUp(`${INSTALL}; :`, 4).stdout).toContain("-r more.txt\n");
});

it.each(["epoch=3.ckpt", "a,b:c", "my model (1)", "w[0]", "$HOME"])(
  "runs again after a change of the file %s",
  (name) => {
    const line = `mkdir -p "$GPUMESH_SETUP_DIR"; cp '${name}' "$GPUMESH_SETUP_DIR/w"`;
    for (const job of [1, 2]) {
      writeFileSync(join(project, name), `of job ${job}`);
      expect(readFileSync(join(setUp(line, job).link, "w"), "utf8")).toBe(`of job ${job}`);
    }
  },
);

it.each(["cp needs.txt ~/.rc", "cp needs.txt $HOME/.rc", "cat needs.txt >~/.rc", "cp needs.txt ../.rc"])(
  "writes its file in the home again, after another job has replaced it: %s",
  (line) => {
    for (const job of [1, 2]) {
      writeFileSync(join(home, ".rc"), "of another job");
      const { program, words, options } = call(line, job);
      spawnSync(program, words, { ...options, env: { ...options.env, HOME: home } });
      expect(readFileSync(join(home, ".rc"), "utf8")).toBe("-r more.txt\n");
    }
  },
);

it("runs for each job if a program writes to a home that ends with the attempt", () => {
  mkdirSync(join(home, "bin"));
  writeFileSync(join(home, "bin/pip"), '#!/bin/sh\necho bf16 >"$HOME/.rc"', { mode: 0o755 });
  for (const job of [1, 2]) {
    const { program, words, options } = call("pip install tool", job);
    const attempt = options.env.GPUMESH_ATTEMPT_DIR;
    spawnSync(program, words, {
      ...options,
      env: { ...options.env, HOME: attempt, PATH: `${home}/bin:/usr/bin:/bin` },
    });
    expect(readFileSync(join(attempt, ".rc"), "utf8")).toBe("bf16\n");
  }
});

it("runs from scratch once a job has written to its result, but not for Python's bytecode", () => {
  mkdirSync(join(setUp(INSTALL, 1).link, "__pycache__/module.pyc"), { recursive: true });
  const second = setUp(INSTALL, 2);
  expect(second.stdout).toContain("job 1 has set up the same");
  writeFileSync(join(second.link, "extra"), "");
  const third = setUp(INSTALL, 3);
  expect(third.stdout).toContain("a job has changed its result");
  expect(readdirSync(third.link).toSorted()).toEqual(["bin", "made"]);
});

it("runs again after a change in a folder that it installs", () => {
  const line = `: ./package; ${INSTALL}`;
  setUp(line, 1);
  expect(setUp(line, 2).stdout).toContain("job 1");
  writeFileSync(join(project, "package/module.py"), "");
  expect(setUp(line, 3).stdout).toContain("-r more.txt\n");
});

it("leaves nothing that another job would use when it fails or is broken off", async () => {
  const half = `if [ "$GPUMESH_JOB_ID" != 1 ]; then [ ! -e "$GPUMESH_SETUP_DIR/half" ]; exit; fi
mkdir -p "$GPUMESH_SETUP_DIR"; touch "$GPUMESH_SETUP_DIR/half"; `;
  expect(setUp(`${half} exit 3`, 1).status).toBe(3);
  expect(setUp(`${half} exit 3`, 2).status).toBe(0);

  const { program, words, options, link } = call(`${half} exec sleep 60`);
  const child = spawn(program, words, { ...options, detached: true, stdio: "ignore" });
  const exit = once(child, "exit");
  await vi.waitFor(() => expect(existsSync(join(link, "half"))).toBe(true));
  process.kill(-(child.pid ?? 0), "SIGKILL");
  await exit;
  expect(setUp(`${half} exec sleep 60`, 2).status).toBe(0);
});

it("runs once for two jobs at the same time", async () => {
  const line = "date >>../ran; sleep 0.3";
  const ends = [1, 2].map((job) => {
    const { program, words, options } = call(line, job);
    return once(spawn(program, words, { ...options, stdio: "ignore" }), "exit");
  });
  expect((await Promise.all(ends)).map(([code]) => code as number)).toEqual([0, 0]);
  expect(readFileSync(join(home, "ran"), "utf8")).toMatch(/^\d\n$/);
});

it("keeps what jobs use, and removes the rest after two weeks", async () => {
  setUp(`${INSTALL}; : used`, 1);
  setUp(`${INSTALL}; : new`, 2);
  setUp(`${INSTALL}; : old`, 3);
  const weeksAgo = Date.now() / 1_000 - 15 * 24 * 3_600;
  for (const job of [1, 3])
    utimesSync(join(realpathSync(join(home, `jobs/${job}.1/setup`)), "../done"), weeksAgo, weeksAgo);
  rmSync(join(home, "jobs/3.1/setup"));
  await cleanSetups(home);
  expect(readdirSync(results())).toHaveLength(2);
  expect([1, 2, 3].map((job) => existsSync(join(home, `jobs/${job}.1/setup`)))).toEqual([true, true, false]);
});

it("says what a failed one has said last, and where the rest is", () => {
  const exit = { command: "setup-1", code: 1, endedBy: "itself", reason: "ERROR: no x==9" } as const;
  expect(setupFailure("7", exit)).toBe(
    "the set-up of the job's code ended with exit code 1: ERROR: no x==9; full output: gpumesh job logs 7 --command setup-1",
  );
  expect(setupFailure("7", exit, [{ job: 6 }])).toMatch(/the files of job 6: .* \$GPUMESH_SETUP_DIR/);
});

/** Sets up a job that has its own copy of these files. */
function upload(line: string, job: number, files: Texts = {}, variables: Texts = {}) {
  const { program, words, options, link } = call(line, job, variables);
  const cwd = join(dirname(link), "code");
  writeFileSync(`${cwd}.unpacked`, "");
  mkdirSync(join(cwd, "out"), { recursive: true });
  for (const [name, text] of Object.entries(files)) {
    mkdirSync(dirname(join(cwd, name)), { recursive: true });
    writeFileSync(join(cwd, name), text);
  }
  const env = { ...options.env, GPUMESH_CHECKPOINT_DIR: join(cwd, "out") };
  const ran = spawnSync(program, words, { ...options, cwd, env });
  const read = (name: string): string => readFileSync(join(cwd, name), "utf8");
  return { ...ran, link, read };
}

it("caches the files that it builds from an editable package, until a source changes", () => {
  const line = ": -e .; mkdir lib; date >lib/ext.so";
  const built = ["a", "a", "b", "b"].map((text, job) =>
    upload(line, job, { "ext.c": text }).read("lib/ext.so"),
  );
  expect(built).toEqual(["0\n", "0\n", "2\n", "2\n"]);
});

it("never lays cached files over a job's own or its restored checkpoint", () => {
  const line = ": -e .; echo new >out/last; echo more >>notes";
  upload(line, 1);
  const resumed = upload(line, 2, { "out/last": "epoch 7" });
  expect([resumed.read("out/last"), resumed.read("notes")]).toEqual(["epoch 7", "more\n"]);
  for (const job of [3, 4]) expect(upload(line, job, { notes: "own " }).read("notes")).toBe("own more\n");
});

it.each([
  "sh tools/install",
  "cd conf && cp version ../got",
  "cp conf/$NAME got",
  "cp conf/$(echo version) got",
  "cp -r conf new; cp new/version got",
  'cp "my version" got',
])("gives no stale result for: %s", (line) => {
  for (const job of [1, 2]) {
    const files = { "tools/install": "cp conf/v* got", "conf/version": `${job}`, "my version": `${job}` };
    expect(upload(line, job, files, { NAME: "version" }).read("got")).toBe(`${job}`);
  }
});

it("gives a job its own files if the setup names its number", () => {
  const line = "mkdir -p runs/$GPUMESH_JOB_ID && echo run-$GPUMESH_JOB_ID >name.txt";
  finish(line, 1);
  const { link, read } = finish(line, 2);
  expect([read("name.txt"), readdirSync(join(dirname(link), "code/runs"))]).toEqual(["run-2\n", ["2"]]);
});

const RECORD = 'mkdir -p "$GPUMESH_SETUP_DIR"; date >>"$GPUMESH_SETUP_DIR/runs"';

it("begins anew for a variable of the build, runs on top for any other, and names them", async () => {
  await end(upload(`cat a.txt; ${RECORD}`, 0, { "a.txt": "" }));
  const jobs = [{ LR: "1" }, { LR: "1" }, { CFLAGS: "-O3" }].map((variables, index) =>
    upload(`cat a.txt; ${RECORD}`, index + 1, { "a.txt": "" }, variables),
  );
  expect(jobs.slice(1).map(({ read }) => read("../setup/runs"))).toEqual(["0\n1\n", "3\n"]);
  expect(jobs[2]?.stdout).toBe(
    "gpumesh: the setup's cache key covers: the command, Python, $CFLAGS, a.txt\n",
  );
});

it("runs from scratch after a change of a variable for builds that a secret or the pool sets", () => {
  const outputs = ["one", "one", "two"].map((index, job) => {
    const { program, words, options } = call(INSTALL, job);
    return spawnSync(program, words, { ...options, env: { ...options.env, PIP_INDEX_URL: index } }).stdout;
  });
  expect(outputs.map((output) => output.includes("-r more.txt"))).toEqual([true, false, true]);
});

it("runs from scratch if it cannot run on top of its own result", async () => {
  const files = { install: 'mkdir build && mkdir "$GPUMESH_SETUP_DIR"' };
  await end(upload("sh install", 1, files));
  const second = upload("sh install", 2, files);
  expect(second.stdout).toContain("the inputs of `sh install` cannot be known");
  expect(second.stderr).toContain("failed on top");
  expect(second.status).toBe(0);
});

it.each([
  ["a script", "sh install", () => ({})],
  ["a variable", RECORD, (job: number) => ({ LR: `${job}` })],
  ["an editable package", `: -e .; ${RECORD}`, () => ({})],
])("never runs on top of an environment in use, for %s", (_, line, variables) => {
  const jobs = [1, 2].map((job) => upload(line, job, { install: RECORD, source: `${job}` }, variables(job)));
  expect(jobs.map(({ read }) => read("../setup/runs"))).toEqual(["1\n", "2\n"]);
});

it.each([
  [1, { kind: "refused", outage: "storage" }, "1\n"],
  [3, { kind: "prepared" }, "1\n2\n"],
])("needs the space of an environment in use, 2 MiB; %i are free", async (freeMiB, readiness, runs) => {
  const line = `date >>../ran; ${RECORD}; head -c 2M /dev/urandom >"$GPUMESH_SETUP_DIR/lib"`;
  setUp(line, 1);
  const { program, words, options, link } = call(line, 2, {}, [], REQUEST_LINK_NAME);
  const child = spawn(program, words, { ...options, stdio: "ignore" });
  const ended = once(child, "exit");
  const withSpace: JobStorage["withSpace"] = async ({ bytes }, build) =>
    bytes <= freeMiB * 2 ** 20 ? build() : { kind: "refused", reason: "full" };
  const handle = { id: "2.1", dir: dirname(link) };
  const setup = {
    handle,
    ended,
    storage: { withSpace, freeBytes: () => 0 },
    mountOverlay: () => Promise.resolve(),
  };
  const served = await serveSetup(setup, new AbortController().signal);
  child.kill();
  await ended;
  expect(served).toMatchObject(readiness);
  expect(readFileSync(join(home, "ran"), "utf8")).toBe(runs);
});

const listCode = ({ link }: { readonly link: string }): string[] =>
  readdirSync(join(dirname(link), "code")).toSorted();

/** Like `upload`, and the job ends. */
function finish(...job: Parameters<typeof upload>) {
  const ran = upload(...job);
  expect(ran.status, ran.stderr).toBe(0);
  const runs = existsSync(join(ran.link, "runs")) ? ran.read("../setup/runs") : "";
  rmSync(ran.link);
  rmSync(join(results(), readdirSync(results())[0] ?? "", `used-by.${job[1]}.1`), { force: true });
  return { ...ran, runs };
}

it("gives a job no file that only an earlier run has written, and runs a plain program once", () => {
  const files = { prepare: "echo ran; touch $SPLIT" };
  // Without Python, the environment is an empty folder.
  mkdirSync(join(home, "bin"));
  writeFileSync(join(home, "bin/python3"), "#!/bin/sh\nexit 1", { mode: 0o755 });
  const variables = { CONDA_PREFIX: "", PATH: `${home}/bin:/usr/bin:/bin` };
  finish("sh prepare", 1, files, { ...variables, SPLIT: "train" });
  const second = finish("sh prepare", 2, files, { ...variables, SPLIT: "test" });
  expect(listCode(second)).toEqual(["out", "prepare", "test"]);
  expect(second.stdout.match(/^ran$/gm)).toHaveLength(1);
});

it("gives a job no module whose source is gone", () => {
  const build = `${RECORD}; for source in *.c; do touch "\${source%.c}.so"; done`;
  finish("sh build", 1, { build, "loss.c": "", "fused.c": "" });
  const second = finish("sh build", 2, { build, "loss.c": "" });
  expect(listCode(second)).toEqual(["build", "loss.c", "loss.so", "out"]);
});

const UNLESS_INSTALLED = '[ ! -e "$GPUMESH_SETUP_DIR/runs" ] || exit 0';

it.each(["cp op.c op.so", "cat op.c >>op.so"])("builds anew what a run on top would skip: %s", (step) => {
  const files = {
    build: `${UNLESS_INSTALLED}; ${RECORD}; ${step}`,
    ...(step.includes(">>") && { "op.so": "" }),
  };
  for (const version of [1, 2])
    expect(finish("sh build", version, { ...files, "op.c": `${version}` }).read("op.so")).toBe(`${version}`);
});

it("builds anew after a job that had the built files from an earlier job", () => {
  const build = `${UNLESS_INSTALLED}; ${RECORD}; echo built >op.so`;
  finish("sh build", 1, { build });
  expect(finish("sh build", 2, { build, "op.so": "inherited" }).read("op.so")).toBe("inherited");
  expect(finish("sh build", 3, { build }).read("op.so")).toBe("built\n");
});

it("stays on top if the run writes all its files again, except for Python's metadata", () => {
  const build = `${RECORD}; touch op.so; [ $GPUMESH_JOB_ID != 1 ] || mkdir __pycache__ op.egg-info`;
  expect([1, 2].map((job) => finish("sh build", job, { build }).runs)).toEqual(["1\n", "1\n2\n"]);
});

it("keeps the environments of two projects with a Makefile apart", () => {
  const runs = ["cats", "dogs"].map((Makefile, job) => finish(`: make; ${RECORD}`, job, { Makefile }).runs);
  expect(runs).toEqual(["0\n", "1\n"]);
});

it.each([
  ["a script's environment", "sh install", "2\n"],
  ["built files", `${RECORD}; touch built`, "1\n2\n"],
  ["packages", RECORD, "1\n"],
])("shares only packages with another project: %s", (_, line, runs) => {
  finish(line, 1, { install: RECORD });
  copiedFrom = "/another";
  expect(finish(line, 2, { install: RECORD }).runs).toBe(runs);
});

const COMMIT = "0123456789abcdef".repeat(3).slice(0, 40);
const BRANCH = { "pyproject.toml": 'docs = ["lib @ git+https://host.invalid/lib@main"]' };
const withSource = (source: string): Texts => ({ "pyproject.toml": `lib = { ${source} }` });

it.each<[string, Texts, boolean]>([
  ["git clone git@host.invalid:lib", {}, true],
  ["A=1 curl -fO https://host.invalid/weights", {}, true],
  [`curl -O https://me:${COMMIT}@host.invalid/weights?key=${COMMIT}`, {}, true],
  ["pip install 'lib @ git+https://host.invalid/lib@main'", {}, true],
  ["pip install $LIB", {}, true],
  ["pip install -r a.txt", { "a.txt": "-r b.txt", "b.txt": "https://host.invalid/lib-1.whl" }, true],
  ["pip install ./lib", { "lib/setup.py": 'needs = ["a @ git+ssh://git@host.invalid/a"]' }, true],
  ["sh install.sh", { "install.sh": "pip install git+https://host.invalid/lib" }, true],
  ["uv pip install .", withSource('git = "https://host.invalid/lib", branch = "main"'), true],
  ["poetry install", withSource('url = "https://host.invalid/lib-1.whl"'), true],
  ["uv sync", BRANCH, true],
  ["uv sync", { "pyproject.toml": 'lib.git = "https://host.invalid/lib"' }, true],
  ["uv sync --upgrade-package lib", { ...BRANCH, "uv.lock": "" }, true],
  [
    "pip install -e .",
    { "setup.py": 'open("requirements.txt")', "requirements.txt": "git+https://host.invalid/lib" },
    true,
  ],
  ["sh install.sh", { ...BRANCH, "install.sh": "pip install ." }, true],
  ["uv sync", { ...BRANCH, "uv.lock": "" }, false],
  ["pip install -r a.txt", { ...BRANCH, "a.txt": "" }, false],
  ["pip install .", withSource('git = "https://host.invalid/lib", rev = "4f2a9c1"'), false],
  [`wget https://host.invalid/${COMMIT}/weights`, {}, false],
  [`pip install git+https://host.invalid/lib@${COMMIT}`, {}, false],
  ["pip install lib -i https://host.invalid/simple -f https://host.invalid/all.html", {}, false],
  ["pip install -r a.txt", { "a.txt": "lib # git+https://host.invalid/lib" }, false],
  ["[ -e weights ] || curl -O https://host.invalid/weights.zip", {}, false],
])("%s with %j fetches a moving target: %s", (line, files, isMoving) => {
  mkdirSync(join(home, "bin"));
  for (const name of ["git", "curl", "wget", "pip", "uv", "poetry"])
    symlinkSync("/bin/true", join(home, "bin", name));
  const variables = { PATH: `${home}/bin:/usr/bin:/bin`, LIB: "git+https://host.invalid/lib" };
  finish(`${RECORD}; ${line}`, 1, files, variables);
  const { runs, stdout } = finish(`${RECORD}; ${line}`, 2, files, variables);
  expect(runs === "2\n").toBe(isMoving);
  expect(stdout.includes("is not pinned")).toBe(isMoving);
  expect(stdout).not.toContain(COMMIT);
});

it("fetches a moving target once for the tasks of an array, and for the trials of a sweep", () => {
  const runs = ["7", "7", "9"].map(
    (id, job) =>
      finish(
        `: git+https://host.invalid/lib; ${RECORD}`,
        job,
        {},
        { GPUMESH_ARRAY_ID: id, PARAM_LR: `${job}` },
      ).runs,
  );
  expect(runs).toEqual(["0\n", "0\n", "2\n"]);
  const group = jobId(7);
  const [member, trial] = [
    { array: group, index: 0 },
    { sweep: group, index: 0, parameters: {} },
  ];
  expect([{ member }, { trial }, {}].map((spec) => nameSubmit(jobId(8), spec, 1))).toEqual([
    "7.1",
    "7.1",
    "8.1",
  ]);
});

it("refreshes once for all later jobs, and keeps the old result while a job uses it", async () => {
  const jobs = [{}, { SETUP_REFRESH: "a" }, { SETUP_REFRESH: "a" }, {}].map((variables, job) =>
    upload(RECORD, job, {}, variables),
  );
  expect(jobs.map(({ read }) => read("../setup/runs"))).toEqual(["0\n", "1\n", "1\n", "1\n"]);
  const link = join(home, "jobs/0.1/setup");
  const old = realpathSync(link);
  for (const isUsed of [true, false]) {
    if (!isUsed) rmSync(link);
    await cleanSetups(home);
    expect(existsSync(old)).toBe(isUsed);
  }
});

it.each(["cat absent\necho done", "cat absent && true\necho done"])("fails at any line of %j", (line) => {
  expect([1, 2].map((job) => upload(line, job).status)).toEqual([1, 1]);
});

it("makes its venv in a project whose files have the names of Python's modules", () => {
  const files = Object.fromEntries(
    ["venv", "logging", "pip"].map((name) => [`${name}.py`, "raise SystemExit(9)"]),
  );
  const ran = upload("true", 1, files, { CONDA_PREFIX: "", PYTHONPATH: "." });
  expect(ran.read("../setup/pyvenv.cfg")).toContain("include-system-site-packages = true");
});

it.each([
  [".", 2],
  ["data", 2],
  ["./data/train", 2],
  ["$GPUMESH_DATA_data", 2],
  ["other", 1],
])("a setup that names %s has %i results for two versions of the data", (word, count) => {
  const mount = join(home, "data-mounts/data");
  mkdirSync(mount, { recursive: true });
  for (const [index, id] of ["old", "old", "new"].entries()) {
    const data = [{ name: "data", path: "data", content: { id, bytes: 1, nodes: [] } }];
    const { program, words, options, link } = call(
      `: ${word}`,
      index + 1,
      { GPUMESH_DATA_data: mount },
      data,
    );
    const cwd = join(dirname(link), "code");
    mkdirSync(join(cwd, "other"), { recursive: true });
    writeFileSync(`${cwd}.unpacked`, "");
    mkdirSync(join(cwd, "data/train"), { recursive: true });
    // A setup that read the data's files would have three results.
    writeFileSync(join(cwd, "data", String(index)), "");
    expect(spawnSync(program, words, { ...options, cwd }).status).toBe(0);
  }
  expect(readdirSync(results())).toHaveLength(count);
});

it("gives a program of the node's venv both the new packages and its own editable ones", () => {
  const venv = join(home, "venv");
  const install = (file: string, text: string): string =>
    `echo '${text}' >"$(echo "$VIRTUAL_ENV"/lib/*/site-packages)/${file}"`;
  const variables = { CONDA_PREFIX: "", VIRTUAL_ENV: venv, PATH: `${venv}/bin:/usr/bin:/bin` };
  const steps = [
    `python3 -m venv --without-pip ${venv}`,
    install("library.py", "print(1)"),
    install("project.pth", project),
  ];
  spawnSync("sh", ["-c", steps.join("\n")], { env: variables });
  writeFileSync(join(venv, "bin/tool"), `#!${venv}/bin/python\nimport train, library`, { mode: 0o755 });
  const finder = `import sys, importlib.util
class Finder:
    def find_spec(name, *_):
        if name == "library": return importlib.util.spec_from_file_location(name, "new.py")
sys.meta_path.append(Finder)`;
  const setup = [
    `${install("library.py", "print(2)")}; tool >got; python "$(command -v tool)" >>got`,
    "PYTHONSAFEPATH=1 PYTHONPATH=. tool >>got",
    `${install("finder.py", finder)}; ${install("finder.pth", "import finder")}; tool >>got`,
  ];
  const files = { "library.py": "print(3)", "new.py": "print(4)" };
  expect(upload(setup.join("; "), 1, files, variables).read("got")).toBe("2\n2\n3\n4\n");
});
