import { existsSync } from "node:fs";
import { readFileSync } from "node:fs";
import { mkdtemp, readFile, rm } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterEach, beforeEach, describe, expect, it, vi } from "vitest";
import { freezeTime, untilFrozen } from "./frozen-time.fixture.ts";
import { HANG_MS } from "./testing/hang.ts";
import { COMMAND_LIMITS, runCommand } from "./run-command.ts";

let dir: string;

beforeEach(async () => {
  dir = await mkdtemp(join(tmpdir(), "gpumesh-run-command-"));
});

afterEach(async () => {
  await rm(dir, { recursive: true, force: true });
});

describe("runCommand", () => {
  it("returns the exit code and both outputs", async () => {
    expect(await sh("printf out; printf err >&2; exit 14")).toEqual({
      kind: "exited",
      exitCode: 14,
      stdout: "out",
      stderr: "err",
    });
  });

  it("passes arguments unchanged, without a shell", async () => {
    const end = await runCommand("printf", ["%s", "$(id); 'a b'"], { timeoutMs: HANG_MS });
    expect(end).toMatchObject({ kind: "exited", stdout: "$(id); 'a b'" });
  });

  it("reports a signal as exit code 128 plus its number", async () => {
    expect(await sh("kill -TERM $$")).toMatchObject({ kind: "exited", exitCode: 143 });
  });

  it("reports that a program is absent", async () => {
    const end = await runCommand("nvidia-smi", [], { timeoutMs: HANG_MS, env: { PATH: dir } });
    expect(end).toEqual({ kind: "absent" });
  });

  it("kills the command and its helpers at the deadline without waiting for them", async () => {
    const pids = join(dir, "pids");
    using _ = freezeTime();
    // The helper would keep the output pipe open for longer than the test may take.
    const script = `sleep 1000 & trap '' TERM; echo $! $$ > ${pids}.new; mv ${pids}.new ${pids}; wait`;
    const ending = sh(script, { timeoutMs: 1000 });
    await untilFrozen(() => existsSync(pids));
    vi.advanceTimersByTime(1000);
    const end = await ending;
    expect(end).toEqual({ kind: "failed", reason: "it did not end within 1000 ms and was killed" });
    const left = (await readFile(pids, "utf8")).trim().split(" ").map(Number);
    expect(left).toHaveLength(2);
    for (const pid of left) await vi.waitFor(() => expect(isAlive(pid)).toBe(false));
  });

  it("ends on abort, and does not start after one", async () => {
    const abort = new AbortController();
    const running = sh("sleep 60", { timeoutMs: 30_000, signal: abort.signal });
    abort.abort();
    expect(await running).toEqual({ kind: "failed", reason: "it was cancelled" });
    expect(await sh(`touch ${dir}/started`, { signal: abort.signal })).toMatchObject({ kind: "failed" });
    await expect(readFile(join(dir, "started"))).rejects.toThrow("ENOENT");
  });

  it("stops a command that never stops writing", async () => {
    const end = await runCommand("yes", [], { timeoutMs: 30_000 });
    expect(end).toEqual({
      kind: "failed",
      reason: `it wrote more than ${COMMAND_LIMITS.outputBytesMax} bytes`,
    });
  });

  it("starts any number of commands, but none while too many killed ones are still there", async () => {
    const abort = new AbortController();
    const running = Array.from({ length: COMMAND_LIMITS.abandonedMax * 2 }, () =>
      sh("sleep 60", { timeoutMs: 30_000, signal: abort.signal }),
    );
    expect(await sh("exit 0")).toMatchObject({ kind: "exited" });
    abort.abort();
    // This process learns of no exit before this turn of the event loop ends.
    const refused = sh("exit 0");
    expect(await refused).toMatchObject({
      kind: "failed",
      reason: expect.stringContaining("are still there"),
    });
    for (const end of await Promise.all(running)) expect(end).toMatchObject({ reason: "it was cancelled" });
    await vi.waitFor(async () => expect(await sh("exit 0")).toMatchObject({ kind: "exited" }));
  });
});

function sh(script: string, options: { timeoutMs?: number; signal?: AbortSignal } = {}) {
  return runCommand("sh", ["-c", script], { timeoutMs: HANG_MS, ...options });
}

/**
 * Whether the process still runs. A killed helper may stay as a zombie until its new parent reaps it: that counts as
 * ended.
 */
function isAlive(pid: number): boolean {
  try {
    return !/^State:\s+Z/m.test(readFileSync(`/proc/${pid}/status`, "utf8"));
  } catch {
    return false;
  }
}
