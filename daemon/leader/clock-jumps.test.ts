import { expect, it } from "vitest";
import { withJump } from "../../model/clock-jump.ts";
import { MeshClock } from "../mesh/mesh-clock.ts";
import { waitForJumpMs } from "./clock-jumps.ts";

const DAY_MS = 86_400_000;

function machineAt(bootId: string, wallMs: number) {
  const time = { bootMs: 0, wallMs };
  return { time, bootId, bootMs: () => time.bootMs, wallMs: () => time.wallMs + time.bootMs };
}

it("runs on from the old time after a jump, also in the next daemon, until the clock is back", () => {
  const machine = machineAt("first", DAY_MS);
  const clock = new MeshClock(machine);
  const { sample } = clock;
  Object.assign(machine.time, { bootMs: 70_000, wallMs: 32 * DAY_MS });
  expect([clock.now(), new MeshClock(machine, sample).now()]).toEqual([DAY_MS + 70_000, DAY_MS + 70_000]);
  machine.time.wallMs = DAY_MS + 5;
  expect(clock.now()).toBe(DAY_MS + 70_005);
});

it("doubts a month that has passed while the machine was off, until peers agree or it has none", () => {
  const { sample: before } = new MeshClock(machineAt("first", DAY_MS));
  expect(new MeshClock(machineAt("second", DAY_MS + 600_000), before).now()).toBe(DAY_MS + 600_000);
  const { sample, now } = new MeshClock(machineAt("second", 32 * DAY_MS), before);
  const own = sample.aheadMs;
  expect(now()).toBe(DAY_MS);
  expect(
    [[own], [own, own, 0], [own, 0]].map((clocks) => waitForJumpMs(sample, clocks, clocks.length)),
  ).toEqual([0, 3_000, 3_600_000]);
});

it("forgets a jump that was taken back", () => {
  expect(
    withJump([{ at: 900 * DAY_MS, byMs: 800 * DAY_MS }], { at: 101 * DAY_MS, byMs: -800 * DAY_MS }),
  ).toEqual([]);
});
