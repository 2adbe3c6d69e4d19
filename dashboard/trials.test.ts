import { expect, it } from "vitest";
import { axisFor, compareValues } from "./trials.ts";

it.each([
  [
    ["10", "2", "4"],
    [1, 0, 0.25],
  ],
  [
    ["1e-4", "0.01", "1"],
    [0, 0.5, 1],
  ],
  [
    ["0", "1", "100"],
    [0, 0.01, 1],
  ],
  [
    ["sgd", "adam", "3"],
    [1, 0.5, 0],
  ],
  [
    ["7", "7.0"],
    [0.5, 0.5],
  ],
])("an axis places %j at %j", (values, places) => {
  expect(values.map(axisFor(values).place).map((place) => Number(place.toFixed(6)))).toEqual(places);
});

it("an axis labels its ends, and no values that would overlap", () => {
  expect(axisFor(["0", "1", "50", "99", "100"]).ticks).toEqual(["0", "50", "100"]);
});

it("a trial that diverged is last in descending order too", () => {
  expect(["NaN", "9", "10"].toSorted((a, b) => compareValues(a, b, -1))).toEqual(["10", "9", "NaN"]);
});
