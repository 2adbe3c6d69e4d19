import { defineConfig } from "vitest/config";
import { reporters, REPORTS_VARIABLE } from "./test/runner/reports.ts";
import { testSuites } from "./test/suites.ts";

export default defineConfig({
  test: {
    reporters: reporters(process.env[REPORTS_VARIABLE]),
    projects: testSuites.map((suite, groupOrder) => ({
      test: {
        name: suite.name,
        include: [...suite.include],
        exclude: ["**/node_modules/**", ...(suite.exclude ?? [])],
        // An agent would outlive its test.
        env: { GPUMESH_AGENT: "off" },
        pool: "forks",
        maxWorkers: suite.workers === "all cores" ? "100%" : suite.workers,
        isolate: suite.workers !== "all cores",
        sequence: { groupOrder },
        // Node itself loads the code, as it does in a daemon.
        experimental: { viteModuleRunner: false, nodeLoader: false },
        testTimeout: suite.testTimeoutMs,
        hookTimeout: suite.testTimeoutMs,
        setupFiles: ["test/runner/wait-timeout.ts", "test/runner/seed.ts"],
        expect: { poll: { timeout: 15_000 } },
      },
    })),
  },
});
