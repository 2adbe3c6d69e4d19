import { expect, it } from "vitest";
import { WriteTimer } from "./write-timer.ts";

const quickWrites = (count: number): number[] => Array.from({ length: count }, () => 0);

it.each([
  ["no write", 10, []],
  ["quick writes", 10, [0, 3, 1]],
  ["a recent slow write", 39, [13, ...quickWrites(15)]],
  ["a slow write long ago", 10, [13, ...quickWrites(16)]],
  ["a write that hung for an hour", 100, [36_000]],
])("after %s, a write hangs from tick %i until it ends", (_history, limit, writes) => {
  const timer = new WriteTimer(10);
  const pass = (ticks: number): void => {
    for (let tick = 0; tick < ticks; tick++) timer.tick();
  };
  for (const ticks of writes) {
    pass(ticks);
    timer.written();
  }
  pass(limit - 1);
  expect(timer.hangs).toBe(false);
  pass(1);
  expect(timer.hangs).toBe(true);
  timer.written();
  expect(timer.hangs).toBe(false);
});
