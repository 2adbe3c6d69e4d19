import { expect, it } from "vitest";
import { FORMAT } from "../model/format.ts";
import type { Attempt } from "../model/job/job.ts";
import { upgradeAttempt } from "./upgrade-attempt.ts";

const attemptAt = (format: number | undefined): Attempt =>
  ({ number: 1, ...(format && { format }) }) as Attempt;

const BEFORE_9 = { cannotContinue: true, startsInAttemptFolder: true };
const BEFORE_8 = { ...BEFORE_9, omitsTmpAndShared: true };
const BEFORE_6 = { ...BEFORE_8, hasLiteralVolumes: true };

it.each([
  [undefined, BEFORE_6],
  [5, BEFORE_6],
  [6, BEFORE_8],
  [7, BEFORE_8],
  [8, BEFORE_9],
])("an attempt of format %s gets its facts, once", (format, facts) => {
  const stored = Object.freeze(attemptAt(format));
  const upgraded = upgradeAttempt(stored);
  expect(upgraded).toEqual({ ...stored, ...facts });
  expect(upgradeAttempt(upgraded)).toBe(upgraded);
});

it.each([9, FORMAT])("an attempt of format %s stays as it is", (format) => {
  const stored = attemptAt(format);
  expect(upgradeAttempt(stored)).toBe(stored);
});
