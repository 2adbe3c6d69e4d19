import { writeFileSync } from "node:fs";
import { join } from "node:path";
import type { Reporter, TestUserConfig } from "vitest/node";

/** The variable that names the folder for the reports of a run. */
export const REPORTS_VARIABLE = "GPUMESH_TEST_REPORTS";

/** The files in that folder. vitest's JSON report leaves out the errors outside every test. */
export function reportFiles(folder: string): { readonly tests: string; readonly strayErrors: string } {
  return { tests: join(folder, "tests.json"), strayErrors: join(folder, "stray-errors.txt") };
}

/** vitest's usual output, and with a folder those files too. */
export function reporters(folder: string | undefined): NonNullable<TestUserConfig["reporters"]> {
  if (folder === undefined) return ["default"];
  const { tests, strayErrors } = reportFiles(folder);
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
  return ["default", ["json", { outputFile: tests }], strays];
}
