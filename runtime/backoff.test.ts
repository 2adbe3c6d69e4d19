import { expect, it } from "vitest";
import { backoffMs } from "./backoff.ts";

it("doubles the delay up to the limit, however many failures there were", () => {
  const delays = [1, 2, 3, 4, 5_000].map((failures) => backoffMs({ firstMs: 50, maxMs: 300 }, failures));
  expect(delays).toEqual([50, 100, 200, 300, 300]);
});
