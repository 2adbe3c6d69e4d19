// Needs: root, network namespaces, docker
import { execFile } from "node:child_process";
import { chmodSync, mkdirSync, readdirSync, readFileSync, writeFileSync } from "node:fs";
import { join, relative } from "node:path";
import { afterAll, beforeAll, expect, it } from "vitest";
import { PrivateEngine } from "../../../daemon/executor/testing/engine.fixture.ts";
import { TestMesh } from "../../harness/test-mesh.ts";
import { cliProgram } from "../../../package/programs.fixture.ts";

const IMAGES = { "a b": "1", bad: "2", [`it's "so"`]: "3", "two\nlines": "4" };
const SCORE = `mkdir out
for path; do
  cp -p "$path" out
  tee -a all.csv <"$path"
  case $path in */bad) exit 3; esac
done`;

let engine: PrivateEngine;
let mesh: TestMesh;
let project: string;
beforeAll(async () => {
  engine = await PrivateEngine.open();
  mesh = await TestMesh.start({ daemons: 2, slots: 2 });
  chmodSync(mesh.dir, 0o755);
  project = join(mesh.dir, "project");
  mkdirSync(join(project, "images"), { recursive: true });
  for (const [name, text] of Object.entries(IMAGES)) writeFileSync(join(project, "images", name), text);
  writeFileSync(join(project, "score.sh"), SCORE);
  writeFileSync(join(project, "lines.txt"), "a\nb\nc\nd\ne\nf\n");
  // This user's jobs run under an account of their own.
  const { token } = await mesh.client.setPerson("ann", { workspace: "lab", login: true });
  await gpumesh(`login ${token}`);
  await gpumesh("data put photos images");
});
afterAll(async () => {
  await mesh?.stop();
  await engine?.close();
});

function gpumesh(line: string): Promise<{ readonly code: unknown; readonly output: string }> {
  const options = { cwd: project, env: { ...process.env, GPUMESH_CONTEXT: join(mesh.dir, "ann") } };
  return new Promise((resolve) => {
    execFile(process.execPath, [cliProgram, ...line.split(" ")], options, (error, stdout, stderr) =>
      resolve({ code: error?.code ?? 0, output: stdout + stderr }),
    );
  });
}

it.each([
  ["folder", () => "--image small --over images/*", "images/bad"],
  ["data", () => "--setup true>built --over photos:**", "bad"],
  ["volume", () => `--volume in=${project} --over in:images/*`, "images/bad"],
])("maps the files of a %s, and brings back one tree", async (name, source, bad) => {
  const ran = await gpumesh(`map --name ${name} --slots 1 --batch 3 ${source()} -- sh score.sh {items}`);
  expect(ran.output).toContain("3 of 4 items done, 1 failed");
  expect(ran.output).toContain(`failed: ${bad} (gpumesh job logs`);
  expect(ran.output).toContain("2 succeeded; 1 item failed");
  expect([ran.code, (await gpumesh(`job wait ${name}`)).code]).toEqual([1, 1]);

  const to = join(mesh.dir, name);
  expect(await gpumesh(`job files get ${name} --to ${to}`)).toMatchObject({ code: 1 });
  const files = readdirSync(to, { recursive: true, withFileTypes: true })
    .filter((entry) => entry.isFile())
    .map((entry) => join(entry.parentPath, entry.name));
  expect(Object.fromEntries(files.map((path) => [relative(to, path), readFileSync(path, "utf8")]))).toEqual({
    "out/a b": "1",
    [`out/it's "so"`]: "3",
    "out/two\nlines": "4",
    "all.000000.csv": "1",
    "all.000002.csv": "3",
    "all.000003.csv": "4",
    "stdout.txt": "134",
    "failed-items.txt": `${bad}\n`,
  });
});

it("ends a broken run early, and says why", async () => {
  const ran = await gpumesh("map --lines lines.txt --batch 2 --at-once 1 --max-failures 2 -- pyton {items}");
  expect(ran.output).toContain("2 failed, 1 cancelled; maxFailures (2) exceeded");
  expect(ran.output).toMatch(/pyton: .*not found/);
  expect(ran.code).toBe(1);

  const again = await mesh.client.rerun(Number(/job (\d+) is submitted/.exec(ran.output)?.[1]), {
    failed: true,
  });
  const { array } = await mesh.client.wait(again.kind === "submitted" ? again.jobId : 0);
  expect(array?.items).toMatchObject({ total: 6, done: 0, failed: 4 });
});
