import { setImmediate as nextTurn } from "node:timers/promises";
import { expect, it } from "vitest";
import { suites } from "../suites.ts";
import { runQueue } from "./queue.ts";
import { SLICE_MINUTES } from "./run-request.ts";

it("runs suites side by side while cores are left, and one without a demand alone", async () => {
  const queued = [
    { name: "a", cores: 1.5 },
    { name: "b" },
    { name: "c", cores: 1 },
    { name: "d", cores: 0.5 },
  ];
  const running = new Set<string>();
  const seen: string[] = [];
  await runQueue(
    queued.map((suite) => ({ ...suite, limitMinutes: 1 })),
    { cores: 2, minutesLeft: () => Infinity },
    async ({ name }) => {
      seen.push([...running.add(name)].join(""));
      await nextTurn();
      running.delete(name);
    },
  );
  expect(seen).toEqual(["a", "ad", "dc", "b"]);
});

it("runs no more units of a lane than its width, though cores are left", async () => {
  const queued = ["a", "a", "a", "b"].map((name) => ({
    lane: { name, width: 2 },
    cores: 1,
    limitMinutes: 1,
  }));
  const begun: string[] = [];
  await runQueue(queued, { cores: 8, minutesLeft: () => Infinity }, async ({ lane }) => {
    begun.push(lane.name);
    await nextTurn();
  });
  expect(begun).toEqual(["a", "a", "b", "a"]);
});

it("begins no suite that might outlast the slice", async () => {
  let minutes = 29;
  const queued = [20, 15, 5].map((limitMinutes) => ({ limitMinutes }));
  const left = await runQueue(queued, { cores: 2, minutesLeft: () => minutes }, async ({ limitMinutes }) => {
    minutes -= limitMinutes;
  });
  expect(left).toEqual([{ limitMinutes: 15 }]);
});

it("has no long suite that fits into no slice", () => {
  expect(
    suites.filter(({ stage, limitMinutes }) => stage === "long" && limitMinutes >= SLICE_MINUTES),
  ).toEqual([]);
});
