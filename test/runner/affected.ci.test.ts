import { describe, expect, it } from "vitest";
import { unitsForChange } from "./affected.ts";

const DOWNLOADS = "test/browser/downloads.long.test.ts";

describe("with --affected, a file of the long stage", () => {
  it("runs if it has changed", () => {
    expect(filesFor(DOWNLOADS)).toContain(DOWNLOADS);
  });

  it("runs if its cases have changed, as the file of CI does that shares them", () => {
    expect(filesFor("test/browser/cases/downloads.ts")).toEqual(
      expect.arrayContaining([DOWNLOADS, "test/browser/pages.test.ts"]),
    );
  });

  it("runs if it lies beside the code, and depends on the change", () => {
    expect(filesFor("scheduler/queue/order.ts")).toContain("scheduler/cycle.forecast.long.test.ts");
  });

  it.each([
    ["clients/python/gpumesh.py", "test/cluster/access/python-client.long.test.ts"],
    ["slurm/model/native-job.ts", "test/slurm/scripts.long.test.ts"],
    ["dashboard/job-files.ts", DOWNLOADS],
  ])("runs if it says that it covers the folder of %s", (changed, file) => {
    expect(filesFor(changed)).toContain(file);
  });

  it("is left to the meshes of npm test if only its daemons depend on the change", () => {
    const files = filesFor("scheduler/queue/order.ts");
    expect(files).not.toContain(DOWNLOADS);
    expect(files).toContain("test/cluster/jobs/demo.test.ts");
  });
});

it("compares the state machine with the last release after a change to it", () => {
  expect(filesFor("state/apply/jobs.ts")).toContain("test/release/differential/state-machine.test.ts");
});

it("leaves the long stage out of the quick loop", () => {
  expect(unitsForChange([DOWNLOADS], false).flatMap(({ files }) => files)).toEqual([]);
});

function filesFor(changed: string): readonly string[] {
  return unitsForChange([changed], true).flatMap(({ files }) => files);
}
