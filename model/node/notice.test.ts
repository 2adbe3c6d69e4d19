import { expect, it } from "vitest";
import type { NodeFacts, NodeFault } from "./node.ts";
import { evictionDeadlineOf, endOf } from "./notice.ts";

const NOW = 1_800_000_000_000;
const inAnHour = NOW + 3_600_000;
const fault = (kind: string, endsAt: number | null, stopsJobs = true): NodeFault => ({
  kind,
  reason: `the ${kind}`,
  since: NOW,
  stopsJobs,
  notice: { id: "1", endsAt },
});
const node = (...faults: readonly NodeFault[]): { readonly facts: NodeFacts } => ({
  facts: { faults } as unknown as NodeFacts,
});

it("jobs leave an evicted machine at once, and one that restarts as late as they can still save their work", () => {
  const jobs = [{}, { stopGrace: "5m" }];
  expect(evictionDeadlineOf(node(fault("eviction", NOW + 30_000)), jobs, NOW)).toEqual({
    reason: "the eviction",
    at: NOW,
  });
  const restart = fault("reboot", inAnHour);
  expect(evictionDeadlineOf(node(restart), jobs, NOW)?.at).toBe(inAnHour - 306_000);
  expect(evictionDeadlineOf(node(restart), jobs, NOW, 60_000)?.at).toBe(inAnHour - 366_000);
  expect(evictionDeadlineOf(node(restart), [], NOW)?.at).toBe(inAnHour - 6_000);
  expect(evictionDeadlineOf(node(restart, fault("eviction", null)), jobs, NOW)?.at).toBe(NOW);
});

it("jobs stay on a machine that only stands still, that may go soon, or that restarts in some days", () => {
  const faults = [fault("freeze", NOW), fault("risk", null), fault("reboot", inAnHour * 2, false)];
  expect(evictionDeadlineOf(node(...faults), [{}], NOW)).toBeNull();
  expect(evictionDeadlineOf({ facts: null }, [{}], NOW)).toBeNull();
});

it("a machine ends with the first notice that ends it", () => {
  expect(endOf(node(fault("freeze", NOW), fault("reboot", inAnHour)))).toBe(inAnHour);
  expect(endOf(node(fault("eviction", NOW), fault("reboot", inAnHour)))).toBe(NOW);
  expect(endOf(node(fault("eviction", null)))).toBe(Infinity);
});
