import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { afterEach, beforeEach, describe, expect, it } from "vitest";
import { EXIT_CODE_TRAP } from "../../../scheduler/model/command-line/exit-code.ts";
import { bootClockMs } from "../boot-clock.ts";
import type { CommandSpec, PartHandle } from "../executor.ts";
import { until, type ProcessHarness } from "./process-executor-harness.ts";
import { ProcessExecutor } from "../process-executor.ts";
import { liveProcess, sendSignal } from "../processes/processes.ts";

/** Reports that it is ready, and on TERM saves its work for 1.5 s, or `slowly` for 10 minutes, printing meanwhile. */
const SAVER = `
import signal, sys, time
def save(*_):
    for step in range(6000 if "slowly" in sys.argv else 15):
        print("saving", step, flush=True)
        time.sleep(0.1)
    print("saved", flush=True)
    sys.exit(0)
signal.signal(signal.SIGTERM, save)
print("ready", flush=True)
while True: time.sleep(0.1)
`;

/** Like torchrun, it passes TERM on to its rank, and then waits for the other nodes. */
const LAUNCHER = `
import os, signal, subprocess, sys, time
rank = subprocess.Popen(sys.argv[1:], env={**os.environ, "TORCHELASTIC_RUN_ID": "none"})
def stop(*_):
    if rank.returncode is not None: sys.exit(1)
    print("passed on", flush=True)
    rank.terminate()
signal.signal(signal.SIGTERM, stop)
rank.wait()
time.sleep(1000)
`;

/** Registers the tests for commands that have work to save when they are told to stop. */
export function testStopping(open: () => ProcessHarness): void {
  describe("a command that is told to stop", () => {
    let harness: ProcessHarness;
    let part: PartHandle;
    let save: string;

    beforeEach(async () => {
      harness = open();
      part = await harness.openPart();
      writeFileSync(join(harness.root, "save.py"), SAVER);
      save = "python3 save.py";
    });

    afterEach(async () => {
      await harness.close();
    });

    const start = async (script: string): Promise<CommandSpec> => {
      const command = harness.shellCommand("task-0", script);
      await harness.startReady(part, command);
      return command;
    };
    const saves = (command: CommandSpec): number => harness.output(command).match(/^saved$/gm)?.length ?? 0;

    it("does not run between a freeze and a stop without grace period", async () => {
      const script = "trap 'exit 7' TERM; echo ready; until [ -e go ]; do :; done; echo went on";
      const commands = ["task-0", "task-1"].map((name) => harness.shellCommand(name, script));
      for (const command of commands) await harness.startReady(part, command);
      await harness.executor.freeze(part, 600_000, { untilStop: true });
      writeFileSync(join(harness.root, "go"), "");
      await harness.executor.endPart(part, 0);
      for (const command of commands) {
        expect(await harness.executor.wait(part, command.name)).toMatchObject({ code: 137 });
        expect(harness.output(command)).not.toContain("went on");
      }
    });

    it.each([
      { how: "under a shell", line: "SAVE; echo went on", code: 143 },
      { how: "in place of the shell", line: "exec SAVE", code: 0 },
      { how: "printing to another program", line: "SAVE | cat", code: 143 },
      { how: "in the background", line: "SAVE & wait", code: 143 },
      { how: "in a session of its own", line: "setsid --wait SAVE", code: 143 },
      { how: "under a shell that reports its code", line: `${EXIT_CODE_TRAP}SAVE; echo went on`, code: 0 },
      {
        how: "under timeout in such a shell",
        line: `${EXIT_CODE_TRAP}timeout 900 SAVE; echo went on`,
        code: 0,
      },
      { how: "in a pipe of such a shell", line: `${EXIT_CODE_TRAP}SAVE | cat`, code: 143 },
      { how: "in the background of such a shell", line: `${EXIT_CODE_TRAP}SAVE & wait`, code: 143 },
      { how: "under such a shell with a trap", line: `${EXIT_CODE_TRAP}trap 'exit 7' TERM; SAVE`, code: 7 },
      { how: "under a shell that has a trap", line: "trap 'echo cleaned; exit 7' TERM; SAVE", code: 7 },
    ])("gets a grace period $how, and ends with it", async ({ line, code }) => {
      const command = await start(line.replace("SAVE", save));
      const askedAtMs = bootClockMs();
      expect(await harness.executor.endPart(part, 20_000)).toEqual({ kind: "gone" });
      expect(bootClockMs() - askedAtMs).toBeLessThan(15_000);
      expect(saves(command)).toBe(1);
      expect(harness.output(command)).not.toContain("went on");
      expect(await harness.executor.wait(part, "task-0")).toMatchObject({ code, endedBy: "stopped" });
    });

    it.each([
      { before: "exec ", code: 1 },
      { before: EXIT_CODE_TRAP, code: 143 },
    ])("gets one TERM under a launcher, which ends after it: $code", async ({ before, code }) => {
      writeFileSync(join(harness.root, "launch.py"), LAUNCHER);
      const command = await start(`${before}python3 launch.py ${save}`);
      await harness.executor.endPart(part, 20_000);
      expect(saves(command)).toBe(1);
      expect(harness.output(command)).not.toContain("passed on");
      expect(await harness.executor.wait(part, "task-0")).toMatchObject({ code });
    });

    it("ends at once if no process has work to save, whichever waits for another", async () => {
      await start("trap 'exit 7' TERM; (echo ready; sleep 1000; :) | cat; echo went on");
      const askedAtMs = bootClockMs();
      await harness.executor.endPart(part, 20_000);
      expect(bootClockMs() - askedAtMs).toBeLessThan(10_000);
      expect(await harness.executor.wait(part, "task-0")).toMatchObject({ code: 7, endedBy: "stopped" });
    });

    it("may save its work with programs that its own trap starts", async () => {
      const command = await start(
        "trap 'sleep 2; echo saved; exit 0' TERM; echo ready; while :; do sleep 0.05; done",
      );
      await harness.executor.endPart(part, 20_000);
      expect(saves(command)).toBe(1);
    });

    it("has the rest of its time, and no second TERM, when the daemon starts again meanwhile", async () => {
      const command = await start(`${save} & wait`);
      const first = harness.executor.endPart(part, 20_000);
      await until(() => harness.output(command).includes("saving 3"));
      expect(await new ProcessExecutor(harness.options).endPart(part, 30_000)).toEqual({ kind: "gone" });
      expect(saves(command)).toBe(1);
      // A real daemon would be dead. This one still looks at the part, whose folder must stay until then.
      await first;
    });

    it("is killed at once if that is requested while it saves its work", async () => {
      const command = await start(save);
      const ending = harness.executor.endPart(part, 20_000);
      await until(() => harness.output(command).includes("saving 3"));
      await harness.executor.endPart(part, 0);
      expect(await ending).toEqual({ kind: "gone" });
      expect(saves(command)).toBe(0);
    });

    it("is killed when its time is over, with all processes that it has left", async () => {
      const command = await start(
        "(trap '' TERM; echo self=$$; echo ready; while :; do sleep 0.1; done) & :; wait",
      );
      const askedAtMs = bootClockMs();
      expect(await harness.executor.endPart(part, 1_000)).toEqual({ kind: "gone" });
      expect(bootClockMs() - askedAtMs).toBeGreaterThanOrEqual(990);
      expect(await harness.executor.wait(part, "task-0")).toMatchObject({ endedBy: "stopped" });
      expect(liveProcess(harness.printed(command, "self"))).toBeUndefined();
    });

    it("leaves nothing if its guard dies while it saves its work", async () => {
      const command = await start(`${save} slowly & wait`);
      const ending = harness.executor.endPart(part, 600_000);
      await until(() => harness.output(command).includes("saving 3"));
      sendSignal(harness.folder(part, "task-0").started()?.guard.pid ?? 0, "SIGKILL");
      expect(await ending).toEqual({ kind: "gone" });
      expect(saves(command)).toBe(0);
    });
  });
}
