import { mkdtemp, readFile, rm, writeFile } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterEach, beforeEach, expect, it } from "vitest";
import type { PoolSettings } from "../../../model/pool/pool.ts";
import { until } from "../../executor/testing/process-executor-harness.ts";
import { PoolTasks } from "./pool-tasks.ts";

let folder: string;
const started: PoolTasks[] = [];
beforeEach(async () => {
  folder = await mkdtemp(join(tmpdir(), "gpumesh-pool-"));
});
afterEach(async () => {
  for (const tasks of started.splice(0)) tasks.stop();
  await rm(folder, { recursive: true, force: true });
});

function start(bootId = "boot-1"): PoolTasks {
  const tasks = new PoolTasks({ folder, bootId, onChange: () => {}, now: () => 42, log: () => {} });
  started.push(tasks);
  return tasks;
}

function settings(version: number, commandLine: string, check?: string): PoolSettings {
  const environment = [{ name: "RUNS", value: join(folder, "runs") }];
  const checks = check === undefined ? [] : [check];
  return {
    version,
    setupTask: { version, commandLine, environment, timeoutSeconds: 60 },
    healthChecks: checks.map((line) => ({
      name: "scratch",
      commandLine: line,
      intervalSeconds: 1,
      timeoutSeconds: 5,
    })),
  };
}

it("runs a set-up task once on each boot, and once for each version of it", async () => {
  const runs = (): Promise<string> => readFile(join(folder, "runs"), "utf8");
  const task = settings(7, 'echo run >> "$RUNS"');
  const first = start();
  first.follow(task);
  first.follow(task);
  await until(() => first.setup === 7);
  const second = start();
  second.follow(task);
  await until(() => second.setup === 7);
  expect(await runs()).toBe("run\n");

  second.follow(settings(8, 'echo again >> "$RUNS"'));
  await until(() => second.setup === 8);
  const rebooted = start("boot-2");
  rebooted.follow(settings(8, 'echo again >> "$RUNS"'));
  await until(() => rebooted.setup === 8);
  expect(await runs()).toBe("run\nagain\nagain\n");
});

it("reports why a set-up task has failed, and where its output is", async () => {
  const tasks = start();
  tasks.follow(settings(7, "echo begin; echo 'no such package' >&2; exit 3"));
  await until(() => tasks.faults().length === 1);
  const log = join(folder, "setup.log");
  expect(tasks.setup).toBe(null);
  expect(tasks.faults()).toEqual([
    {
      kind: "setup",
      reason: `its pool's set-up task ended with 3: no such package (its output is in ${log}); retrying automatically`,
      since: 42,
      stopsJobs: true,
    },
  ]);
  expect(await readFile(log, "utf8")).toBe("begin\nno such package\n");
});

it("reports a health check that fails, until it succeeds", async () => {
  const tasks = start();
  const sign = join(folder, "well");
  tasks.follow(settings(7, "true", `test -e ${sign} || { echo no scratch; exit 1; }`));
  await until(() => tasks.faults().length === 1);
  expect(tasks.faults()[0]?.reason).toBe("health check scratch: ended with 1: no scratch");
  await writeFile(sign, "");
  await until(() => tasks.faults().length === 0);
});
