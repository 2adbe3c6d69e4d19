// Needs: root
import { execFileSync } from "node:child_process";
import { mkdirSync, existsSync, rmSync, statSync, truncateSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect, it, onTestFinished } from "vitest";
import { ProcessHarness, until } from "../testing/process-executor-harness.ts";

/** A command whose records are on a small disk of their own. */
async function openCommand() {
  const harness = new ProcessHarness("auto");
  const part = await harness.openPart();
  const { path } = harness.folder(part, "task-0");
  const filler = join(path, "filler");
  mkdirSync(path);
  execFileSync("mount", ["-t", "tmpfs", "-o", "nr_blocks=16", "tmpfs", path]);
  onTestFinished(async () => {
    await harness.executor.endPart(part, 0);
    execFileSync("umount", ["--lazy", path]);
    await harness.close();
  });
  const fill = (freeBlocks: number): void => {
    expect(() => writeFileSync(filler, Buffer.alloc(2 << 20))).toThrow("ENOSPC");
    const { size, blksize } = statSync(filler);
    truncateSync(filler, size - freeBlocks * blksize);
  };
  const freeAfter = async (record: string): Promise<void> => {
    await until(() => existsSync(join(path, record)));
    rmSync(filler);
  };
  const start = () =>
    harness.startReady(part, {
      ...harness.command("task-0", { kind: "runs", onTerm: "end" }),
      pauseMsMax: 0,
    });
  return { harness, part, start, fill, freeAfter };
}

it.each([
  ["shim", 1],
  ["started", 2],
])("a command starts once there is space for its record %s", async (record, freeBlocks) => {
  const { harness, start, fill, freeAfter } = await openCommand();
  fill(freeBlocks);
  await Promise.all([start(), freeAfter(record)]);
  expect(await harness.executor.list()).toMatchObject([{ commands: [{ state: { kind: "running" } }] }]);
});

it("a command that is fenced on a full disk has not failed by itself", async () => {
  const { harness, part, start, fill, freeAfter } = await openCommand();
  await start();
  fill(0);
  await harness.executor.setDeadline(part, harness.bootClockMs(), { allowEarlier: true });
  await freeAfter("returned");
  expect(await harness.executor.wait(part, "task-0")).toMatchObject({ endedBy: "deadline" });
});
