/** `job test-resume` on programs that count their steps into a file. */
import { execFile } from "node:child_process";
import { chmodSync, mkdirSync, mkdtempSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { promisify } from "node:util";
import { afterAll, beforeAll, it } from "vitest";
import { cliProgram } from "../../../package/programs.fixture.ts";
import { TestMesh } from "../../harness/test-mesh.ts";

const LOAD = "step=$(cat out/last.ckpt)";
const SAVE = "echo $step >out/last.ckpt";
const HANDLER = `trap '${SAVE}; exit 0' TERM`;
const ON_NOTICE = "--upload --saves-on-notice";

let mesh: TestMesh;
beforeAll(async () => {
  mesh = await TestMesh.start({ daemons: 1, slots: 10 });
  chmodSync(mesh.dir, 0o755);
});
afterAll(() => mesh?.stop());

it.concurrent.for([
  ["saves at SIGTERM and loads", `${HANDLER}; ${LOAD}`, 0, "resumed"],
  ["never loads", HANDLER, 1, "notLoaded"],
  ["looks in another folder", `${HANDLER}; step=$(cat runs/last.ckpt)`, 1, "looksElsewhere"],
  ["does not save at SIGTERM", LOAD, 1, "noHandler"],
  ["loads its save, and counts from the start", `${HANDLER}; cat out/last.ckpt >/dev/null`, 4, "countsAgain"],
  [
    "reads only the Python client's own file",
    `${HANDLER}; cat out/.lineage; echo 1 >out/.lineage`,
    1,
    "notLoaded",
  ],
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

/** It saves two files into a new folder, and resumes only if it is given that folder. */
const UNLISTED = `epoch=0
[ "$1" != --from ] || epoch=$(cat "$2/state.pt")
while :; do
  epoch=$((epoch + 1)); echo "$epoch/900 loss 0.$((9000 - epoch))"; sleep 5
  mkdir -p runs/save-$epoch
  echo $epoch >runs/save-$epoch/state.pt
  head -c 2000000 /dev/zero >runs/save-$epoch/model.pt
done`;

it.concurrent("the printed commands and the program's flag lead to a job that passes", async ({ expect }) => {
  const cwd = mkdtempSync(join(mesh.dir, "project-"));
  writeFileSync(join(cwd, "train.sh"), UNLISTED);
  const paste = async (text: string): Promise<number> => {
    const line = String(/gpumesh (job rerun \S+ --cancel .*)/.exec(text)?.[1]).replace(
      "RESUME_FLAG",
      "--from",
    );
    const env = { ...process.env, GPUMESH_AGENT: "off", GPUMESH_CONTEXT: mesh.contextDir };
    const words = ["-c", `"$0" "$1" ${line}`, process.execPath, cliProgram];
    return Number((await promisify(execFile)("sh", words, { env })).stdout);
  };
  const test = async (id: number) => {
    await mesh.inState(id, "running");
    await mesh.until(async () => (await mesh.log(id)).split("\n").length > 4, "three saves");
    return gpumesh(`job test-resume ${id} --yes`);
  };

  const first = Number(
    (await gpumesh("run -d --slots 1 --upload --checkpoint out -- sh train.sh", { cwd })).stdout,
  );
  const show = async (): Promise<string> => (await gpumesh(`job show ${first}`)).stdout;
  await mesh.until(async () => (await show()).includes("--cancel"), "the warning of a wrong folder");
  const second = await paste(await show());
  const failed = await test(second);
  expect(failed.stdout).toContain("--resume-args 'RESUME_FLAG \"$GPUMESH_RESUME_DIR\"'");
  const third = await paste(failed.stdout);
  const passed = await test(third);
  expect(passed.stdout).toMatch(/^PASSED/m);
  expect(passed.stdout).not.toContain("Spared");
  // It has gone on from the save that the failed test has kept.
  expect(Number.parseInt((await gpumesh(`job logs ${third} --attempt 1`)).stdout, 10)).toBeGreaterThan(3);
  const states = await Promise.all([first, second].map(async (id) => (await mesh.client.job(id)).state));
  expect(states).toEqual(["cancelled", "cancelled"]);
});

it.concurrent("a job on shared storage is offered a mark too", async ({ expect }) => {
  const id = await train("--no-upload", LOAD, `${SAVE}; sleep 2`);
  const { stdout } = await gpumesh(`job test-resume ${id} --yes -o json`);
  const command = `gpumesh job rerun ${id} --cancel --resume --checkpoint-mark last.ckpt`;
  expect(JSON.parse(stdout)).toMatchObject({ cause: "undeclared", command });
});

it.concurrent("a rerun that cannot work leaves its job running", async ({ expect }) => {
  const id = await train("--upload", ":", "sleep 1");
  for (const words of [`${id}@2`, `${id} --resume`, `${id} --resume-args="a`])
    expect((await gpumesh(`job rerun ${words} --cancel`)).code).not.toBe(0);
  expect((await mesh.client.job(id)).state).toBe("running");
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
