import { execFileSync, spawnSync } from "node:child_process";
import { readFileSync, writeFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { afterEach, beforeEach, describe, expect, it } from "vitest";
import type { PartHandle } from "../executor.ts";
import { PartFolder } from "../part-folder.ts";
import { partOfProcess } from "../processes/part-of-process.ts";
import { until, type ProcessHarness } from "./process-executor-harness.ts";
import { liveProcess } from "../processes/processes.ts";

/** Programs whose processes no longer have the environment with which they were started. */
const TOKEN_LOSERS = [
  {
    how: "Perl writes the process's name over it",
    program: "perl",
    script: `$| = 1; $0 = "renamed " x 999; print "escaped=$$\\nready\\n"; sleep 1000`,
  },
  {
    how: "Python writes a title over it, as setproctitle does",
    program: "python3",
    // proc_pid_stat(5): the last fields except one say where the environment begins and ends.
    script: `import ctypes, os, time
start, end = map(int, open("/proc/self/stat").read().split()[-3:-1])
ctypes.memset(start, ord("x"), end - start)
print(f"escaped={os.getpid()}\\nready", flush=True)
time.sleep(1000)`,
  },
  {
    how: "it is started without an environment",
    program: "env -i sh",
    script: "echo escaped=$$; echo ready; exec sleep 1000",
  },
] as const;

/** Registers the tests of commands that run among the node's own files. */
export function testCommandsOfNode(open: () => ProcessHarness): void {
  describe("a command of the process executor", () => {
    let harness: ProcessHarness;
    let part: PartHandle;

    beforeEach(async () => {
      harness = open();
      part = await harness.openPart();
    });

    afterEach(async () => {
      await harness.close();
    });

    it("gives the command its environment and nothing else", async () => {
      const env = {
        PATH: "/usr/bin:/bin",
        "a.b": "not a shell's name",
        "BASH_FUNC_f%%": "() { echo hi; }",
        PPID: "x",
        OPTIND: "not a number",
        PWD: "/else where",
        IFS: "/a",
        dir: "$(touch /nothing)`id`'\"\\\n\n",
        EMPTY: "",
      };
      const command = { ...harness.shellCommand("task-0", ""), argv: ["/usr/bin/env", "-0"], env };
      await harness.executor.start(part, command);
      await harness.executor.wait(part, "task-0");
      const entries = harness.output(command).split("\0").slice(0, -1);
      const wanted = Object.entries({ ...env, GPUMESH_ATTEMPT_TOKEN: part.token }).map((entry) =>
        entry.join("="),
      );
      expect(entries.toSorted()).toEqual(wanted.toSorted());
    });

    it("writes no secret to a disk, and changes none", async () => {
      const secrets = { KEY: "hunter2 $PATH ${HOME} 'quoted'\n" };
      const plain = harness.shellCommand("task-0", 'printf "%s" "$KEY"');
      const command = { ...plain, env: { ...plain.env, ...secrets }, literals: ["KEY"], hidden: ["KEY"] };
      await harness.executor.start(part, command);
      await harness.executor.wait(part, "task-0");
      expect(harness.output(command)).toBe(secrets.KEY);
      const { stateDir } = harness.options;
      const { deadlineFile = "" } = new PartFolder(stateDir, part.id).record() ?? {};
      expect(spawnSync("grep", ["-r", "hunter2", stateDir, dirname(deadlineFile)]).status).toBe(1);
    });

    it("runs a program whose name looks like a variable or an option", async () => {
      const script = harness.shellCommand("task-0", "cp /bin/true 'lr=0.1' && cp /bin/true ./-x && exit 3");
      await harness.executor.start(part, script);
      expect(await harness.executor.wait(part, "task-0")).toMatchObject({ code: 3 });
      for (const [name, program] of [
        ["task-1", "lr=0.1"],
        ["task-2", "-x"],
      ] as const) {
        const command = { ...script, name, argv: [program], env: { PATH: harness.root } };
        await harness.executor.start(part, command);
        expect(await harness.executor.wait(part, name)).toMatchObject({ code: 0 });
      }
    });

    it("gives the command default signals, its own session, no stdin and its folder", async () => {
      const script = "cat; pwd; grep SigIgn /proc/$$/status; cat /proc/$$/oom_score_adj; cat /proc/$$/stat";
      const command = harness.shellCommand("task-0", script);
      await harness.executor.start(part, command);
      await harness.executor.wait(part, "task-0");
      const [folder, ignored, oomScore, stat] = harness.output(command).split("\n");
      expect(folder).toBe(harness.root);
      expect(ignored).toMatch(/^SigIgn:\s*0000000000000000$/);
      expect(Number(oomScore)).toBeGreaterThanOrEqual(0);
      const [pid, , , , processGroup, session] = stat?.split(" ") ?? [];
      expect([processGroup, session]).toEqual([pid, pid]);
    });

    it("lets the command lock as much memory as the machine allows, which network cards need", async () => {
      execFileSync("prlimit", ["--pid", String(process.pid), "--memlock=65536:"]);
      const command = harness.shellCommand("task-0", "ulimit -S -l; ulimit -H -l");
      await harness.executor.start(part, command);
      await harness.executor.wait(part, "task-0");
      const [soft, hard] = harness.output(command).split("\n");
      expect(soft).toBe(hard);
    });

    it("says why a command could not be started", async () => {
      const command = harness.shellCommand("task-0", "true");
      await harness.executor.start(part, { ...command, cwd: "/no such folder" });
      expect(await harness.executor.wait(part, "task-0")).toMatchObject({
        code: 126,
        reason: "cannot enter /no such folder",
      });
      await harness.executor.start(part, { ...command, name: "task-1", stderrPath: "/no/such/file" });
      expect(await harness.executor.wait(part, "task-1")).toMatchObject({
        code: 126,
        reason: "cannot write /no/such/file",
      });
    });

    it.each(TOKEN_LOSERS)("ends a process that has lost its token: $how", async ({ program, script }) => {
      writeFileSync(join(harness.root, "loser"), script);
      const command = harness.shellCommand("task-0", `(setsid ${program} loser &); sleep 1000`);
      const other = { ...harness.newPart(), id: "13.1" };
      await harness.executor.openPart(other);
      await harness.executor.setDeadline(other, harness.bootClockMs() + 60_000);
      const others = {
        ...harness.shellCommand("task-1", `(setsid ${program} loser &); sleep 1000`),
        pauseMsMax: 0,
      };
      await harness.startReady(part, command);
      await harness.startReady(other, others);
      const escaped = harness.printed(command, "escaped");
      expect(readFileSync(`/proc/${escaped}/environ`, "latin1")).not.toContain(part.token);
      expect(partOfProcess(escaped, harness.options)).toBe(part.id);
      expect(await harness.executor.endPart(part, 0)).toEqual({ kind: "gone" });
      expect(liveProcess(escaped)).toBeUndefined();
      const deadlineMs = harness.bootClockMs() + 1_000;
      expect(liveProcess(harness.printed(others, "escaped"))).toBeDefined();
      await harness.executor.setDeadline(other, deadlineMs, { allowEarlier: true });
      await until(() => liveProcess(harness.printed(others, "escaped")) === undefined);
    });
  });
}
