// Needs: python
import { execFile } from "node:child_process";
import { mkdirSync, readFileSync, writeFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { promisify } from "node:util";
import { afterAll, beforeAll, expect, it } from "vitest";
import { makeInstalledLike } from "../../harness/installed-like.ts";
import { TestMesh } from "../../harness/test-mesh.ts";
import { repositoryRoot } from "../../machine.ts";
import { cliProgram } from "../../../package/programs.fixture.ts";

const JOB = "{ command: sh report.sh, secrets: [{ name: TOKEN }] }";
const UPLOADED = {
  ".gitignore": "data/\n*.bin\n",
  ".gpumeshignore": "/notes/**/*.md\r\n!small.bin\r\n",
  "job.yaml": JOB,
  "mesh/context.json": "",
  "mesh/daemon.json": "",
  "notes/kept.txt": "",
  "report.sh":
    '#!/bin/sh\necho $(find . -type f ! -name "slurm-*" | LC_ALL=C sort) "$VIRTUAL_ENV" "$TOKEN" >"$VIRTUAL_ENV/report"',
  "small.bin": "",
  "sweep.yaml": `{ name: s, parameters: { A: { values: [1] } }, job: ${JOB} }`,
};
const LEFT_OUT = {
  "data/a.csv": "",
  "large.bin": "",
  "notes/old/a.md": "",
  "job-1/.gpumesh-fetched": "",
  "job-1/model": "",
  ".DS_Store": "",
  ".ssh/id_ed25519": "",
  "mesh/client.key": "",
  "mesh/identity/daemon.key": "",
};
let mesh: TestMesh;
let variables: Record<string, string>;

async function type(line: string): Promise<string> {
  const env = { ...process.env, ...variables, TOKEN: "hush", GPUMESH_CONTEXT: mesh.contextDir };
  const script = `gpumesh() { '${process.execPath}' '${cliProgram}' "$@"; }; . ../venv/bin/activate; exec 2>&1; ${line}`;
  return (
    await promisify(execFile)("bash", ["-c", script], { cwd: join(mesh.dir, "project"), env }).catch(
      (error: unknown) => Promise.reject(new Error((error as { stdout: string }).stdout)),
    )
  ).stdout;
}

beforeAll(async () => {
  mesh = await TestMesh.start({ daemons: 1, beforeStart: makeInstalledLike });
  const { url, token } = await mesh.client.createApiToken("py", { role: "owner" });
  variables = { GPUMESH_URL: url, GPUMESH_TOKEN: token, GPUMESH_CA_FILE: join(mesh.contextDir, "ca.pem") };
  for (const [name, text] of Object.entries({ ...UPLOADED, ...LEFT_OUT })) {
    const path = join(mesh.dir, "project", name);
    mkdirSync(dirname(path), { recursive: true });
    writeFileSync(path, text);
  }
  await type(
    "python3 -m venv --without-pip ../venv && chmod 777 .. ../venv && git init && git add . && git -c user.name=a -c user.email=a@b commit -m a",
  );
});
afterAll(() => mesh?.stop());

it.each([
  "gpumesh run --upload --secret TOKEN -- sh report.sh",
  "gpumesh run --upload --secret TOKEN --pty -- sh report.sh </dev/null",
  "gpumesh run --upload --secret TOKEN --param a=1 -- sh report.sh {a}",
  "echo sh report.sh | gpumesh shell --upload --secret TOKEN",
  "echo a | gpumesh map --upload --secret TOKEN --lines - -- sh report.sh {items}",
  "gpumesh job wait $(gpumesh job submit --upload job.yaml 2>/dev/null)",
  "gpumesh sweep create --upload sweep.yaml && gpumesh sweep wait s",
  "gpumesh slurm sbatch --upload --wait report.sh",
  `python -Bc 'import gpumesh; m = gpumesh.connect(); m.wait(m.run("sh report.sh", secrets=[{"name": "TOKEN"}]))'`,
])("the same code, folder, environment, commit and secret: %s", async (line) => {
  const commit = (await type("rm -f ../venv/report; git rev-parse HEAD")).trim();
  await type(`export PYTHONPATH=${join(repositoryRoot, "clients/python")}; ${line}`);
  const files = Object.keys(UPLOADED).map((name) => `./${name}`);
  expect(readFileSync(join(mesh.dir, "venv/report"), "utf8")).toBe(
    `${files.join(" ")} ${mesh.dir}/venv hush\n`,
  );
  const [newest] = (await mesh.client.jobs()).jobs;
  const job = await mesh.client.job(newest?.id ?? 0);
  expect(JSON.stringify(job)).toContain(commit);
  expect(JSON.parse(job.specJson)).toHaveProperty("copiedFrom", join(mesh.dir, "project"));
});

it("a job that fails on a file which the upload left out is told so", async () => {
  const read = `! gpumesh run --upload -- 'cat $(echo data/a).csv'`;
  expect(await type(read)).toContain("The upload left out data/a.csv");
});

it.each([
  "gpumesh run --upload -- cat data/a.csv",
  "gpumesh slurm sbatch --upload --wrap 'cat data/a.csv'",
  `PYTHONPATH=${join(repositoryRoot, "clients/python")} python -Bc 'import gpumesh; gpumesh.connect().run("cat data/a.csv")'`,
])("a command that names an ignored file is refused: %s", async (line) => {
  expect(await type(`! ${line}`)).toContain("add the line !/data/a.csv to");
});

it("Python reads a stored data set in the place of the project's folder", async () => {
  const run = `m.run("ls notes/", data=[dict(name="rows", path="notes")])`;
  const python = `python -Wignore -Bc 'import gpumesh; m = gpumesh.connect(); print(*m.logs(${run}))'`;
  await type("mkdir ../rows; echo 1 >../rows/stored; gpumesh data put rows ../rows");
  expect(await type(`PYTHONPATH=${join(repositoryRoot, "clients/python")} ${python}`)).toBe("stored\n");
});

it("--set reaches a property that has no option, and names a wrong one", async () => {
  expect(await type("gpumesh run --set environmentVariables.A=x=y -- printenv A")).toMatch(/^x=y$/m);
  expect(await type("! gpumesh run --set prioriti=3 -- true")).toContain("--set prioriti");
});
