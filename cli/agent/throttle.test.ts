import { expect, it, onTestFinished, vi } from "vitest";
import { Throttle } from "./throttle.ts";

it("admits eight commands, and one more for each turn that ends or expires", async () => {
  vi.useFakeTimers();
  onTestFinished(() => void vi.useRealTimers());
  const throttle = new Throttle();
  const turns: (() => void)[] = [];
  for (let nth = 0; nth < 20; nth++) void throttle.enter().then((end) => turns.push(end));
  await vi.advanceTimersByTimeAsync(500);
  expect(turns).toHaveLength(8);
  turns[0]!();
  turns[0]!();
  await vi.advanceTimersByTimeAsync(0);
  expect(turns).toHaveLength(9);
  await vi.advanceTimersByTimeAsync(500);
  expect(turns).toHaveLength(16);
});
