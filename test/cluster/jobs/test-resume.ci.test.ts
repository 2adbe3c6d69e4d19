/** `job test-resume` on programs that count their steps into a file. */
import { execFile } from "node:child_process";
import { chmodSync, mkdirSync, mkdtempSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { afterAll, beforeAll, it } from "vitest";
import { cliProgram } from "../../../package/programs.fixture.ts";
import { TestMesh } from "../../harness/test-mesh.ts";

const LOAD = "step=$(cat out/last.ckpt)";
const SAVE = "echo $step >out/last.ckpt";
const HANDLER = `trap '${SAVE}; exit 0' TERM`;
const ON_NOTICE = "--upload --saves-on-notice";

let mesh: TestMesh;
beforeAll(async () => {
  mesh = await TestMesh.start({ daemons: 1, slots: 5 });
  chmodSync(mesh.dir, 0o755);
});
afterAll(() => mesh?.stop());

it.concurrent.for([
  ["saves at SIGTERM and loads", `${HANDLER}; ${LOAD}`, 0, "resumed"],
  ["never loads", HANDLER, 1, "notLoaded"],
  ["looks in another folder", `${HANDLER}; step=$(cat runs/last.ckpt)`, 1, "looksElsewhere"],
  ["does not save at SIGTERM", LOAD, 1, "noHandler"],
] as const)("a program that %s gets its own verdict", async ([, start, exitCode, cause], { expect }) => {
  const id = await train(ON_NOTICE, start, "sleep 1");
  const { code, stdout } = await gpumesh(`job test-resume ${id} --yes -o json`);
  expect(JSON.parse(stdout)).toMatchObject({ cause });
  expect(code).toBe(exitCode);
  expect(await mesh.client.job(id)).toMatchObject({ state: "running", evictions: 0 });
});

it.concurrent("a job on shared storage is stopped only with consent, and at a mark", async ({ expect }) => {
  const id = await train("--no-upload", LOAD, `${SAVE}; touch "$GPUMESH_CHECKPOINT_MARK"; sleep 4`);
  await mesh.until(async () => (await mesh.client.job(id)).checkpoint?.declared === true, "a mark");
  const declined = await gpumesh(`job test-resume ${id}`, { answer: "n\n" });
  expect(declined.stderr).toContain("can neither keep a save nor see a read");
  expect(await mesh.client.job(id)).toMatchObject({ state: "running", attempts: [{ number: 1 }] });
  const { stdout } = await gpumesh(`job test-resume ${id}`, { answer: "y\n" });
  expect(stdout).toMatch(/at a mark.*sees no read.*keeps no save.*PASSED/s);
});

/** Resolves once the job is at its third step. */
async function train(options: string, start: string, step: string): Promise<number> {
  const cwd = mkdtempSync(join(mesh.dir, "project-"));
  mkdirSync(join(cwd, "out"));
  for (const folder of [cwd, join(cwd, "out")]) chmodSync(folder, 0o777);
  writeFileSync(
    join(cwd, "train.sh"),
    `${start}\nwhile :; do step=$((step + 1)); echo step=$step; ${step}; done`,
  );
  const { stdout } = await gpumesh(`run --detach --slots 1 --checkpoint out ${options} -- sh train.sh`, {
    cwd,
  });
  const id = Number(stdout);
  await mesh.inState(id, "running");
  await mesh.until(async () => (await mesh.log(id)).includes("step=3"), "three steps");
  return id;
}

function gpumesh(line: string, { cwd = mesh.dir, answer = "" } = {}) {
  const env = { ...process.env, GPUMESH_AGENT: "off", GPUMESH_CONTEXT: mesh.contextDir };
  return new Promise<{ code: number | null; stdout: string; stderr: string }>((resolve) => {
    const child = execFile(
      process.execPath,
      [cliProgram, ...line.split(" ")],
      { cwd, env },
      (_, stdout, stderr) => resolve({ code: child.exitCode, stdout, stderr }),
    );
    child.stdin?.end(answer);
  });
}
