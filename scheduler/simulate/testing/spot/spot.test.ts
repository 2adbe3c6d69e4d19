import { describe, expect, it } from "vitest";
import { bestSaveIntervalMs } from "../../../../model/job/save-interval.ts";
import { readSpotTrace } from "./availability.ts";
import { keptMs } from "./saving.ts";
import { neededMs, runOnSpot, type SavingJob, type SpotEnd, type SpotPolicy } from "./spot-run.ts";

const MINUTE = 60_000;
const hour = 60 * MINUTE;

describe("a trace of spot machines", () => {
  it("may be in hours, seconds or ms, or a list of events", () => {
    const supply = [
      { at: 0, count: 2 },
      { at: hour, count: 1 },
    ];
    const event = (at: number, kind: string, nodes: readonly string[]): string =>
      JSON.stringify([at, kind, { nodes, duration: MINUTE }]);
    expect(readSpotTrace("0.000,0\n0.000,2\n1.000,2\n1.000,1\n2.000,1")).toEqual({
      supply,
      lengthMs: 2 * hour,
    });
    expect(readSpotTrace("0,2\n3600,1\n7300,1\n")).toEqual({ supply, lengthMs: 7_300_000 });
    expect(readSpotTrace("0,2\r\n3600000,1\r\n7200000,1")).toEqual({ supply, lengthMs: 2 * hour });
    const events = [event(0, "add", ["a", "b"]), event(MINUTE, "no-op", []), event(hour, "remove", ["b"])];
    expect(readSpotTrace(events.join("\n"))).toEqual({ supply, lengthMs: hour + MINUTE });
    expect(readSpotTrace("0,8").lengthMs).toBe(24 * hour);
  });

  it("says which line does not fit", () => {
    expect(() => readSpotTrace("")).toThrow("empty");
    expect(() => readSpotTrace("0,2\n5;3")).toThrow(expect.objectContaining({ line: 2, column: 1 }));
    expect(() => readSpotTrace('[0, "add", {"nodes": [], "duration": 1}]\n[1]')).toThrow(
      expect.objectContaining({ line: 2 }),
    );
  });
});

describe("a job on spot machines", () => {
  const job: SavingJob = {
    nodes: 2,
    workMs: 2 * hour,
    beginMs: MINUTE,
    saveMs: MINUTE,
    everyMs: 10 * MINUTE,
  };
  const run = (text: string, policy: SpotPolicy, deadline: number): SpotEnd & { readonly met: boolean } => {
    const deadlineMs = deadline * neededMs(job);
    const market = { trace: readSpotTrace(text), from: 0, pick: () => 0 };
    const end = runOnSpot({ market, job, policy, deadlineMs, untilMs: 24 * hour });
    return { ...end, met: end.tookMs !== null && end.tookMs <= deadlineMs };
  };

  it("needs no other machines where nobody takes them away", () => {
    const { met, stays, heldMs } = run("0,2", "prefer", 2);
    expect({ met, stays: stays.length, dedicated: heldMs.dedicated }).toEqual({
      met: true,
      stays: 1,
      dedicated: 0,
    });
  });

  it("meets its deadline where there are none, or where they come and go", () => {
    const restless = Array.from({ length: 40 }, (_, nth) => `${nth * 1_500},${nth % 2 === 0 ? 2 : 1}`).join(
      "\n",
    );
    for (const text of ["0,0", "0,2\n5000,0\n86000,0", restless])
      for (const deadline of [1.2, 2, 4])
        for (const policy of ["prefer", "greedy"] as const)
          expect({ text, deadline, policy, met: run(text, policy, deadline).met }).toMatchObject({
            met: true,
          });
  });

  it("loses what it has not saved", () => {
    const stays = [
      { from: 0, to: 25 },
      { from: 100, to: 130 },
    ];
    const costs = { beginMs: 2, saveMs: 1 };
    // It saves at 12 and 23, and then at 112 and 123, and works for 6 more.
    expect(keptMs(stays, costs, () => 10)).toBe(46);
    expect(keptMs(stays, costs, () => Infinity)).toBe(28);
  });

  it("should save more often the more often it loses its nodes", () => {
    const day = { ranMs: 24 * hour, saveMs: MINUTE };
    const minutes = [0, 1, 9, 1e9].map((evictions) =>
      Math.round(bestSaveIntervalMs(day.saveMs, { ...day, evictions }) / MINUTE),
    );
    expect(minutes).toEqual([107, 48, 18, 1]);
  });
});
