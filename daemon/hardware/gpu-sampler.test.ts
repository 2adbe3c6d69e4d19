import { chmod, mkdtemp, readFile, rm, writeFile } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterEach, beforeEach, describe, expect, it, vi } from "vitest";
import { freezeTime, untilFrozen } from "../../runtime/frozen-time.fixture.ts";
import { HANG_MS } from "../../runtime/testing/hang.ts";
import { GpuSampler } from "./gpu-sampler.ts";

const one = "GPU-00000001";
const two = "GPU-00000002";
const timing = { intervalS: 1, silenceMaxMs: HANG_MS, restartDelayMinMs: 20, restartDelayMaxMs: 40 };

let dir: string;
let changes: string[];
let sampler: GpuSampler;

beforeEach(async () => {
  dir = await mkdtemp(join(tmpdir(), "gpumesh-sampler-"));
  changes = [];
  sampler = samplerWith(timing);
});

afterEach(async () => {
  sampler.stop();
  await rm(dir, { recursive: true, force: true });
});

describe("GpuSampler", () => {
  it("reads all samples from one process, and ends it on stop", async () => {
    await install(`${header}; while :; do ${row(one, "7 %")}; ${row(two, "9 %")}; sleep 0.02; done`);
    sampler.start();
    sampler.start();
    await vi.waitFor(() => expect(sampler.latest(two)?.sample.gpuPercent).toBe(9), waiting);
    expect(sampler.latest(one)).toMatchObject({ sample: { gpuPercent: 7 }, ageMs: expect.any(Number) });
    expect(sampler.latest(one)?.idleMs).toBeLessThan(10_000);
    expect(sampler.latest("GPU-00000003")).toBeNull();
    sampler.stop();
    const pids = await startedPids();
    expect(pids).toHaveLength(1);
    await vi.waitFor(() => expect(pids.filter(isAlive)).toEqual([]), waiting);
    expect(changes).toEqual([]);
  });

  it("reports once that a GPU fails, and once that another is missing", async () => {
    const round = (use: string) => `${row(one, use)}; ${row(two, "9 %")}`;
    const alone = `${row(one, "[GPU is lost]")}; sleep 0.02`;
    await install(`${header}; ${round("7 %")}; ${round("8 %")}; while :; do ${alone}; done`);
    sampler.start();
    await vi.waitFor(() => expect(changes).toHaveLength(2), waiting);
    expect(changes).toEqual([`the health of ${one} changed`, `${two} no longer reports metrics`]);
    expect(sampler.latest(two)).toBeNull();
  });

  it("starts nvidia-smi again when it ends, and reports only the first end and the return", async () => {
    const marker = join(dir, "well");
    await install(`[ -e ${marker} ] || exit 15; ${header}; while :; do ${row(one, "7 %")}; sleep 0.02; done`);
    sampler.start();
    await vi.waitFor(async () => expect((await startedPids()).length).toBeGreaterThan(3), waiting);
    expect(changes).toEqual(["nvidia-smi reports no GPU metrics: it ended with exit code 15"]);
    await writeFile(marker, "");
    await vi.waitFor(() => expect(changes[1]).toBe("nvidia-smi reports GPU metrics again"), waiting);
  });

  it("never calls a GPU idle while it has no samples", async () => {
    sampler = samplerWith({ ...timing, silenceMaxMs: 300 });
    await install(`${header}; ${row(one, "0 %")}; exec sleep 60`);
    using _ = freezeTime();
    sampler.start();
    await untilFrozen(() => sampler.latest(one) !== null);
    vi.advanceTimersByTime(300);
    await untilFrozen(() => changes.length === 1);
    vi.advanceTimersByTime(timing.restartDelayMaxMs);
    await untilFrozen(() => changes[1] === "nvidia-smi reports GPU metrics again");
    vi.advanceTimersByTime(100);
    expect(sampler.latest(one)?.ageMs).toBeGreaterThan(50);
    expect(sampler.latest(one)?.idleMs).toBe(0);
  });

  it("no longer calls a GPU idle once its next sample is overdue", async (context) => {
    await install(`${header}; ${row(one, "0 %")}; sleep 0.1; ${row(one, "0 %")}; exec sleep 60`);
    sampler.start();
    await vi.waitFor(() => expect(sampler.latest(one)?.idleMs).toBeGreaterThan(0), waiting);
    const overdueAtMs = performance.now() + timing.silenceMaxMs + 1;
    const clock = vi.spyOn(performance, "now").mockReturnValue(overdueAtMs);
    context.onTestFinished(() => clock.mockRestore());
    expect(sampler.latest(one)?.idleMs).toBe(0);
  });

  it("kills an nvidia-smi that stops writing", async () => {
    sampler = samplerWith({ ...timing, silenceMaxMs: 300 });
    await install("sleep 60");
    using _ = freezeTime();
    sampler.start();
    await untilFrozen(async () => (await startedPids()).length > 0);
    vi.advanceTimersByTime(300);
    await untilFrozen(async () => !(await startedPids()).some(isAlive));
    expect(changes).toEqual([expect.stringContaining("it wrote nothing for 300 ms")]);
  });

  it("asks an older driver again without the fields that it does not know", async () => {
    await install(
      `case "$*" in *gpu_recovery_action*) echo 'Field "gpu_recovery_action" is not a valid field to query.'; exit 2;; esac
       ${header}; while :; do ${row(one, "7 %")}; sleep 0.02; done`,
    );
    sampler.start();
    await vi.waitFor(() => expect(sampler.latest(one)).not.toBeNull(), waiting);
    expect(changes).toEqual([]);
  });

  it("keeps trying while there is no nvidia-smi", async () => {
    sampler.start();
    await vi.waitFor(() => expect(changes).toEqual([expect.stringContaining("ENOENT")]), waiting);
  });
});

const waiting = { interval: 20 };
const header = "echo 'uuid, utilization.gpu [%]'";

function row(uuid: string, use: string): string {
  return `echo '${uuid}, ${use}'`;
}

function samplerWith(chosen: typeof timing): GpuSampler {
  const env = { PATH: `${dir}:/bin` };
  return new GpuSampler({ onChange: (what) => changes.push(what), env, timing: chosen });
}

/** Each run of the script writes down its pid. */
async function install(script: string): Promise<void> {
  const path = join(dir, "nvidia-smi");
  await writeFile(path, `#!/bin/sh\necho $$ >> ${dir}/pids\n${script}\n`);
  await chmod(path, 0o755);
}

async function startedPids(): Promise<readonly number[]> {
  const text = await readFile(join(dir, "pids"), "utf8").catch(() => "");
  return text.trim().split("\n").filter(Boolean).map(Number);
}

function isAlive(pid: number): boolean {
  try {
    process.kill(pid, 0);
    return true;
  } catch {
    return false;
  }
}
