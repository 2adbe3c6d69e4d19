import { expect, it, onTestFinished, vi } from "vitest";
import { PROBLEM_KINDS, type PoolPlan } from "../../../scheduler/model/pool/pool-plan.ts";
import { Random } from "../random.ts";
import { CALLS, World, ZONES } from "./world.ts";

function begin(change?: Partial<PoolPlan>): World {
  vi.useFakeTimers({ now: 1_700_000_000_000 });
  const world = new World(change);
  onTestFinished(() => {
    world.close();
    vi.useRealTimers();
  });
  return world;
}

it.each(["create", "grow", "boot", "list"] as const)(
  "a gang as large as its pool leaves a choice where %s fails",
  async (call) => {
    const world = begin({ dedicated: { least: 0, most: 2 } });
    await world.pass(1);
    world.faults = [{ call, zone: "a", kind: "passing" }];
    const job = world.gang();
    await world.pass(10);
    expect([world.job(job).state.kind, ...world.zones]).toEqual(["running", "b", "b"]);
  },
);

it.each([
  ["list", "b", 0],
  ["list", "a", 2],
  ["delete", "b", 0],
  ["delete", "a", 2],
] as const)(
  "while %s fails in zone %s, a held gang keeps %i machines in zone a",
  async (call, zone, left) => {
    const world = begin();
    const job = world.gang();
    await world.pass(2);
    world.faults = [{ call, zone, kind: "invalid" }];
    world.saveAndHold(job);
    await world.pass(10);
    expect(world.vms.size).toBe(left);
    world.faults = [];
    await world.pass(7);
    expect(world.vms.size).toBe(0);
  },
);

it("a new job begins with the first choice again", async () => {
  const world = begin();
  world.faults = [{ call: "create", zone: "a", kind: "capacity" }];
  world.gang();
  await world.pass(3);
  world.faults = [];
  world.gang();
  await world.pass(1);
  expect(world.zones).toEqual(["b", "b", "a", "a"]);
});

it("a reservation comes before spot machines and earlier choices", async () => {
  const choices = [
    { name: "a", machine: {}, options: { zone: "a" } },
    { name: "b", machine: {}, options: { zone: "b", reservation: "r" } },
  ];
  const world = begin({ choices, spot: { least: 0, most: 4 } });
  world.gang();
  await world.pass(1);
  const reserved = { choice: "b", spot: false };
  expect([...world.state.cloud.machines.values()]).toMatchObject([reserved, reserved]);
});

it.each([1, 2, 3, 4, 5, 6, 7, 8])(
  "no machine costs unexplained while any calls fail: seed %i",
  async (seed) => {
    const random = new Random(`bill ${seed}`);
    const world = begin();
    for (let period = 0; period < 5; period += 1) {
      const length = random.below(3);
      world.faults = Array.from({ length }, () => ({
        call: random.pick(CALLS),
        zone: random.pick(ZONES),
        kind: random.pick(PROBLEM_KINDS),
      }));
      for (const { id, state } of world.state.jobs.values())
        if (state.kind === "running") world.saveAndHold(id);
      world.gang();
      await world.pass(1 + random.below(12));
    }
    world.faults = [];
    for (const id of world.state.jobs.keys()) world.cancel(id);
    await world.pass(10);
    expect(world.zones).toEqual([]);
  },
);
