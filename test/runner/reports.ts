import { appendFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import type { Reporter, TestCase, TestUserConfig } from "vitest/node";

/** The variable that names the folder for the reports of a run. */
export const REPORTS_VARIABLE = "GPUMESH_TEST_REPORTS";

/** If this variable is not empty, vitest also prints the tests that pass, with their output. */
export const VERBOSE_VARIABLE = "GPUMESH_TEST_VERBOSE";

/** The reports of a run. vitest's JSON report leaves out the errors outside every test, and the reasons for skips. */
export function reportFiles(
  folder: string,
): Readonly<Record<"tests" | "strayErrors" | "skipReasons" | "progress", string>> {
  return {
    tests: join(folder, "tests.json"),
    strayErrors: join(folder, "stray-errors.txt"),
    skipReasons: join(folder, "skip-reasons.json"),
    /** Grows by a byte for each file that has ended. */
    progress: join(folder, "progress"),
  };
}

/** With a folder, vitest writes those files and prints only failures. */
export function reporters(folder: string | undefined): NonNullable<TestUserConfig["reporters"]> {
  if (folder === undefined) return ["default"];
  const { tests, strayErrors, skipReasons, progress } = reportFiles(folder);
  const skips: Reporter = {
    onTestRunEnd(modules) {
      const skipped = modules.flatMap(({ children }) => [...children.allTests("skipped")]);
      writeFileSync(skipReasons, JSON.stringify(skipped.map(whySkipped)));
    },
  };
  const strays: Reporter = {
    onTestRunEnd(modules, unhandled) {
      const ofHooks = modules.flatMap(({ children }) =>
        [...children.allSuites()].flatMap((one) => one.errors()),
      );
      const errors = [...unhandled, ...ofHooks];
      const lines = errors.flatMap(({ VITEST_TEST_PATH: file, stack, message }) => [file, stack ?? message]);
      writeFileSync(strayErrors, lines.filter((line) => typeof line === "string").join("\n"));
    },
  };
  return [
    process.env[VERBOSE_VARIABLE] ? "default" : "minimal",
    ["json", { outputFile: tests }],
    strays,
    skips,
    { onTestModuleEnd: () => appendFileSync(progress, ".") },
  ];
}

/** `skipIf` takes no reason, so the title of the skipped test or group has to state it. */
function whySkipped(test: TestCase): string {
  const result = test.result();
  if (result.state === "skipped" && result.note !== undefined) return result.note;
  let title = test.fullName;
  for (let group = test.parent; group.type === "suite"; group = group.parent) {
    if (group.options.mode === "skip" && group.children.size > 1) title = group.name;
  }
  return title;
}
