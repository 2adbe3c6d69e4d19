import { expect, it } from "vitest";
import { DialPolicy } from "./dial-policy.ts";
import { Directory, type Member } from "./members/directory.ts";

const members = (length: number) =>
  Array.from({ length }, (_, number): Member => ({
    name: `n${number}`,
    number,
    address: "",
    raftRole: number < 3 ? "voter" : "client",
  }));
const policyOf = (size: number, jitter = 0) => new DialPolicy(new Directory("mesh", members(size)), jitter);
const absent = { openedForMs: 2_000, reachedForMs: null };

it("a daemon dials absent members within its budget, and voters beyond it", () => {
  const policy = policyOf(32);
  const dialled = members(32)
    .toReversed()
    .filter(({ name }) => policy.replaces(name, absent, 0));
  expect(dialled.map(({ number }) => number)).toEqual([31, 30, 29, 28, 27, 26, 25, 24, 2, 1, 0]);
  expect(policy.replaces("n9", { ...absent, openedForMs: 17_000 }, 0)).toBe(true);
  expect(policy.replaces("n8", absent, 2_000)).toBe(true);
});

it.each([
  [8, 1, 2_000],
  [33, 0, 12_000],
  [33, 1, 22_000],
  [1_000, 0, 18_000],
])("among %i members and with jitter %i, a slow one has %i ms", (size, jitter, ms) => {
  const replaces = (age: number) =>
    policyOf(size, jitter).replaces("n0", { openedForMs: age, reachedForMs: age }, 0);
  expect([replaces(ms - 1), replaces(ms)]).toEqual([false, true]);
});
