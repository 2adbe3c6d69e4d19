import { chownSync, mkdirSync, readFileSync, renameSync, rmdirSync, rmSync, writeFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { afterEach, beforeEach, describe, expect, it } from "vitest";
import { findProcesses } from "../../runtime/find-processes.ts";
import type { PartHandle } from "./executor.ts";
import { PartFolder } from "./part-folder.ts";
import { ProcessExecutor } from "./process-executor.ts";
import { findCgroup1 } from "./processes/cgroup.ts";
import { ProcessHarness, until } from "./testing/process-executor-harness.ts";

const isRoot = process.getuid?.() === 0;
const ofSystemd = findCgroup1("name=systemd", readFileSync("/proc/mounts", "utf8"));

/** The group of a process in the hierarchy by which systemd knows services without version 2. */
function serviceOf(pid: number | string): string | undefined {
  return /^\d+:name=systemd:(.*)$/m.exec(readFileSync(`/proc/${pid}/cgroup`, "utf8"))?.[1];
}

describe("under a service manager", () => {
  let harness: ProcessHarness;
  let part: PartHandle;
  beforeEach(async () => {
    harness = new ProcessHarness("version1");
    part = await harness.openPart();
  });
  afterEach(() => harness.close());

  const deadlineFile = (): string =>
    new PartFolder(harness.options.stateDir, part.id).record()?.deadlineFile ?? "";

  it.skipIf(!isRoot || ofSystemd === undefined)(
    "nothing of a job stays in the service's group of version 1 (as root, where systemd's groups are mounted)",
    async () => {
      const before = serviceOf("self") ?? "";
      const service = `/gm-test-${process.pid}.service`;
      // The fork server is a part of the daemon.
      const join1 = (group: string): void => {
        for (const pid of [process.pid, ...findProcesses(`fork-server/main.js\0${process.pid}\0`)])
          writeFileSync(join(ofSystemd ?? "", group, "cgroup.procs"), String(pid));
      };
      mkdirSync(join(ofSystemd ?? "", service));
      join1(service);
      try {
        const command = harness.shellCommand(
          "task-0",
          "echo self=$$; echo ready; while :; do sleep 0.05; done",
        );
        await harness.startReady(part, command);
        await until(() => harness.watcher() !== undefined);
        const folder = harness.folder(part, "task-0");
        const pids = [folder.shim()?.pid, folder.started()?.guard.pid, harness.watcher()];
        for (const pid of [...pids, harness.printed(command, "self")])
          expect(serviceOf(pid ?? 0)).toBe(`/${harness.options.cgroupBaseName}/shims`);
      } finally {
        join1(before);
        rmdirSync(join(ofSystemd ?? "", service));
      }
    },
  );

  it("a command is known to the next daemon, which may make control groups and the first could not", async () => {
    const plain = new ProcessHarness("off");
    try {
      const old = await plain.openPart();
      await plain.startReady(old, plain.command("task-0", { kind: "computes" }));
      const executor = new ProcessExecutor({ ...plain.options, cgroups: "auto" });
      await expect.poll(() => executor.cpuMs(old, "task-0")).toBeGreaterThan(0);
    } finally {
      await plain.close();
    }
  });

  it("a deadline whose folder was removed is there again for the next daemon, and still ends the job", async () => {
    await harness.startReady(part, {
      ...harness.shellCommand("task-0", "echo ready; while :; do sleep 0.05; done"),
      pauseMsMax: 0,
    });
    const deadlineMs = harness.bootClockMs() + 4_000;
    await harness.executor.setDeadline(part, deadlineMs, { allowEarlier: true });
    // The guard reads the deadline once a second.
    await harness.pass(1_500);
    rmSync(dirname(deadlineFile()), { recursive: true });
    const found = async (): Promise<number | null | undefined> =>
      (await new ProcessExecutor(harness.options).list())[0]?.deadlineMs;
    await expect.poll(found, { timeout: 2_000 }).toBe(Math.floor(deadlineMs / 10) * 10);
    const exit = await harness.executor.wait(part, "task-0");
    expect(exit.endedBy).toBe("deadline");
    expect(exit.endedAtMs).toBeLessThan(deadlineMs + 1_000);
  });

  it("a running daemon makes the folder again, and the job goes on", async () => {
    await harness.startReady(part, harness.shellCommand("task-0", "echo ready; sleep 3"));
    await harness.executor.setDeadline(part, harness.bootClockMs() + 2_500, { allowEarlier: true });
    rmSync(dirname(deadlineFile()), { recursive: true });
    await harness.executor.setDeadline(part, harness.bootClockMs() + 60_000);
    expect(await harness.executor.wait(part, "task-0")).toMatchObject({ code: 0, endedBy: "itself" });
  });

  it.skipIf(!isRoot)("a deadline that another user has written keeps no job alive (as root)", async () => {
    await harness.startReady(part, {
      ...harness.shellCommand("task-0", "echo ready; while :; do sleep 0.05; done"),
      pauseMsMax: 0,
    });
    const deadlineMs = harness.bootClockMs() + 3_000;
    await harness.executor.setDeadline(part, deadlineMs, { allowEarlier: true });
    await harness.pass(1_500);
    const foreign = `${deadlineFile()}.foreign`;
    writeFileSync(foreign, "99999999999\n");
    chownSync(foreign, 65_534, 65_534);
    renameSync(foreign, deadlineFile());
    expect((await harness.executor.list())[0]?.deadlineMs).toBeNull();
    expect(await harness.executor.wait(part, "task-0")).toMatchObject({ endedBy: "deadline" });
  });
});
