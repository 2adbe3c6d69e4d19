import { readFileSync } from "node:fs";
import { BaseSequencer, type TestSpecification } from "vitest/node";

/**
 * Runs the files that start processes first. A worker grows with the code that it has loaded, and Node forks all of it for each
 * child: that takes 3 ms at first, and 20 ms at the end of the unit tests.
 */
export class SpawningFirst extends BaseSequencer {
  override async sort(files: TestSpecification[]): Promise<TestSpecification[]> {
    const sorted = await BaseSequencer.prototype.sort.call(this, files);
    const spawning = sorted.filter(({ moduleId }) =>
      readFileSync(moduleId, "utf8").includes('"node:child_process"'),
    );
    return [...new Set([...spawning, ...sorted])];
  }
}
