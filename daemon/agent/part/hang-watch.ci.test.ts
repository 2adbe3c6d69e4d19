import { appendFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { afterEach, expect, it, vi } from "vitest";
import { assignedEntry, cleanUp, jobSpec, temporaryFolder } from "../testing/agent.fixture.ts";
import { HangWatch } from "./hang-watch.ts";

afterEach(cleanUp);

const withoutGpus = {
  runningMs: () => Infinity,
  gpus: () => ({ idleMs: Infinity, isBusy: false }),
  dump: async () => undefined,
};

it("reports a hang that ends the job only after one dump, whose own work is no progress", async () => {
  const dir = temporaryFolder();
  const log = { name: "", owner: null, ended: false, stdoutPath: `${dir}/out`, stderrPath: `${dir}/err` };
  const entry = await assignedEntry({ spec: { ...jobSpec(1, 1), hangAfterSeconds: 0.2, onHang: "fail" } });
  const reportedAtDumps: unknown[] = [];
  const dump = async (): Promise<void> => {
    reportedAtDumps.push(watch.activity?.stillSinceMs);
    appendFileSync(log.stderrPath, "dumping\n");
  };
  const watch = new HangWatch({ cpuMs: async () => 0 }, { id: "12.1", dir, token: "" }, entry, {
    ...withoutGpus,
    dump,
  });
  const end = new AbortController();
  watch.begin(end.signal, new Set(["task-0"]), () => log);
  await expect.poll(() => watch.activity?.stillSinceMs).toBeGreaterThan(0);
  expect(reportedAtDumps).toEqual([0]);
  end.abort();
});

it("takes no pause for a hang", async () => {
  const dir = temporaryFolder();
  const log = { name: "", owner: null, ended: false, stdoutPath: `${dir}/out`, stderrPath: `${dir}/err` };
  const entry = await assignedEntry({ spec: { ...jobSpec(1, 1), hangAfterSeconds: 0.2 } });
  let [looks, resumedAtMs] = [0, Infinity];
  const cpuMs = async (): Promise<number> => (looks++, 0);
  const runningMs = (): number => Math.max(0, performance.now() - resumedAtMs);
  const watch = new HangWatch({ cpuMs }, { id: "12.1", dir, token: "" }, entry, {
    ...withoutGpus,
    runningMs,
  });
  const end = new AbortController();
  watch.begin(end.signal, new Set(["task-0"]), () => log);
  await expect.poll(() => looks).toBeGreaterThan(10);
  resumedAtMs = performance.now();
  const resumedAt = Date.now();
  expect(watch.activity).toBeNull();
  await expect.poll(() => watch.activity?.stillSinceMs).toBeGreaterThan(resumedAt - 50);
  end.abort();
});

it("measures the job's own running commands, even if the wall clock is set", async (context) => {
  const folder = temporaryFolder();
  const part = { id: "12.1", dir: folder, token: "0123456789abcdef" };
  const commands = new Set(["task-0", "task-1", "task-2", "exec-0123456789"]);
  const logOf = (name: string) => {
    const files = { stdoutPath: join(folder, `${name}.out`), stderrPath: join(folder, `${name}.err`) };
    return { name: `12.1/${name}`, owner: null, ended: name === "task-2", ...files };
  };
  for (const name of commands)
    for (const ending of ["out", "err"]) writeFileSync(join(folder, `${name}.${ending}`), "");
  // One command uses a tenth of a CPU, the others none.
  const cpuMs = async (_: unknown, name: string) => (name === "task-0" ? performance.now() / 10 : 7);
  const entry = await assignedEntry({ spec: { ...jobSpec(1, 3), hangAfterSeconds: 0.2 } });
  const watch = new HangWatch({ cpuMs }, part, entry, withoutGpus);
  const end = new AbortController();
  watch.begin(end.signal, commands, logOf);
  context.onTestFinished(() => void vi.useRealTimers());
  vi.useFakeTimers({ toFake: ["Date"], now: Date.UTC(2001, 1) });
  await expect
    .poll(() => watch.activity?.text)
    .toMatch(/^no output or CPU time from task-1 since 2001-01-31T23:59:5\S+Z$/);
  appendFileSync(join(folder, "task-1.err"), "step 2\n");
  await expect.poll(() => watch.activity).toBeNull();
  end.abort();
});

it("reports a failed rank of an MPI job if mpirun goes on after an exception", async () => {
  const folder = temporaryFolder();
  const part = { id: "12.1", dir: folder, token: "0123456789abcdef" };
  const files = { stdoutPath: join(folder, "out"), stderrPath: join(folder, "err") };
  writeFileSync(files.stdoutPath, "");
  writeFileSync(files.stderrPath, "");
  const customMpi = { kind: "customMpi", commandLine: "python3 t.py", processCount: 2 } as const;
  const entry = await assignedEntry({
    spec: { ...jobSpec(1, 1), toolkit: customMpi, hangAfterSeconds: 0.2 },
  });
  // The ranks that wait are busy.
  const watch = new HangWatch({ cpuMs: async () => performance.now() }, part, entry, withoutGpus);
  const end = new AbortController();
  watch.begin(end.signal, new Set(["task-0"]), () => ({
    name: "12.1/task-0",
    owner: null,
    ended: false,
    ...files,
  }));
  appendFileSync(files.stderrPath, "Traceback (most recent call last):\n  File ...\nValueError: no data\n");
  await expect
    .poll(() => watch.activity)
    .toMatchObject({
      rankFailed: true,
      text: expect.stringMatching(
        /the last output, at \S+Z, is ValueError: no data; .* use python3 -m mpi4py /,
      ) as string,
    });
  appendFileSync(files.stderrPath, "but it goes on\n");
  await expect.poll(() => watch.activity).toBeNull();
  end.abort();
});
