import { afterEach, beforeEach, expect, it, vi } from "vitest";
import { digestBlock } from "../../../transfer/digest.ts";
import type { TransferStream } from "../../../transfer/stream.ts";
import { BlockSources } from "./block-sources.ts";

const BLOCK = Buffer.from("weights");

/** Answers after that time. With `trickles`, it sends bytes meanwhile. */
function holder(afterMs: number, { trickles = false, answer = BLOCK } = {}) {
  const request = vi.fn<() => Promise<Buffer>>(
    () => new Promise((resolve) => void setTimeout(() => resolve(answer), afterMs)),
  );
  return {
    node: `after-${afterMs}`,
    request,
    get bytesReceived() {
      return trickles ? Date.now() : 0;
    },
  };
}

/** How long (ms) the block takes. */
async function timeBlock(...holders: ReturnType<typeof holder>[]): Promise<number> {
  const began = Date.now();
  const sources = new BlockSources(holders as unknown as TransferStream[]);
  const took = sources.get(digestBlock(BLOCK), { turn: 0 }).then((block) => {
    expect(block).toEqual(BLOCK);
    return Date.now() - began;
  });
  await vi.advanceTimersByTimeAsync(60_000);
  return took;
}

beforeEach(() => void vi.useFakeTimers());
afterEach(() => void vi.useRealTimers());

it("asks the other holder after two seconds of silence", async () => {
  expect(await timeBlock(holder(30_000), holder(100))).toBe(2_100);
});

it("waits for a slow holder that sends something", async () => {
  const other = holder(100);
  expect(await timeBlock(holder(9_000, { trickles: true }), other)).toBe(9_000);
  expect(other.request).not.toHaveBeenCalled();
});

it("takes a silent holder's late answer if the other lacks the block, or is later still", async () => {
  expect(await timeBlock(holder(9_000), holder(100, { answer: Buffer.alloc(0) }))).toBe(9_000);
  expect(await timeBlock(holder(30_000), holder(9_000))).toBe(11_000);
});
