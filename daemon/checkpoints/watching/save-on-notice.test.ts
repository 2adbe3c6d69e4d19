import { expect, it } from "vitest";
import { findLastWrites, isAfterNotice } from "./save-on-notice.ts";

it("neither a log nor a file that was open at the order to stop shows a save", () => {
  const files = ["lightning_logs/state", "step-1/half.pt", "log.txt"].map((path, index) => ({
    path,
    ctimeMs: index + 1,
  }));
  expect(findLastWrites(files, ["half.pt"])).toEqual({ ofSaveAt: 1, anyAt: 2 });
});

it("a time stamp counts by its resolution", () => {
  const stamps = [4_000, 5_000, 5_400, 5_495, 5_501];
  expect(stamps.filter((at) => isAfterNotice(at, 5_500))).toEqual([5_000, 5_495, 5_501]);
});
