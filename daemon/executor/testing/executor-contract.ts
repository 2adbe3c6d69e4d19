import { afterEach, beforeEach, describe, expect, it } from "vitest";
import type { CommandSpec, Executor, ExecutorErrorCode, PartHandle } from "../executor.ts";

/** What a command of the contract does. Each harness does it in its own way. */
export type ContractProgram =
  | { readonly kind: "exits"; readonly code: number; readonly stdout?: string }
  | { readonly kind: "dies"; readonly signal: "SIGINT" | "SIGSEGV" }
  | { readonly kind: "missing" }
  | { readonly kind: "not-executable" }
  /** Has this many processes at one time, and exits with 0. Fails if it may not have them. */
  | { readonly kind: "starts"; readonly processes: number }
  /** Uses all of a CPU until it is ended. */
  | { readonly kind: "computes" }
  | { readonly kind: "runs"; readonly onTerm: "end" | "ignore" }
  /** Runs until TERM, then saves its work for this long, and exits with 0. */
  | { readonly kind: "saves"; readonly forMs: number };

export interface ExecutorHarness {
  readonly executor: Executor;
  /** Whether this machine can limit what a part uses. */
  readonly hasLimits: boolean;
  bootClockMs(): number;
  /** Lets time pass. */
  pass(ms: number): Promise<void>;
  newPart(): PartHandle;
  command(name: string, program: ContractProgram): CommandSpec;
  /** Starts a command and resolves when it is ready to be signalled. */
  startReady(part: PartHandle, command: CommandSpec): Promise<void>;
  output(command: CommandSpec): string;
  close(): Promise<void>;
}

/** Registers the tests that every executor must pass. */
export function testExecutorContract(name: string, open: () => Promise<ExecutorHarness>): void {
  describe(`${name} keeps the contract of an executor`, () => {
    let harness: ExecutorHarness;
    let executor: Executor;
    let part: PartHandle;

    beforeEach(async () => {
      harness = await open();
      executor = harness.executor;
      part = harness.newPart();
      await executor.openPart(part);
      await executor.setDeadline(part, harness.bootClockMs() + 60_000);
    });

    afterEach(async () => {
      await harness.close();
    });

    const runs = (onTerm: "end" | "ignore"): ContractProgram => ({ kind: "runs", onTerm });

    const stateOf = async ({ id }: PartHandle, name: string): Promise<string | undefined> => {
      const found = (await executor.list()).find((each) => each.part.id === id);
      return found?.commands.find((command) => command.name === name)?.state.kind;
    };

    /** Ends the deadline, and resolves when the command that computes uses no more CPU time. */
    const pause = async (name: string): Promise<number> => {
      await executor.setDeadline(part, harness.bootClockMs(), { allowEarlier: true });
      await harness.pass(1_000);
      for (let before = -1; ; await harness.pass(500)) {
        const cpuMs = await executor.cpuMs(part, name);
        if (cpuMs === before) return cpuMs;
        before = cpuMs;
      }
    };

    it.each([
      [{ kind: "exits", code: 0 }, 0, null],
      [{ kind: "exits", code: 3 }, 3, null],
      [{ kind: "missing" }, 127, null],
      [{ kind: "not-executable" }, 126, null],
      [{ kind: "dies", signal: "SIGSEGV" }, 139, "SIGSEGV"],
      [{ kind: "dies", signal: "SIGINT" }, 130, "SIGINT"],
    ] as const)("gives the code a shell would give: %o", async (program, code, signal) => {
      const started = await executor.start(part, harness.command("task-0", program));
      await harness.pass(1);
      const exit = await executor.wait(part, "task-0");
      expect(exit).toMatchObject({ code, signal, endedBy: "itself", startedAtMs: started.startedAtMs });
      expect(exit.endedAtMs).toBeGreaterThanOrEqual(exit.startedAtMs);
    });

    it("appends output to the files", async () => {
      const [first, second] = ["task-0", "task-1"].map((task) =>
        harness.command(task, { kind: "exits", code: 0, stdout: "hello\n" }),
      ) as [CommandSpec, CommandSpec];
      for (const command of [first, { ...second, stdoutPath: first.stdoutPath }]) {
        await executor.start(part, command);
        await harness.pass(1);
        await executor.wait(part, command.name);
      }
      expect(harness.output(first)).toBe("hello\nhello\n");
    });

    it("starts a command once, however often it is asked to", async () => {
      const command = harness.command("task-0", { kind: "exits", code: 7, stdout: "ran\n" });
      const starts = await Promise.all([executor.start(part, command), executor.start(part, command)]);
      await harness.pass(1);
      await executor.wait(part, "task-0");
      const late = await executor.start(part, command);
      expect([...starts, late].map((start) => start.adopted)).toEqual([false, true, true]);
      expect(new Set([...starts, late].map((start) => start.startedAtMs)).size).toBe(1);
      expect(await executor.wait(part, "task-0")).toMatchObject({ code: 7 });
      expect(harness.output(command)).toBe("ran\n");
    });

    it("counts the CPU time of each command", async () => {
      await harness.startReady(part, harness.command("task-0", runs("end")));
      await harness.startReady(part, harness.command("task-1", { kind: "computes" }));
      while ((await executor.cpuMs(part, "task-1")) < 500) await harness.pass(50);
      expect(await executor.cpuMs(part, "task-0")).toBeLessThan(await executor.cpuMs(part, "task-1"));
      await expectCode("unknown-command", executor.cpuMs(part, "task-2"));
    });

    it("stops a command by TERM, and the others run on", async () => {
      await harness.startReady(part, harness.command("task-0", runs("end")));
      await harness.startReady(part, harness.command("task-1", runs("end")));
      expect(await executor.stop(part, "task-0", 10_000)).toMatchObject({ code: 143, endedBy: "stopped" });
      const states = (await executor.list())[0]?.commands.map(({ name, state }) => [name, state.kind]);
      expect(states).toEqual([
        ["task-0", "exited"],
        ["task-1", "running"],
      ]);
    });

    it("kills a command that ignores TERM, after the grace and not before", async () => {
      await harness.startReady(part, harness.command("task-0", runs("ignore")));
      const askedAtMs = harness.bootClockMs();
      const stopping = executor.stop(part, "task-0", 500);
      await harness.pass(500);
      const exit = await stopping;
      expect(exit).toMatchObject({ code: 137, signal: "SIGKILL", endedBy: "stopped" });
      // The clock has steps of 10 ms.
      expect(exit.endedAtMs - askedAtMs).toBeGreaterThanOrEqual(490);
    });

    it("lets a later stop shorten the grace, and never lengthen it", async () => {
      await harness.startReady(part, harness.command("task-0", runs("ignore")));
      const askedAtMs = harness.bootClockMs();
      const stops = [60_000, 300, 60_000].map((graceMs) => executor.stop(part, "task-0", graceMs));
      await harness.pass(300);
      for (const exit of await Promise.all(stops)) expect(exit.endedAtMs - askedAtMs).toBeLessThan(20_000);
    });

    it("ends a part with all its commands, also those that ignore TERM, and answers the same when asked again", async () => {
      await harness.startReady(part, harness.command("task-0", runs("ignore")));
      await harness.startReady(part, harness.command("task-1", runs("end")));
      await executor.start(part, harness.command("task-2", { kind: "exits", code: 5 }));
      await harness.pass(1);
      await executor.wait(part, "task-2");
      const ending = executor.endPart(part, 1_500);
      await harness.pass(1_500);
      expect(await ending).toEqual({ kind: "gone" });
      expect(await executor.wait(part, "task-0")).toMatchObject({ code: 137, endedBy: "stopped" });
      expect(await executor.wait(part, "task-1")).toMatchObject({ code: 143, endedBy: "stopped" });
      expect(await executor.wait(part, "task-2")).toMatchObject({ code: 5, endedBy: "itself" });
      expect(await executor.endPart(part, 200)).toEqual({ kind: "gone" });
    });

    it("gives a part that ends a grace period, until that is over or cut short", async () => {
      for (const [name, forMs] of [
        ["task-0", 600],
        ["task-1", 30_000],
      ] as const)
        await harness.startReady(part, harness.command(name, { kind: "saves", forMs }));
      const askedAtMs = harness.bootClockMs();
      const ending = executor.endPart(part, 60_000);
      await harness.pass(1_500);
      const saved = await executor.wait(part, "task-0");
      expect(saved).toMatchObject({ code: 0, endedBy: "stopped" });
      expect(saved.endedAtMs - askedAtMs).toBeGreaterThanOrEqual(590);
      const cutShort = executor.endPart(part, 0);
      await harness.pass(1);
      expect(await Promise.all([ending, cutShort])).toEqual([{ kind: "gone" }, { kind: "gone" }]);
      expect(await executor.wait(part, "task-1")).toMatchObject({ code: 137, endedBy: "stopped" });
    });

    it("starts nothing in a part that has ended, and forgets a part only after its end", async () => {
      await expectCode("part-not-gone", executor.forgetPart(part));
      await executor.endPart(part, 0);
      await expectCode("part-ended", executor.start(part, harness.command("task-0", runs("end"))));
      await expectCode("part-ended", executor.openPart(part));
      expect(await executor.list()).toEqual([{ part, ended: true, deadlineMs: null, commands: [] }]);
      await executor.forgetPart(part);
      expect(await executor.list()).toEqual([]);
    });

    it("ends and forgets a part that was never opened", async () => {
      const other = { ...harness.newPart(), id: "99.9" };
      expect(await executor.endPart(other, 0)).toEqual({ kind: "gone" });
      await executor.forgetPart(other);
    });

    it("starts nothing without a deadline, and a command of a paused part begins when the part resumes", async () => {
      const other = { ...harness.newPart(), id: "99.9" };
      const command = harness.command("task-0", { kind: "exits", code: 0, stdout: "ran\n" });
      await expectCode("part-not-open", executor.start(other, command));
      await expectCode("part-not-open", executor.setDeadline(other, harness.bootClockMs() + 60_000));
      await executor.openPart(other);
      await expectCode("no-deadline-ahead", executor.start(other, command));
      await executor.setDeadline(other, harness.bootClockMs());
      expect(await executor.start(other, command)).toMatchObject({ adopted: false });
      await harness.pass(500);
      expect(await stateOf(other, "task-0")).toBe("running");
      await executor.setDeadline(other, harness.bootClockMs() + 60_000);
      await harness.pass(1);
      expect(await executor.wait(other, "task-0")).toMatchObject({ code: 0, endedBy: "itself" });
      expect(harness.output(command)).toBe("ran\n");
      await executor.endPart(other, 0);
    });

    it("pauses a command at the deadline, and resumes it with the next one", async () => {
      await harness.startReady(part, harness.command("task-0", { kind: "computes" }));
      const cpuMs = await pause("task-0");
      await harness.pass(1_200);
      expect(await executor.cpuMs(part, "task-0")).toBe(cpuMs);
      await executor.setDeadline(part, harness.bootClockMs() + 60_000);
      while ((await executor.cpuMs(part, "task-0")) < cpuMs + 100) await harness.pass(50);
      expect(await executor.stop(part, "task-0", 10_000)).toMatchObject({ code: 143, endedBy: "stopped" });
    });

    it("sends TERM to a paused command only when it resumes, and kills it if the grace period ends first", async () => {
      await harness.startReady(part, harness.command("task-0", { kind: "computes" }));
      for (const name of ["task-1", "task-2"])
        await harness.startReady(part, harness.command(name, { kind: "saves", forMs: 10 }));
      await pause("task-0");
      const [killed, saved] = [executor.stop(part, "task-1", 1_200), executor.stop(part, "task-2", 60_000)];
      await harness.pass(1_200);
      expect(await killed).toMatchObject({ code: 137, endedBy: "stopped" });
      expect([await stateOf(part, "task-0"), await stateOf(part, "task-2")]).toEqual(["running", "running"]);
      await executor.setDeadline(part, harness.bootClockMs() + 60_000);
      await harness.pass(100);
      expect(await saved).toMatchObject({ code: 0, endedBy: "stopped" });
    });

    it("ends a paused part without letting it run again", async () => {
      await harness.startReady(part, harness.command("task-0", { kind: "computes" }));
      await harness.startReady(part, harness.command("task-1", { kind: "saves", forMs: 10 }));
      await pause("task-0");
      const ending = executor.endPart(part, 0);
      await harness.pass(1);
      expect(await ending).toEqual({ kind: "gone" });
      expect(await executor.wait(part, "task-1")).toMatchObject({ code: 137, endedBy: "stopped" });
    });

    it("lets no deadline move back by itself, and kills a command that is paused for too long", async () => {
      await harness.startReady(part, { ...harness.command("task-0", runs("end")), pauseMsMax: 1_000 });
      const deadlineMs = harness.bootClockMs() + 1_500;
      await executor.setDeadline(part, deadlineMs, { allowEarlier: true });
      await executor.setDeadline(part, harness.bootClockMs() + 1);
      await harness.pass(2_500);
      const exit = await executor.wait(part, "task-0");
      expect(exit).toMatchObject({ code: 137, endedBy: "deadline" });
      // The clock has steps of 10 ms.
      expect(exit.endedAtMs - deadlineMs).toBeGreaterThanOrEqual(990);
    });

    it("ends a call to wait when its signal aborts, and leaves the command alone", async () => {
      await harness.startReady(part, harness.command("task-0", runs("end")));
      const abort = new AbortController();
      const waiting = executor.wait(part, "task-0", abort.signal);
      abort.abort(new Error("enough"));
      await expect(waiting).rejects.toThrow("enough");
      expect((await executor.list())[0]?.commands[0]?.state.kind).toBe("running");
    });

    it("limits the processes of a part, and reports when it reached the limit", async () => {
      const limited = executor.openPart(part, { limits: { pids: 20 } });
      if (!harness.hasLimits) return expectCode("no-such-limit", limited);
      await limited;
      const exits = [];
      for (const processes of [10, 60]) {
        const command = harness.command(`task-${processes}`, { kind: "starts", processes });
        await executor.start(part, command);
        await harness.pass(1);
        exits.push(await executor.wait(part, command.name));
      }
      expect(exits).toMatchObject([
        { code: 0, reason: null },
        { code: 2, reason: "no more processes could be started: the job's limit is 20 per node" },
      ]);
    });

    it("ends a command at once, with the reason, if its user does not exist", async () => {
      await executor.openPart(part, { user: "no-such-user" });
      const command = harness.command("task-0", { kind: "exits", code: 0, stdout: "ran\n" });
      await executor.start(part, command);
      await harness.pass(1);
      const reason = "there is no user no-such-user on this node";
      expect(await executor.wait(part, "task-0")).toMatchObject({ code: 126, endedBy: "itself", reason });
      expect(await executor.start(part, command)).toMatchObject({ adopted: true });
      expect(harness.output(command)).toBe("");
    });

    it("refuses what it does not know or cannot use", async () => {
      await expectCode("unknown-command", executor.wait(part, "task-9"));
      await expectCode("unknown-command", executor.stop(part, "task-9", 0));
      await expectCode("bad-name", executor.openPart({ ...part, id: "../12" }));
      await expectCode("bad-name", executor.openPart({ ...part, token: "short" }));
      const command = harness.command("task-0", { kind: "exits", code: 0 });
      await expectCode("bad-name", executor.start(part, { ...command, name: "cgroup.procs" }));
      await expectCode("bad-command", executor.start(part, { ...command, argv: [] }));
      await expectCode("bad-command", executor.start(part, { ...command, argv: ["a\0b"] }));
      await expectCode("bad-command", executor.start(part, { ...command, env: { "A=B": "c" } }));
      await expectCode("bad-command", executor.start(part, { ...command, cwd: "relative" }));
    });
  });
}

async function expectCode(code: ExecutorErrorCode, outcome: Promise<unknown>): Promise<void> {
  await expect(outcome).rejects.toMatchObject({ name: "ExecutorError", code });
}
