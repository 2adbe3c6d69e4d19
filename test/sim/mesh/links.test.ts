import { expect, it } from "vitest";
import { Clock } from "../clock.ts";
import { Random } from "../random.ts";
import { Verdict } from "../verdict.ts";
import { Links, Way } from "./links.ts";

it("keeps the order when a break is shorter than the delay", async () => {
  const random = new Random("1");
  const clock = new Clock(random);
  const links = new Links({
    clock,
    random,
    verdict: new Verdict(clock),
    delayMs: 1,
    onDead: () => undefined,
  });
  const way = new Way();
  const arrived: number[] = [];
  links.lag("a", "b", 1_000);
  for (const at of [0, 500]) clock.after(at, () => links.carry(way, "a", "b", () => arrived.push(at)));
  clock.after(900, () => links.block("a", "b"));
  clock.after(1_200, () => links.unblock("a", "b"));
  await clock.run(() => arrived.length === 2);
  expect(arrived).toEqual([0, 500]);
});
