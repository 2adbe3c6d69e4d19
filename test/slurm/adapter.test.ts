// Needs: mpi
import { execFile, spawnSync } from "node:child_process";
import { randomUUID } from "node:crypto";
import { existsSync, mkdtempSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { afterAll, beforeAll, beforeEach, expect, it } from "vitest";
import { TestMesh } from "../harness/test-mesh.ts";
import { cliProgram } from "../../package/programs.fixture.ts";

// The behaviour that Slurm cannot show. scripts.long.test.ts compares the rest with it.

const TOKEN = randomUUID();
const POLL = { timeout: 90_000, interval: 200 };
let mesh: TestMesh;
let folder: string;

beforeAll(async () => void (mesh = await TestMesh.start({ daemons: 2, slots: 2 })));
beforeEach(() => void (folder = mkdtempSync(join(mesh.dir, "work-"))));
afterAll(() => mesh?.stop());

function gpumesh(...words: string[]): Promise<{ code: unknown; stdout: string; stderr: string }> {
  const env = { PATH: "/usr/bin:/bin", GPUMESH_CONTEXT: mesh.contextDir, GPUMESH_AGENT: "off", TOKEN };
  return new Promise((resolve) => {
    execFile(process.execPath, [cliProgram, ...words], { cwd: folder, env }, (error, stdout, stderr) =>
      resolve({ code: error?.code ?? 0, stdout, stderr }),
    );
  });
}

async function submit(directive: string, body: string): Promise<number> {
  writeFileSync(join(folder, "a.sbatch"), `#!/bin/bash\n#SBATCH -N2 -o out ${directive}\n${body}\n`);
  const { code, stdout, stderr } = await gpumesh("job", "submit", "a.sbatch");
  expect(code, stderr).toBe(0);
  return Number(stdout);
}

function lines(): string[] {
  const path = join(folder, "out");
  return existsSync(path) ? readFileSync(path, "utf8").split("\n").slice(0, -1).toSorted() : [];
}

it("keeps variables off the disks and out of arguments, and steps alive while the daemons restart", async () => {
  const id = await submit(
    "",
    `export OWN=x\${TOKEN:1}
srun -l sh -c 'echo \${#TOKEN} \${#OWN}; until [ -e go ]; do sleep 0.2; done; echo done'
srun -l printenv SLURM_STEP_ID`,
  );
  await expect.poll(lines, POLL).toEqual(["0: 36 36", "1: 36 36"]);
  const find = (text: string, places: string): string =>
    spawnSync("sh", ["-c", `grep -rlsFf - ${places}`], { input: text, encoding: "utf8" }).stdout;
  expect(find(TOKEN, "/proc/[0-9]*/environ")).not.toBe("");
  expect(find(TOKEN, mesh.dir) + find(TOKEN.slice(1), "/proc/[0-9]*/cmdline")).toBe("");

  for (const daemon of mesh.daemons) await daemon.kill();
  writeFileSync(join(folder, "go"), "");
  for (const daemon of mesh.daemons) await daemon.start();
  expect((await mesh.succeeded(id)).attempts).toHaveLength(1);
  expect(lines()).toEqual(["0: 1", "0: 36 36", "0: done", "1: 1", "1: 36 36", "1: done"]);
});

const SAVER = `srun -l /usr/bin/python3 -c '
import os, signal
signals = {signal.SIGUSR1, signal.SIGTERM}
signal.pthread_sigmask(signal.SIG_BLOCK, signals)
print("run", os.environ.get("SLURM_RESTART_COUNT", 0))
print(signal.sigwait(signals).name)'`;

it("sends --signal at a preemption, and only SIGTERM at a cancel, which ends with the tasks", async () => {
  const id = await submit("--signal=USR1@600 --open-mode=append --nice=1000", SAVER);
  await expect.poll(lines, POLL).toHaveLength(2);
  await mesh.succeeded(await mesh.submit({ schedulingPriority: "high", command: "true" }));
  await expect.poll(() => lines().filter((line) => line.endsWith("run 1")), POLL).toHaveLength(2);
  await mesh.client.cancel(id);
  await mesh.inState(id, "cancelled");
  expect(lines()).toEqual(
    [0, 1].flatMap((rank) => ["SIGTERM", "SIGUSR1", "run 0", "run 1"].map((text) => `${rank}: ${text}`)),
  );
});

it("never runs an MPI program as copies of rank 0", async () => {
  const main =
    'int size; MPI_Init(0, 0); MPI_Comm_size(MPI_COMM_WORLD, &size); printf("size %d\\n", size); MPI_Finalize();';
  writeFileSync(join(folder, "size.c"), `#include <mpi.h>\n#include <stdio.h>\nint main() { ${main} }\n`);
  const id = await submit(
    "-e err",
    `for mpi in openmpi mpich; do
  mpicc.$mpi size.c -o size
  srun ./size
  srun sh -c ./size >&2 || echo refused
done`,
  );
  await mesh.succeeded(id);
  const errors = readFileSync(join(folder, "err"), "utf8");
  expect(lines(), errors).toEqual(["refused", "refused", "size 2", "size 2", "size 2", "size 2"]);
  expect(errors).toContain("give srun --mpi=pmix");
});

it("ends an MPI step at its --time", async () => {
  // The shortest limit is a minute. With this sleep, it is over as soon as both tasks run.
  const sleep =
    '[ "$1" = 60 ] || exec /bin/sleep "$1"; until [ -e up0 ] && [ -e up1 ]; do /bin/sleep 0.1; done';
  writeFileSync(join(folder, "sleep"), `#!/bin/sh\n${sleep}\n`, { mode: 0o755 });
  const step = "PATH=$PWD:$PATH srun --mpi=pmix -t1 sh -c 'touch up$SLURM_PROCID; exec sleep 900'";
  await mesh.succeeded(await submit("", `${step} >/dev/null 2>&1; echo $?`));
  expect(lines()).toEqual(["143"]);
});

it("ends the tasks of an srun that is killed, or whose reader has left", async () => {
  const id = await submit(
    "-e err",
    `srun sh -c 'echo $$ >up$SLURM_PROCID; exec sleep 900' &
until [ -s up0 ] && [ -s up1 ]; do sleep 0.1; done
kill -s KILL $!
srun sh -c 'while echo more; do sleep 0.1; done' | head -n1
! kill -0 $(cat up0) && ! kill -0 $(cat up1)`,
  );
  await mesh.succeeded(id);
  expect(lines()).toEqual(["more"]);
});

it("passes on all output of tasks that end without reading their input", async () => {
  await mesh.succeeded(await submit("", "srun seq 100000 120000 | grep -cx '1[0-9]\\{5\\}'"));
  expect(lines()).toEqual(["40002"]);
});

it("gives Snakemake no account to guess", async () => {
  const id = await submit("--account=lab", "true");
  await mesh.succeeded(id);
  expect((await gpumesh("slurm", "sacct", "-nPo", "JobID,Account", `-j${id}`)).stdout).toBe(`${id}|\n`);
});

it("names an interpreter that the node lacks", async () => {
  writeFileSync(join(folder, "a.sbatch"), "#!/site/bin/zsh\ntrue\n");
  expect((await gpumesh("slurm", "sbatch", "--wait", "-o", "out", "a.sbatch")).code).toBe(1);
  expect(lines().join()).toMatch(/\/site\/bin\/zsh is missing on n\d .* #! line$/);
});

it("runs srun outside a job as a job of one step", async () => {
  const { code, stdout } = await gpumesh("slurm", "srun", "-n3", "sh", "-c", "echo $SLURM_NNODES; exit 4");
  expect({ code, stdout }).toEqual({ code: 4, stdout: "2\n2\n2\n" });
});

function inShell(command: string, input: string): { stdout: string; stderr: string } {
  const env = { PATH: "/usr/bin:/bin", GPUMESH_CONTEXT: mesh.contextDir, GPUMESH_AGENT: "off" };
  const words = [cliProgram, ...command.split(" ")];
  return spawnSync(process.execPath, words, { cwd: folder, env, input, encoding: "utf8" });
}

it("gives the steps in srun's shell its tasks, and names what a shell lacks", () => {
  const { stdout, stderr } = inShell(
    "slurm srun -N2 --ntasks-per-node=2 --chdir=/ --pty bash",
    "srun printenv SLURM_NTASKS </dev/null\n",
  );
  expect(stdout, stderr).toBe("4\n4\n4\n4\n");
  expect(stderr).toContain("srun: warning: without effect on gpumesh: --chdir\n");
});

it("runs nothing with srun --test-only", async () => {
  const steps = "srun --test-only touch ran; srun --test-only -N3 touch ran; srun -n1 printenv SLURM_STEP_ID";
  await mesh.succeeded(await submit("", steps));
  const { stderr } = inShell("slurm srun --test-only --pty bash", "touch ran\n");
  expect(existsSync(join(folder, "ran"))).toBe(false);
  expect(stderr).toContain("The job would be accepted");
  expect(lines()).toEqual([
    "0",
    expect.stringContaining("The step would be accepted"),
    expect.stringContaining("Only allocated 2 nodes"),
  ]);
});

it("keeps the logs of an array's tasks apart, though they write one file", async () => {
  const script = `touch up$SLURM_ARRAY_TASK_ID; until [ -e up0 ] && [ -e up1 ]; do sleep 0.1; done
echo out $SLURM_ARRAY_TASK_ID; echo err $SLURM_ARRAY_TASK_ID >&2
until [ "$(cat out err | wc -l)" = 4 ]; do sleep 0.1; done`;
  const words = "slurm sbatch --wait --parsable --array=0-1 -o out -e err --wrap".split(" ");
  const { stdout: array, stderr: warnings } = await gpumesh(...words, script);
  expect(await gpumesh("job", "logs", `${array.trim()}_1`)).toMatchObject({
    stdout: "out 1\n",
    stderr: "err 1\n",
  });
  expect(lines()).toEqual(["out 0", "out 1"]);
  expect(warnings).toMatch(/^sbatch: warning: all tasks of the array write one file/);
});

it("runs steps in gpumesh shell, and names an option without effect once", () => {
  const input = `echo "shell: [$SLURM_JOB_ID]"
srun --hint=nomultithread -n3 sh -c 'echo $SLURM_PROCID of $SLURM_NTASKS on $(scontrol show hostnames | wc -l)' </dev/null
srun --hint=nomultithread -n1 true </dev/null
`;
  const { stdout, stderr } = inShell("shell --set nodes=2", input);
  expect(stdout.trim().split("\n").toSorted(), stderr).toEqual([
    "0 of 3 on 2",
    "1 of 3 on 2",
    "2 of 3 on 2",
    "shell: []",
  ]);
  expect(stderr.match(/without effect on gpumesh: --hint/g)).toHaveLength(1);
});

it("opens no shell outside the image that srun --pty names", async () => {
  expect(await gpumesh("slurm", "srun", "--container-image=debian", "--pty", "bash")).toMatchObject({
    code: 1,
    stderr: expect.stringContaining("gpumesh shell --image"),
  });
});

it("shows the native job of a script, and refuses with its line what the mesh lacks", async () => {
  writeFileSync(join(folder, "a.sbatch"), "#!/bin/sh\n#SBATCH -c 64\ntrue\n");
  expect((await gpumesh("job", "validate", "a.sbatch")).stdout).toContain("slots: 64");
  expect(await gpumesh("slurm", "sbatch", "a.sbatch")).toMatchObject({
    code: 1,
    stderr: expect.stringMatching(/^sbatch: error: a.sbatch:2: --cpus-per-task=64: .* at most 2/),
  });
});
