import { existsSync, readdirSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { afterEach, beforeEach, expect, it, vi } from "vitest";
import { until } from "../../executor/testing/process-executor-harness.ts";
import type { AssignedEntry } from "../ledger.ts";
import { assignedEntry, cleanUp, temporaryFolder } from "../testing/agent.fixture.ts";
import { PoolHooks } from "./pool-hooks.ts";

let folder: string;
beforeEach(() => void (folder = temporaryFolder()));
afterEach(() => void vi.useRealTimers());
afterEach(cleanUp);

const startDaemon = (): PoolHooks => new PoolHooks({ folder, onChange: () => {}, log: () => {} });

async function attemptWith(prolog: string, epilog = "true", timeoutSeconds = 100): Promise<AssignedEntry> {
  const entry = await assignedEntry();
  const command = (line: string) => ({ commandLine: `cd '${folder}'; ${line}`, timeoutSeconds });
  const pool = { version: 5, prolog: command(prolog), epilog: command(epilog) };
  return { ...entry, attempt: { ...entry.attempt, pool } };
}

it("runs a prolog once, even if the daemon restarts meanwhile", async () => {
  const entry = await attemptWith(
    "echo $GPUMESH_POOL_HOOK $GPUMESH_JOB_ID >>runs; until [ -e go ]; do sleep 0.02; done",
  );
  const first = startDaemon().run("prolog", entry, undefined);
  await until(() => existsSync(join(folder, "runs")));
  const second = startDaemon().run("prolog", entry, undefined);
  writeFileSync(join(folder, "go"), "");
  expect(await Promise.all([first, second])).toEqual([null, null]);
  expect(readFileSync(join(folder, "runs"), "utf8")).toBe("prolog 7\n");
});

it("lets a prolog's helper live until the epilog, and leaves no records", async () => {
  const [hooks, entry] = [startDaemon(), await attemptWith("sleep 100 & echo $! >pid", "kill $(cat pid)")];
  expect(await hooks.run("prolog", entry, undefined)).toBeNull();
  expect(await hooks.run("epilog", entry, undefined)).toBeNull();
  await hooks.forget(entry);
  expect(readdirSync(join(folder, "hooks"))).toEqual([]);
});

it("runs the epilog only after a prolog, and takes the node out if it fails", async () => {
  const [hooks, entry] = [startDaemon(), await attemptWith("true", "echo busy; exit 4")];
  expect(await hooks.run("epilog", entry, undefined)).toBeNull();
  await hooks.run("prolog", entry, undefined);
  expect(await hooks.run("epilog", entry, undefined)).toContain("ended with 4: busy");
  expect(hooks.faults()).toMatchObject([{ kind: "epilog", stopsJobs: true }]);
  await hooks.forget(entry);
  expect(readFileSync(join(folder, "epilog.log"), "utf8")).toBe("busy\n");
});

it("ends a prolog that hangs, and takes the node out until the pool changes", async () => {
  const [hooks, entry] = [startDaemon(), await attemptWith("sleep 1000", "true", 1)];
  await hooks.run("prolog", entry, undefined);
  hooks.follow(5);
  expect(hooks.faults()[0]?.reason).toContain("prolog for job 7 took more than 1 s");
  hooks.follow(entry.attempt.fence.index + 1);
  await hooks.run("prolog", entry, undefined);
  expect(hooks.faults()).toEqual([]);
});

it("keeps the node out for twice as long after each failure in a row", async () => {
  const [hooks, entry] = [startDaemon(), await attemptWith("false")];
  vi.useFakeTimers({ toFake: ["setTimeout", "clearTimeout"] });
  for (const minutes of [5, 10]) {
    await hooks.run("prolog", entry, undefined);
    vi.advanceTimersByTime(minutes * 60_000 - 1);
    expect(hooks.faults()).toHaveLength(1);
    vi.advanceTimersByTime(1);
    expect(hooks.faults()).toEqual([]);
  }
});
