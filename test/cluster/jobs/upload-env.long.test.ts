// Needs: root, python
import { execFile, execFileSync } from "node:child_process";
import { chmodSync, globSync, mkdirSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { dirname, join } from "node:path";
import { promisify } from "node:util";
import { afterAll, beforeAll, beforeEach, expect, it } from "vitest";
import { preferAddresses } from "../../../cli/client/context.ts";
import { SYSTEM_PYTHON, whyNot } from "../../machine.ts";
import { TestMesh } from "../../harness/test-mesh.ts";
import { cliProgram } from "../../../package/programs.fixture.ts";

const obstacle = whyNot("root");
let mesh: TestMesh;
let home: string;
let venv: string;

function write(path: string, text: string): void {
  mkdirSync(dirname(join(home, path)), { recursive: true });
  writeFileSync(join(home, path), text, { mode: 0o600 });
}

function gpumesh(...words: readonly string[]): Promise<{ readonly stdout: string; readonly stderr: string }> {
  const active = { VIRTUAL_ENV: venv, PATH: `${venv}/bin:${process.env["PATH"]}` };
  return promisify(execFile)(process.execPath, [cliProgram, ...words], {
    cwd: join(home, "a project"),
    env: { ...process.env, ...active, GPUMESH_CONTEXT: mesh.contextDir },
  });
}

beforeAll(async () => {
  if (obstacle !== undefined) return;
  home = mkdtempSync(join(tmpdir(), "gpumesh-home-"));
  venv = join(home, "a project/my env");
  execFileSync(SYSTEM_PYTHON, ["-m", "venv", "--without-pip", venv]);
  const [packages] = globSync("*/*/lib/*/site-packages", { cwd: home });
  write(`${packages}/installed.py`, "a = 1");
  write(`${packages}/editable.pth`, `${home}/a project/src\n${home}/fork\n`);
  write("a project/src/own.py", "b = 2");
  write("fork/forked/__init__.py", "c = 3");
  write(
    "a project/train.py",
    "import sys, installed, own, forked; print(sys.prefix, installed.a, own.b, forked.c)",
  );
  const hide = 'mount -t tmpfs -o mode=755 none "$0" && echo kept >"$0/note" && exec "$@"';
  mesh = await TestMesh.start({ daemons: 3, wrap: () => ["unshare", "--mount", "sh", "-c", hide, home] });
  chmodSync(mesh.dir, 0o755);
});

beforeEach((context) => context.skip(obstacle !== undefined, obstacle));

afterAll(async () => {
  if (obstacle !== undefined) return;
  await mesh?.stop();
  rmSync(home, { recursive: true, force: true });
});

it("a venv and its editable installs work on nodes that lack them, and are sent once", async () => {
  const line = ["run", "--upload-env", "python train.py"];
  const { stdout, stderr } = await gpumesh(...line);
  expect(stdout).toBe(`${venv} 1 2 3\n`);
  expect(stderr).toMatch(/my env .*: sent /);
  // Only two of the three daemons keep it.
  for (const { address } of mesh.daemons) {
    await preferAddresses(mesh.contextDir, [address]);
    const again = await gpumesh("run", "--upload-env", "--detach", "python train.py");
    expect(again.stderr).toMatch(/my env .*: nothing has changed/);
  }

  const other = await mesh.submit({ command: `ls -A ${home}` });
  await mesh.succeeded(other);
  expect(await mesh.log(other)).toBe("note\n");
});

it("a job file's user can read it beside the node's own files, also in a rerun", async () => {
  const command = `python train.py; cat ${home}/note; grep NoNewPrivs /proc/self/status; touch "$VIRTUAL_ENV/new" 2>&1 | grep -o Read-only || :`;
  write("job.json", JSON.stringify({ runAs: "nobody", command }));
  const first = Number((await gpumesh("job", "submit", "--upload-env", "../job.json")).stdout);
  await mesh.client.rerun(first);
  for (const id of [first, first + 1]) {
    await mesh.succeeded(id);
    expect(await mesh.log(id)).toBe(`${venv} 1 2 3\nkept\nNoNewPrivs:\t1\nRead-only\n`);
  }
});
