// Needs: python
import { execFile, spawnSync } from "node:child_process";
import { mkdirSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { promisify } from "node:util";
import { beforeAll, describe, expect, it } from "vitest";
import { SYSTEM_PYTHON } from "../../machine.ts";
import { cliProgram } from "../../../package/programs.fixture.ts";
import { commandOf } from "../../harness/test-daemon.ts";
import { borrowMesh } from "../../harness/shared-mesh.ts";

const mesh = await borrowMesh();

const gpumesh = (...words: readonly string[]) =>
  promisify(execFile)(process.execPath, [cliProgram, ...words]);

describe("the stacks of a job that hangs", () => {
  let id = "";
  beforeAll(async () => {
    process.env["GPUMESH_CONTEXT"] = mesh.contextDir;
    // Debian has no py-spy.
    const bin = join(mesh.dir, "bin");
    const thread = 'echo "Python v3"; echo "Thread $3 (idle)"; echo "    step (train.py:7)"';
    mkdirSync(bin);
    writeFileSync(join(bin, "py-spy"), `#!/bin/sh\n${thread}\n`, { mode: 0o755 });
    const python = `PATH=$PATH:${bin} exec ${SYSTEM_PYTHON} -c 'import time; time.sleep(600)'`;
    const commandLine = `[ $GPUMESH_TASK_INDEX = 1 ] || exec sleep 600; ${python}`;
    id = String(
      await mesh.submit({ nodeCount: 2, hangAfter: "PT4S", launch: { everyNode: { commandLine } } }),
    );
    const hasStarted = (program: string): boolean =>
      mesh.daemons.some((daemon) =>
        daemon.processesWith(`GPUMESH_JOB_ID=${id}\0`).some((pid) => commandOf(pid).startsWith(program)),
      );
    await mesh.until(() => hasStarted("sleep\x00600") && hasStarted(SYSTEM_PYTHON), "both ranks to run");
  });

  it("are found on every node, and only for the job's own processes", async () => {
    const { stdout } = await gpumesh("job", "stacks", id);
    const [first, second] = stdout.split("\n\n");
    expect(first).toMatch(/^node n\d:\nrank 0, pid \d+ waits, CPU time 0:0\d: sleep 600 \n {2}/);
    expect(second).toMatch(/^node n\d:\nrank 1, pid \d+ waits, CPU time 0:0\d: \S+python3 -c import time/);
    expect(second).toMatch(/\n {2}Thread \d+ \(idle\)\n {6}step \(train\.py:7\)\n$/);
    expect(stdout.match(/^rank/gm)).toHaveLength(2);
  });

  it.skipIf(spawnSync("gdb", ["--version"]).status !== 0)(
    "come from gdb if the program is not Python (skipped without gdb)",
    async () => {
      const { stdout } = await gpumesh("job", "stacks", id, "--rank", "0");
      expect(stdout).toMatch(/^node n\d:\nrank 0, .*\n {2}Thread 1 .*\n {2}#0 .*nanosleep/);
      expect(stdout).not.toContain("rank 1");
    },
  );

  it("are suggested by the job's reason when the job has been idle for long", async () => {
    const reason = async (): Promise<string> => (await mesh.client.job(Number(id))).reason;
    await mesh.until(async () => (await reason()).includes("job stacks"), "the job to hang");
    expect(await reason()).toContain(`; see gpumesh job stacks ${id}`);
  });

  it("are given up when a debugger keeps the process paused, which then goes on", async () => {
    writeFileSync(join(mesh.dir, "bin/py-spy"), `#!/bin/sh\ntrap '' TERM; kill -STOP $3; sleep 600\n`);
    const { stdout } = await gpumesh("job", "stacks", id, "--rank", "1");
    expect(stdout).toMatch(/py-spy cannot look: it was ended after [1-4] s[^]*in the kernel: /);
    expect(readFileSync(`/proc/${/pid (\d+)/.exec(stdout)?.[1]}/status`, "utf8")).toMatch(/State:\t[RS]/);
  });

  it("are refused for a rank that does not exist", async () => {
    await expect(gpumesh("job", "stacks", id, "--rank", "2")).rejects.toThrow(
      `no process of job ${id} has rank 2`,
    );
  });
});
