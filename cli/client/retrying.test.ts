import { afterEach, beforeEach, describe, expect, it, vi } from "vitest";
import { BrokenCall } from "./broken-call.ts";
import { Retrying } from "./retrying.ts";

const { signal } = new AbortController();
const broken = new BrokenCall("UNAVAILABLE", "the leader died");

beforeEach(() => {
  vi.useFakeTimers();
});

afterEach(() => {
  vi.useRealTimers();
});

function retrying(
  addresses: readonly string[],
  reportTrouble: (remainingMs: number) => void = () => undefined,
): Retrying {
  const timeouts = { retryForMs: 30_000, unansweredForMs: 1_000 };
  const rotation = { meshId: "mesh-1", addresses, ...timeouts, moveOnFrom: () => {}, reportTrouble };
  return new Retrying(rotation, signal);
}

/** How many ms it waits before the next try. */
async function pauseMs(run: Retrying): Promise<number> {
  const begun = performance.now();
  const again = run.after("a", broken);
  await vi.runAllTimersAsync();
  await again;
  return performance.now() - begun;
}

describe("Retrying", () => {
  it("asks another daemon at once after the first failure, and pauses after the others", async () => {
    const run = retrying(["a", "b", "c"]);
    expect(await pauseMs(run)).toBe(0);
    expect(await pauseMs(run)).toBeGreaterThanOrEqual(25);
    run.succeeded();
    expect(await pauseMs(run)).toBe(0);
  });

  it("reports trouble that lasts longer than a change of leader", async () => {
    const told: number[] = [];
    const run = retrying(["a"], (remainingMs) => told.push(remainingMs));
    await pauseMs(run);
    expect(told).toEqual([]);
    vi.advanceTimersByTime(3_000);
    await pauseMs(run);
    expect(told).toEqual([expect.toSatisfy((ms: number) => ms > 20_000 && ms <= 27_000)]);
  });

  it("gives up early if no daemon answers, but not while one does", async () => {
    const refused = new BrokenCall("UNAVAILABLE", "connect ECONNREFUSED");
    const run = retrying(["a", "b"]);
    await pauseMs(run);
    vi.advanceTimersByTime(2_000);
    const again = run.after("b", refused);
    await vi.runAllTimersAsync();
    await again;
    await expect(run.after("a", refused)).rejects.toThrow("could not be reached");
  });

  it("pauses before it asks the only daemon again", async () => {
    expect(await pauseMs(retrying(["a"]))).toBeGreaterThanOrEqual(25);
  });
});
