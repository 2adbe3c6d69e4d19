import { expect, it } from "vitest";
import type { NodeFacts, NodeFault } from "./node.ts";
import { evictionDeadlineOf, endOf } from "./notice.ts";

const now = 1_800_000_000_000;
const inAnHour = now + 3_600_000;
const fault = (kind: string, endsAt: number | null, stopsJobs = true): NodeFault => ({
  kind,
  reason: `the ${kind}`,
  since: now,
  stopsJobs,
  notice: { id: "1", endsAt },
});
const node = (...faults: readonly NodeFault[]): { readonly facts: NodeFacts } => ({
  facts: { faults } as unknown as NodeFacts,
});

it("jobs leave an evicted machine at once, and one that restarts as late as they can still save their work", () => {
  const jobs = [{}, { stopGrace: "5m" }];
  expect(evictionDeadlineOf(node(fault("eviction", now + 30_000)), jobs, now)).toEqual({
    reason: "the eviction",
    at: now,
  });
  const restart = fault("reboot", inAnHour);
  expect(evictionDeadlineOf(node(restart), jobs, now)?.at).toBe(inAnHour - 306_000);
  expect(evictionDeadlineOf(node(restart), [], now)?.at).toBe(inAnHour - 6_000);
  expect(evictionDeadlineOf(node(restart, fault("eviction", null)), jobs, now)?.at).toBe(now);
});

it("jobs stay on a machine that only stands still, that may go soon, or that restarts in some days", () => {
  const faults = [fault("freeze", now), fault("risk", null), fault("reboot", inAnHour * 2, false)];
  expect(evictionDeadlineOf(node(...faults), [{}], now)).toBeNull();
  expect(evictionDeadlineOf({ facts: null }, [{}], now)).toBeNull();
});

it("a machine ends with the first notice that ends it", () => {
  expect(endOf(node(fault("freeze", now), fault("reboot", inAnHour)))).toBe(inAnHour);
  expect(endOf(node(fault("eviction", now), fault("reboot", inAnHour)))).toBe(now);
  expect(endOf(node(fault("eviction", null)))).toBe(Infinity);
});
