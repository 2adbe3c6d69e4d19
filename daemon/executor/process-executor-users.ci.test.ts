import {
  chmodSync,
  chownSync,
  existsSync,
  lstatSync,
  mkdirSync,
  readdirSync,
  rmSync,
  statSync,
  symlinkSync,
  writeFileSync,
} from "node:fs";
import { dirname, join } from "node:path";
import { afterEach, beforeEach, describe, expect, it } from "vitest";
import { cgroupFolders } from "./processes/cgroup.ts";
import type { CommandExit, CommandSpec, PartHandle, PartSetup } from "./executor.ts";
import { ProcessHarness, until } from "./testing/process-executor-harness.ts";
import { liveProcess, sendSignal } from "./processes/processes.ts";
import { findUser } from "./run-as.ts";

const nobody = findUser("nobody");
const isRoot = process.getuid?.() === 0;

describe.skipIf(!isRoot || nobody === undefined)("commands of another user (as root)", () => {
  const { uid = 0, gid = 0 } = nobody ?? {};
  let harness: ProcessHarness;
  let part: PartHandle;
  beforeEach(async () => {
    harness = new ProcessHarness("auto");
    part = harness.newPart();
    chmodSync(harness.root, 0o755);
    await harness.executor.openPart(part, { user: "nobody" });
    await harness.executor.setDeadline(part, harness.bootClockMs() + 60_000);
  });
  afterEach(() => harness.close());

  /** A command that writes into a folder of its user. */
  function command(script: string, env: Readonly<Record<string, string>> = {}): CommandSpec {
    const made = harness.shellCommand("task-0", script);
    chownSync(dirname(made.stdoutPath), uid, gid);
    return { ...made, env: { ...made.env, ...env } };
  }

  async function run(spec: CommandSpec): Promise<CommandExit> {
    await harness.executor.start(part, spec);
    return harness.executor.wait(part, spec.name);
  }

  it("have only the rights of this user, who owns what they write", async () => {
    const spec = command("id -u; id -g; id -G; cat /proc/$$/stat; cat; cat /etc/shadow");
    expect(await run(spec)).toMatchObject({ code: 1, reason: null });
    const [user, group, groups, stat] = harness.output(spec).split("\n");
    expect([user, group, groups]).toEqual([`${uid}`, `${gid}`, `${gid}`]);
    const [pid, , , , , session] = stat?.split(" ") ?? [];
    expect(session).toBe(pid);
    for (const path of [part.dir, spec.stdoutPath, spec.stderrPath]) expect(lstatSync(path).uid).toBe(uid);
  });

  it("get their environment and nothing else", async () => {
    const env = { "a.b": "no shell's name", PPID: "x", IFS: "/a", dir: "$(id)'\"\\\n", EMPTY: "" };
    const spec = { ...command("", env), argv: ["/usr/bin/env", "-0"] };
    await run(spec);
    const wanted = Object.entries({ ...spec.env, GPUMESH_ATTEMPT_TOKEN: part.token }).map((one) =>
      one.join("="),
    );
    expect(harness.output(spec).split("\0").slice(0, -1).toSorted()).toEqual(wanted.toSorted());
  });

  it("cannot make root run what their environment names", async () => {
    const trace = join(harness.root, "trace");
    mkdirSync(trace, { mode: 0o777 });
    chmodSync(trace, 0o777);
    // The loader of each program writes a file with its pid. The file belongs to the user that the program runs as.
    const env = { LD_DEBUG: "files", LD_DEBUG_OUTPUT: join(trace, "loaded") };
    await run(command("true", env));
    const owners = readdirSync(trace).map((name) => lstatSync(join(trace, name)).uid);
    expect(new Set(owners)).toEqual(new Set([uid]));
  });

  it("report what their user may not do", async () => {
    const closed = join(harness.root, "closed");
    mkdirSync(closed, { mode: 0o700 });
    const spec = command("true");
    expect(await run({ ...spec, cwd: closed })).toMatchObject({
      code: 126,
      reason: `cannot enter ${closed}`,
    });
    const stdoutPath = join(closed, "out");
    expect(await run({ ...spec, name: "task-1", stdoutPath })).toMatchObject({
      code: 126,
      reason: `cannot write ${stdoutPath}`,
    });
  });

  it("do not write through a link to a file of others", async () => {
    const target = join(harness.root, "root's");
    writeFileSync(target, "", { mode: 0o666 });
    chmodSync(target, 0o666);
    const spec = command("echo mine");
    rmSync(spec.stdoutPath, { force: true });
    symlinkSync(target, spec.stdoutPath);
    expect(await run(spec)).toMatchObject({ code: 126 });
    expect(statSync(target).size).toBe(0);
  });

  it("die with their shim", async () => {
    const spec = command("echo self=$$; echo ready; while :; do sleep 0.05; done");
    await harness.startReady(part, spec);
    const folder = harness.folder(part, "task-0");
    const guard = folder.started()?.guard.pid ?? 0;
    sendSignal(guard, "SIGSTOP");
    sendSignal(folder.shim()?.pid ?? 0, "SIGKILL");
    try {
      await until(() => liveProcess(harness.printed(spec, "self")) === undefined, 500);
    } finally {
      sendSignal(guard, "SIGKILL");
    }
  });
});

describe("limits", () => {
  let harness: ProcessHarness;
  let part: PartHandle;
  beforeEach(() => {
    harness = new ProcessHarness("auto");
    part = harness.newPart();
  });
  afterEach(() => harness.close());

  const canLimit = (what: string): boolean => harness.executor.capabilities.limits.includes(what);

  async function run(setup: PartSetup, script: string): Promise<CommandExit> {
    await harness.executor.openPart(part, setup);
    await harness.executor.setDeadline(part, harness.bootClockMs() + 60_000);
    await harness.executor.start(part, harness.shellCommand("task-0", script));
    return harness.executor.wait(part, "task-0");
  }

  it("of memory end the command, and its exit says so", async (context) => {
    if (!canLimit("memory")) context.skip("no control group limits memory here");
    const exit = await run(
      { limits: { memoryMiB: 32 } },
      "head -c 200000000 /dev/zero | tail -c 199999999 >/dev/null",
    );
    expect(exit).toMatchObject({
      code: 137,
      endedBy: "itself",
      reason: "out of memory: the job's limit is 32 MiB per node",
    });
  });

  it.for([
    ["memory", { memoryMiB: 32 }, "head -c 200000000 /dev/zero | tail -c 199999999 >/dev/null", "is 32 MiB"],
    ["pids", { pids: 8 }, "for n in $(seq 20); do sleep 60 & done", "is 8 per node"],
  ] as const)(
    "of %s are known to be reached when the command succeeds",
    async ([what, limits, greedy, words], context) => {
      if (!canLimit(what)) context.skip(`no control group limits ${what} here`);
      expect(await run({ limits }, `(${greedy}); true`)).toMatchObject({ code: 0 });
      expect(harness.executor.limitsReached(part)).toEqual([expect.stringContaining(words)]);
    },
  );

  it("of the whole machine's memory end it too, and its exit says so", async (context) => {
    if (!canLimit("memory")) context.skip("no control group limits memory here");
    // A group around all parts stands for the machine.
    const [file = ""] = cgroupFolders(harness.options.cgroupBaseName)
      .flatMap((folder) => ["memory.limit_in_bytes", "memory.max"].map((name) => join(folder, name)))
      .filter((path) => existsSync(path));
    writeFileSync(file, String(32 * 1_048_576));
    const exit = await run({}, "head -c 200000000 /dev/zero | tail -c 199999999 >/dev/null");
    expect(exit.code).toBe(137);
    expect(exit.reason).toMatch(/^out of memory: all \d+ MiB of the node were in use$/);
  });

  it("of CPU time slow the command down", async (context) => {
    if (!canLimit("cpu")) context.skip("no control group limits CPU time here");
    // Ended by the kernel after one second of CPU time, which it counts in ticks: two seconds here, more or less.
    const exit = await run({ limits: { cpus: 0.5 } }, "ulimit -t 1; while :; do :; done");
    expect(exit.endedAtMs - exit.startedAtMs).toBeGreaterThan(1_400);
  });
});
