import { describe, expect, it } from "vitest";
import type { Disk } from "../hardware/machine-health.ts";
import { whoExplains } from "./disk-watch.ts";

/** This disk counts as full with less than 1,024 MiB or 1,024 files free. */
const disk: Disk = {
  path: "/data",
  isReadOnly: false,
  freeMiB: 0,
  totalMiB: 500_000,
  freeFiles: 900_000,
  totalFiles: 1_000_000,
};

describe("whoExplains", () => {
  const job = (mib: number, files: number, freeBefore?: { mib: number; files: number }) => ({
    user: { freeBefore },
    written: { mib, files },
  });
  const early = { mib: 400_000, files: 950_000 };
  const late = { mib: 3_000, files: 901_000 };

  it.each([
    ["the job that has written most", disk, [job(2_000, 9, late), job(300_000, 5, early)], 1],
    ["nobody if that is too little", disk, [job(1_000, 9, late)], null],
    ["nobody if others have written far more meanwhile", disk, [job(5_000, 9, early)], null],
    ["the largest job if the free space at its start is unknown", disk, [job(5_000, 9)], 0],
    [
      "the job with most files if the disk lacks files",
      { ...disk, freeMiB: 90_000, freeFiles: 0 },
      [job(200_000, 9, early), job(10, 800_000, early)],
      1,
    ],
    ["nobody if the disk is not full", { ...disk, freeMiB: 90_000 }, [job(200_000, 9, early)], null],
    ["nobody if no job runs", disk, [], null],
  ] as const)("is %s", (_, full, jobs, found) => {
    expect(whoExplains(full, jobs)).toBe(found === null ? null : jobs[found]);
  });
});
