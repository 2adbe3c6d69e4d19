import { randomBytes } from "node:crypto";
import fs from "node:fs";
import { expect, it, onTestFinished, vi } from "vitest";
import { makeFileTree } from "../../runtime/file-tree.fixture.ts";
import { READY, type Readiness } from "../agent/part/hooks/hook.ts";
import { CopySpace } from "./copy-space.ts";

const BLOCK = 2 ** 16;

/** A disk of 100 blocks, of which 70 are free. Copies leave 5. */
function makeDisk(...parts: readonly string[]) {
  const { root } = makeFileTree({});
  const disk = { bsize: BLOCK, blocks: 100, bavail: 70 };
  const statfs = vi.spyOn(fs, "statfsSync").mockImplementation(() => ({ ...disk }) as fs.StatsFs);
  onTestFinished(() => statfs.mockRestore());
  const onShort = vi.fn<(bytes: number) => void>();
  const space = new CopySpace({
    folder: root,
    running: () => new Set(parts),
    listOtherCopies: () => [root],
    onShort,
  });
  const copy = (
    blocks: number,
    work: Promise<unknown> = Promise.resolve(),
    { signal } = new AbortController(),
  ) => {
    const write = async (): Promise<Readiness> => {
      await work;
      fs.appendFileSync(`${root}/copies`, randomBytes(blocks * BLOCK));
      disk.bavail -= blocks;
      return READY;
    };
    return space.reserve({ part: "1.1", what: "its code", bytes: blocks * BLOCK }, write, signal);
  };
  return { disk, copy, onShort, space };
}

it("lets a job wait for the space of copies that began with its own", async () => {
  const { copy, onShort } = makeDisk();
  expect(await Promise.all([copy(30), copy(30), copy(30)])).toMatchObject([
    READY,
    READY,
    { outage: "storage" },
  ]);
  expect(onShort).toHaveBeenCalledWith(35 * BLOCK);
});

it("lets no job wait for a copy that would not fit alone", async () => {
  const { copy } = makeDisk();
  await copy(30);
  let nowMs = 0;
  const clock = vi.spyOn(performance, "now").mockImplementation(() => (nowMs += 60_000));
  const refusal = await copy(66).finally(() => clock.mockRestore());
  expect(refusal.kind).toBe("refused");
  expect(refusal).not.toHaveProperty("outage");
});

it("passes on the space of a copy that fails", async () => {
  const { copy } = makeDisk();
  const ends = await Promise.allSettled([copy(60, Promise.reject(new Error("broken"))), copy(60)]);
  expect(ends).toMatchObject([{ status: "rejected" }, { value: READY }]);
});

it("holds up neither a small copy nor a cancelled job behind a long copy", async () => {
  const { copy } = makeDisk();
  void copy(60, Promise.withResolvers().promise);
  const cancel = new AbortController();
  const waiting = copy(60, undefined, cancel);
  expect(await copy(5)).toEqual(READY);
  cancel.abort();
  await expect(waiting).rejects.toThrow("aborted");
});

it("takes the space of evicted caches, but evicts none for a copy larger than the disk", async () => {
  const { disk, copy, onShort } = makeDisk();
  expect(await copy(96)).toMatchObject({ kind: "refused" });
  expect(onShort).not.toHaveBeenCalled();
  onShort.mockImplementation(() => queueMicrotask(() => (disk.bavail = 90)));
  expect(await copy(80)).toEqual(READY);
});

it("leaves a quarter of the disk to a running job, but holds up no small copy", async () => {
  const { disk, copy } = makeDisk("1.1", "2.1");
  expect(await copy(46)).toMatchObject({ outage: "storage" });
  expect(await copy(45)).toEqual(READY);
  disk.bavail = 11;
  expect(await copy(1)).toEqual(READY);
});

it("starts one of two jobs that each fit only alone", async () => {
  const parts = ["1.1", "2.1"];
  const { space } = makeDisk(...parts);
  const { signal } = new AbortController();
  const start = (part: string) =>
    space.reserve({ part, what: "its code", bytes: 60 * BLOCK }, async () => READY, signal);
  expect(await Promise.all(parts.map(start))).toMatchObject([{ outage: "storage" }, READY]);
});
