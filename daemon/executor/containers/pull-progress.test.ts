import { expect, it } from "vitest";
import { failureOf, parsePullStep, PullProgress } from "./pull-progress.ts";

it("adds up what Docker says of each layer", () => {
  const progress = new PullProgress();
  const after = (...lines: readonly object[]): string => {
    for (const line of lines) progress.take(parsePullStep(JSON.stringify(line)));
    return progress.text();
  };
  const downloading = (id: string, current: number, total: number): object => {
    return { status: "Downloading", progressDetail: { current, total }, progress: "[=>  ]", id };
  };
  const layers = ["a", "b", "c"].map((id) => ({ status: "Pulling fs layer", progressDetail: {}, id }));
  expect(after({ status: "Pulling from some/image", id: "1.0" }, ...layers)).toBe("");
  expect(after(downloading("a", 2e6, 8e6), { status: "Waiting", id: "b" })).toBe(": 2.0 of at least 8.0 MB");
  expect(after(downloading("b", 1.2e9, 4e9), { status: "Download complete", id: "c" })).toBe(
    ": 1.2 of 4.0 GB",
  );
  const rest = ["a", "b"].map((id) => ({ status: "Download complete", progressDetail: {}, id }));
  expect(after(...rest, { status: "Extracting", progressDetail: { current: 1, total: 8e6 }, id: "a" })).toBe(
    ": 4.0 of 4.0 GB, now unpacking",
  );
});

it.each([
  ["denied", { errorDetail: { message: "denied" }, error: "an old field" }],
  ["denied", { errorDetail: { message: "denied" } }],
  ["denied", { error: "denied" }],
  [null, { status: "Pulling fs layer", errorDetail: null }],
])("finds %s in what Docker says", (failure, said) => {
  expect(failureOf(parsePullStep(JSON.stringify(said)))).toBe(failure);
});
