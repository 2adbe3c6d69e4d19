import { setImmediate } from "node:timers/promises";
import { expect, it } from "vitest";
import { SerialQueue } from "./serial-queue.ts";

it("runs tasks in order, and gives each caller its own outcome", async () => {
  const queue = new SerialQueue();
  const ended: string[] = [];
  const slow = queue.run(async () => {
    ended.push(await setImmediate("slow"));
    throw new Error("failed");
  });
  const quick = queue.run(() => ended.push("quick"));
  await queue.settled();
  expect(ended).toEqual(["slow", "quick"]);
  await expect(slow).rejects.toThrow("failed");
  expect(await quick).toBe(2);
});
