import { expect, it } from "vitest";
import { fitReadAhead } from "./read-ahead.ts";

const BYTES = 65_536;

/** Each call opens a path, reads runs of it by turns, and returns the read-ahead that it had. A page fault reads just that much. */
function mount() {
  let kiB = 1_024;
  let start = 0;
  const take = fitReadAhead((chosen) => (kiB = chosen));
  return (path: string, runs: number, runKiB?: number) => {
    take({ kind: "opened", handle: 0, path, access: "read" });
    for (let at = 0; at < (runKiB ?? kiB) * 1_024; at += BYTES)
      for (let run = start; run < start + runs; run++)
        take({ kind: "read", handle: 0, offset: run * 2 ** 30 + at, bytes: BYTES, endsAt: null });
    take({ kind: "closed", handle: 0 });
    start += runs;
    return kiB;
  };
}

it.each([12, 1_000])("reads little around %i samples, and far ahead in other files", (samples) => {
  const read = mount();
  const seen = [
    read("tokens", samples),
    read("tokens", samples),
    read("model", 1, 8_192),
    read("tokens", samples),
  ];
  expect(seen).toEqual([1_024, 64, 1_024, 64]);
});

it("adds up the samples of several opens", () => {
  const read = mount();
  expect([2, 2, 2, 2].map((samples) => read("tokens", samples))).toEqual([1_024, 1_024, 64, 64]);
});

it("reads far ahead again once threads read long parts", () => {
  const read = mount();
  read("f", 12);
  expect([1, 2, 3].map(() => read("f", 8, 8_192))).toEqual([64, 1_024, 1_024]);
});
