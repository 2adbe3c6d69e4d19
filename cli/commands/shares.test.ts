import { afterEach, beforeEach, expect, it } from "vitest";
import { TestBench } from "../cli.fixture.ts";

const bench = new TestBench();
beforeEach(() => bench.begin());
afterEach(() => bench.end());

it("gpumesh shares lists fair-share penalties", async () => {
  const vision = {
    pool: "h100",
    workspace: "vision",
    gpus: 24,
    slots: 192,
    gpuHours: 310.52,
    slotHours: 2_484,
    lagSeconds: 90_000,
  };
  const alice = {
    pool: "h100",
    user: "alice",
    gpus: 0,
    slots: 0,
    gpuHours: 2,
    slotHours: 16,
    lagSeconds: 180,
    heldLagSeconds: 120,
  };
  await bench.serve({ ListShares: (_, reply) => reply(null, { shares: [vision, alice] }) });
  const { stdout } = await bench.run(["shares"]);
  expect(stdout.split("\n").slice(1, 3)).toEqual([
    expect.stringMatching(/^h100 +workspace vision +24 +192 +310\.5 +2484\.0 +- +1d1h +1d1h$/),
    expect.stringMatching(/^h100 +alice +0 +0 +2\.0 +16\.0 +2m +1m +3m$/),
  ]);
});
