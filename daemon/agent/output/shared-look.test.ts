import { expect, it } from "vitest";
import { SharedLook } from "./shared-look.ts";

it("serves all who wait with one look, and nobody with an earlier one", async () => {
  let looks = 0;
  const shared = new SharedLook(() => ++looks);
  expect(await Promise.all([shared.next(), shared.next(), shared.next()])).toEqual([1, 1, 1]);
  expect(await shared.next()).toBe(2);
});
