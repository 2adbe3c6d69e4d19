import { mkdirSync, readlinkSync, rmSync, statSync, writeFileSync } from "node:fs";
import { open, type FileHandle } from "node:fs/promises";
import { Socket } from "node:net";
import { join } from "node:path";
import { afterEach, expect, it, vi } from "vitest";
import { unpackedMark } from "../../../../model/job/upload-list.ts";
import { hasRebootMark } from "../../../artifacts/results/reboot-mark.ts";
import { attemptOf, cleanUp, jobSpec, RUNS } from "../../testing/agent.fixture.ts";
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

it.each([
  ["only reads its upload", true, () => undefined, true],
  ["writes a file", true, (code: string) => writeFileSync(join(code, "row"), ""), false],
  ["deletes a file", true, (code: string) => rmSync(join(code, "data")), false],
  ["is not asked", false, () => undefined, false],
])("a task that %s reports whether it has no results", async (_, isAsked, work, hasNone) => {
  const spec = { ...jobSpec(1), code: { id: "a".repeat(64), bytes: 1, nodes: ["n1"] } };
  const attempt = { ...(await attemptOf()), ...(isAsked && { listsResults: true as const }) };
  const { part } = await nodeWith({ entry: { spec, attempt }, program: () => RUNS });
  const code = join(part.handle.dir, "code");
  mkdirSync(code, { recursive: true });
  for (const name of ["task.sh", "data"]) writeFileSync(join(code, name), "");
  writeFileSync(unpackedMark(code), "");
  await part.prepare();
  await part.start();
  // The clock of the file system is coarse.
  await expect
    .poll(() => (writeFileSync(`${code}.now`, "."), statSync(`${code}.now`).mtimeMs))
    .toBeGreaterThan(statSync(unpackedMark(code)).mtimeMs);
  work(code);
  await part.stop(0);
  expect("noResults" in (part.report() ?? {})).toBe(hasNone);
});
