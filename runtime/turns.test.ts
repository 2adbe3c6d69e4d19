import { setImmediate as nextTurn } from "node:timers/promises";
import { expect, it } from "vitest";
import { Turns } from "./turns.ts";

it("gives each caller its own turn of the event loop", async () => {
  const turns = new Turns();
  let served = 0;
  for (let nth = 0; nth < 5; nth += 1) void turns.next().then(() => (served += 1));
  const servedByTurn: number[] = [];
  while ((servedByTurn.at(-1) ?? 0) < 5) {
    await nextTurn();
    servedByTurn.push(served);
  }
  const steps = servedByTurn.map((count, at) => count - (servedByTurn[at - 1] ?? 0));
  expect(Math.max(...steps)).toBe(1);
});
