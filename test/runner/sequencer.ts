import { readFileSync } from "node:fs";
import { BaseSequencer, type TestSpecification } from "vitest/node";

/**
 * Runs the files that start processes first. A worker grows with the code that it has loaded, and Node forks all of it for each
 * child: that takes 3 ms at first, and 20 ms at the end of the unit tests.
 */
export class SpawningFirst extends BaseSequencer {
  override async sort(files: TestSpecification[]): Promise<TestSpecification[]> {
    // oxlint-disable-next-line unicorn/no-array-sort -- This is the sequencer's method, and no array's.
    const sorted = await super.sort(files);
    const spawning = sorted.filter(({ moduleId }) =>
      readFileSync(moduleId, "utf8").includes('"node:child_process"'),
    );
    return [...new Set([...spawning, ...sorted])];
  }
}
