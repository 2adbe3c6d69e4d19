import { Writable } from "node:stream";
import { afterEach, beforeEach, expect, it, vi } from "vitest";
import { Progress } from "./progress.ts";

beforeEach(() => void vi.useFakeTimers({ toFake: ["performance"] }));
afterEach(() => void vi.useRealTimers());

function progressOn(facts: object): { readonly progress: Progress; readonly written: string[] } {
  const written: string[] = [];
  const stderr = new Writable({
    write: (chunk: Buffer, _, done) => (written.push(chunk.toString()), done()),
  });
  const progress = new Progress({ stderr: Object.assign(stderr, facts) }, "fetching job 1", 4e6);
  return { progress, written };
}

it("a terminal shows a bar that moves, within its width, and then goes", () => {
  const { progress, written } = progressOn({ isTTY: true, columns: 60 });
  vi.advanceTimersByTime(1_000);
  progress.add(2e6);
  expect(written).toEqual(["\r████████████░░░░░░░░░░░░ fetching job 1: 50%, 2.0 MB of 4.0\u001B[K"]);
  progress.end();
  expect(written[1]).toBe("\r\u001B[K");
});

it("a file gets a line now and then, and what was there already says nothing about the rate", () => {
  const { progress, written } = progressOn({});
  progress.skip(2e6);
  vi.advanceTimersByTime(5_000);
  progress.add(1e6);
  progress.add(1);
  progress.end();
  expect(written).toEqual(["fetching job 1: 75%, 3.0 MB of 4.0 MB, 200 kB/s, 5 s left\n"]);
});
