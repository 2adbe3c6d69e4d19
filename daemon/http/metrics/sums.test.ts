import { expect, it } from "vitest";
import { SERIES_MAX, Sums } from "./sums.ts";

it("adds up what is alike, and keeps the largest series where there are too many", () => {
  const sums = new Sums<"user">();
  for (let index = 0; index <= SERIES_MAX; index++) sums.add({ user: `user-${index}` }, index);
  sums.add({ user: "user-0" }, 1_000);
  const series = sums.series();
  expect(series).toHaveLength(SERIES_MAX);
  expect(series[0]).toEqual({ labels: { user: "user-0" }, value: 1_000 });
  expect(series.at(-1)).toEqual({ labels: {}, value: 1 + 2 });
});
