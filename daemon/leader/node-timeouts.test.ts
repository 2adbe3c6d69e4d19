import { afterEach, beforeEach, expect, it, vi } from "vitest";
import { TestCluster } from "../../state/testing/cluster.fixture.ts";
import { pauseStatus } from "../../state/pause-status.ts";
import { MemoryStore } from "../state-store/testing/memory-store.ts";
import { startNodeTimeouts } from "./node-timeouts.ts";

const WAIT_MS = 300_000;
let store: MemoryStore;
let stop = (): void => {};

beforeEach(async () => {
  const cluster = new TestCluster();
  // Sessions are indexes of the log, and the store's first entry is that of its election.
  cluster.apply({ kind: "cancelLate", at: 0 });
  for (const name of ["a", "b", "c"]) cluster.register(name);
  cluster.run(cluster.submit(), "b");
  cluster.skip(3_600_000);
  cluster.expire("b");
  store = new MemoryStore();
  for (const command of cluster.log.slice(1)) await store.propose(command);
  vi.useFakeTimers({ now: cluster.now - 1_000 });
});
afterEach(() => {
  stop();
  vi.useRealTimers();
});

async function lead(forMs: number): Promise<void> {
  stop();
  stop = startNodeTimeouts({ store, now: () => Date.now(), log: () => {} });
  await vi.advanceTimersByTimeAsync(forMs);
}

function leftMs(): number | null {
  const [job] = store.view().jobs.values();
  const pause = job === undefined ? null : pauseStatus(store.view(), job);
  return pause === null ? null : pause.until - Date.now();
}

it("gives a job up when its wait is over, and not before", async () => {
  await lead(WAIT_MS - 1_000);
  expect(leftMs()).toBe(1_000);
  await vi.advanceTimersByTimeAsync(1_250);
  expect(leftMs()).toBeNull();
});

it("counts no time without a leader, and the next leader goes on with the rest", async () => {
  await lead(120_000);
  stop();
  await vi.advanceTimersByTimeAsync(3_600_000);
  await lead(10_000);
  expect(leftMs()).toBe(WAIT_MS - 130_000);
});

it("is not shortened by a clock that jumps ahead", async () => {
  await lead(10_000);
  vi.setSystemTime(Date.now() + 3_600_000);
  await vi.advanceTimersByTimeAsync(1_000);
  expect(leftMs()).toBe(WAIT_MS - 11_000);
});
