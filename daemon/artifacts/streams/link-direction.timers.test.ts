import { afterEach, beforeEach, expect, it, vi } from "vitest";
import { BLOCK_BYTES } from "../../../transfer/manifest.ts";
import { LinkDirection, QUIET_MS } from "./link-direction.ts";

beforeEach(() => void vi.useFakeTimers());
afterEach(() => void vi.useRealTimers());

it("stops a prefetch with the first block of another transfer, and allows the next after a pause", () => {
  const link = new LinkDirection();
  const prefetch = link.whileIdle();
  link.count(BLOCK_BYTES);
  expect(prefetch.aborted).toBe(true);
  vi.advanceTimersByTime(QUIET_MS - 1);
  expect(link.whileIdle().aborted).toBe(true);
  vi.advanceTimersByTime(1);
  expect(link.whileIdle().aborted).toBe(false);
});

it("a trickle of small transfers neither stops a prefetch nor keeps it waiting", () => {
  const link = new LinkDirection();
  const trickle = (): void => {
    for (let second = 0; second < 600; second++) {
      link.count(20_000);
      vi.advanceTimersByTime(1_000);
    }
  };
  link.count(BLOCK_BYTES);
  trickle();
  const prefetch = link.whileIdle();
  trickle();
  expect(prefetch.aborted).toBe(false);
});
