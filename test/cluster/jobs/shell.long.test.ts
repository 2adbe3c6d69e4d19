// Needs: python
import { spawn } from "node:child_process";
import { existsSync } from "node:fs";
import { join } from "node:path";
import { afterAll, beforeAll, describe, expect, it } from "vitest";
import { cliProgram } from "../../../package/programs.fixture.ts";
import { TestMesh } from "../../harness/test-mesh.ts";

describe("a shell", () => {
  let mesh: TestMesh;
  beforeAll(async () => {
    mesh = await TestMesh.start({ daemons: 3, slots: 1 });
  });
  afterAll(() => mesh?.stop());

  it("goes on when the leader is killed, and its job ends when the user exits", async () => {
    const shell = open("shell", "--slots", "1");
    await shell.answers("echo in job $GPUMESH_JOB_ID on $GPUMESH_NODE", /in job (\d+) on (n\d)/);
    const [, id, node] = /in job (\d+) on (n\d)/.exec(shell.printed()) ?? [];
    const others = mesh.daemons.map(({ name }) => name).filter((name) => name !== node);
    if ((await mesh.leader()).name === node) await mesh.client.transferLeader(others[0]);
    const leader = await mesh.leader();
    await leader.kill();
    await shell.answers("echo $((6 * 7))", /^42\r$/m);
    await mesh.untilAnotherLeads(leader);
    await shell.answers("test -t 0 && echo $((6 * 8))", /^48\r$/m);
    shell.type("exit 3");
    expect(await shell.exitCode).toBe(3);
    expect(shell.printed()).not.toContain("is over");
    expect((await mesh.client.job(Number(id))).state).toBe("succeeded");
    await leader.start();
    await mesh.untilWhole();
  });

  it("ends when it is idle, and gives that reason", async () => {
    const shell = open("shell", "--slots", "1", "--idle", "3s");
    const why = "no input, output, CPU use or GPU use for 3s";
    expect(await shell.exitCode).toBe(1);
    expect(shell.printed()).toContain(why);
    const [job] = (await mesh.client.jobs()).jobs;
    expect(job).toMatchObject({ name: "shell", state: "failed", reason: expect.stringContaining(why) });
  });

  const compute = "timeout 12 sh -c 'while :; do :; done'";

  it.each([
    ["computes silently", compute],
    ["only prints", "sh -c 'for _ in 1 2 3 4 5 6; do sleep 2; echo; done'"],
  ])("is not idle while its program %s", async (_, program) => {
    const shell = open("shell", "--slots", "1", "--idle", "5s");
    shell.type(`${program}; echo $((6 * 7))`);
    expect(await shell.exitCode).toBe(1);
    expect(shell.printed()).toMatch(/\b42\s.*no input, output/s);
  });

  it("that is detached is not idle while a program computes which ssh has left behind", async () => {
    await open("shell", "-d", "--slots", "1", "--idle", "5s").exitCode;
    const id = (await mesh.client.jobs()).jobs[0]?.id ?? 0;
    await mesh.inState(id, "running");
    const done = join(mesh.dir, "computed");
    const commandLine = `{ ${compute}; : >${done}; } </dev/null >/dev/null 2>&1 &`;
    await mesh.client.exec(id, { commandLine, keepsChildren: true, onOutput: () => Promise.resolve() }).exit;
    expect(await mesh.client.wait(id)).toMatchObject({ state: "succeeded" });
    expect(existsSync(done)).toBe(true);
  });

  it("ends if the user's shell disappears without a message", async () => {
    const shell = open("shell", "--slots", "1");
    await shell.answers("echo $((6 * 7))", /^42\r$/m);
    shell.type("kill -9 $PPID");
    expect(await shell.exitCode).toBe(1);
    expect(shell.printed()).toContain("nobody uses its shell any more");
  });

  it("gives the code of a program that has caught a Ctrl-C", async () => {
    const shell = open("run", "--pty", "--no-upload", "--", "python3", "-q");
    await shell.answers("6 * 7", /42\r/);
    await shell.answers("\x03", /KeyboardInterrupt/);
    shell.type("exit(5)");
    expect(await shell.exitCode).toBe(5);
  });

  it("can also run directly on a machine", async () => {
    const shell = open("node", "exec", "n3");
    await shell.answers("test -t 0 && echo on [$GPUMESH_NODE]", /^on \[\]\r$/m);
    shell.type("exit 4");
    expect(await shell.exitCode).toBe(4);
  });

  /** Runs `gpumesh` in its own terminal. */
  function open(...words: readonly string[]) {
    const line = [process.execPath, cliProgram, ...words].join(" ");
    const child = spawn("script", ["-qfec", line, "/dev/null"], {
      env: { ...process.env, GPUMESH_CONTEXT: mesh.contextDir },
      stdio: ["pipe", "pipe", "inherit"],
    });
    let printed = "";
    child.stdout.on("data", (data: Buffer) => (printed += data.toString()));
    const type = (text: string): void => void child.stdin.write(`${text}\r`);
    return {
      exitCode: new Promise((resolve) => child.once("close", resolve)),
      printed: () => printed,
      type,
      async answers(text: string, answer: RegExp) {
        type(text);
        await mesh.until(() => answer.test(printed), `an answer to ${text} in: ${printed}`);
      },
    };
  }
});
