import { readlinkSync, writeFileSync } from "node:fs";
import { open, type FileHandle } from "node:fs/promises";
import { Socket } from "node:net";
import { join } from "node:path";
import { afterEach, expect, it, vi } from "vitest";
import { hasRebootMark } from "../../../artifacts/results/reboot-mark.ts";
import { cleanUp, RUNS } from "../../testing/agent.fixture.ts";
import { FAILS, nodeWith, pass } from "../../testing/part.fixture.ts";

afterEach(cleanUp);
afterEach(() => vi.restoreAllMocks());

it.for(Object.entries({ fails: FAILS, "is stopped": RUNS }))(
  "syncs the files and logs of a job that %s before it reports the end",
  async ([, program]) => {
    const node = await nodeWith({ program: () => program });
    await node.part.start();
    const code = join(node.part.handle.dir, "code");
    const [model, log] = [join(code, "model"), node.part.log("task-0")!];
    writeFileSync(model, "weights");
    writeFileSync(log.stdoutPath, "loss=1\n");
    writeFileSync(log.stderrPath, "");
    await pass(node, 1_000);
    await using file = await open(model);
    const synced: string[] = [];
    vi.spyOn(Object.getPrototypeOf(file) as FileHandle, "sync").mockImplementation(async function (
      this: FileHandle,
    ) {
      if (!node.said.includes("stopped")) synced.push(readlinkSync(`/proc/self/fd/${this.fd}`));
    });
    const toForkServer = vi.spyOn(Socket.prototype, "write");
    await node.part.stop(0);
    expect(synced.filter((path) => path.includes("/logs/"))).toEqual([log.stdoutPath]);
    const syncs = toForkServer.mock.calls
      .map(([line]) => String(line))
      .filter((line) => line.includes("sync "));
    expect(syncs).toContainEqual(expect.stringContaining(JSON.stringify(code)));
  },
);

it("marks an attempt's files after a reboot, but not after a restart of the daemon", async () => {
  const node = await nodeWith();
  await node.part.start();
  (await node.restart()).part.adopt([]);
  expect(hasRebootMark(node.part.handle.dir)).toBe(false);
  await node.context.ledger.write({ ...node.part.entry, bootId: "earlier" });
  (await node.restart()).part.adopt([]);
  expect(hasRebootMark(node.part.handle.dir)).toBe(true);
});

it("fails an attempt whose log the disk does not take", async () => {
  const node = await nodeWith();
  await node.part.start();
  const { stdoutPath } = node.part.log("task-0")!;
  writeFileSync(stdoutPath, "loss=1\n");
  await using file = await open(stdoutPath);
  vi.spyOn(Object.getPrototypeOf(file) as FileHandle, "sync").mockRejectedValue(
    new Error("EIO: i/o error, fsync"),
  );
  await node.part.stop(0);
  expect(node.part.entry.exits.at(-1)).toMatchObject({
    command: "saving",
    reason: expect.stringContaining("EIO"),
  });
});
