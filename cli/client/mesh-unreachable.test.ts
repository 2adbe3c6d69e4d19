import { expect, it } from "vitest";
import { MeshUnreachable } from "./mesh-unreachable.ts";

it("sums up equal errors in one line", () => {
  const errors = [...Array.from({ length: 33 }, (_, nth) => `no answer within 1.${nth} s`), "refused"];
  const tried = errors.map((error, nth) => ({ address: `n${nth}:7480`, error, answered: false }));
  expect(new MeshUnreachable("m", tried, 0).message.split("\n").slice(1, -1)).toEqual([
    "  n0:7480 and 32 more: no answer within 1.0 s",
    "  n33:7480: refused",
  ]);
});
