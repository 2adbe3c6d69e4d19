import { join } from "node:path";
import { defineConfig } from "vitest/config";
import { HANG_MS } from "./runtime/testing/hang.ts";
import { reporters, REPORTS_VARIABLE } from "./test/runner/reports.ts";
import { SpawningFirst } from "./test/runner/sequencer.ts";
import { testSuites } from "./test/suites.ts";

// Without it, each worker strips the types of hundreds of modules again.
process.env["NODE_COMPILE_CACHE"] ??= join(import.meta.dirname, "node_modules/.cache/compiled");

export default defineConfig({
  test: {
    reporters: reporters(process.env[REPORTS_VARIABLE]),
    sequence: { sequencer: SpawningFirst },
    projects: testSuites.map((suite, groupOrder) => ({
      test: {
        name: suite.name,
        include: [...suite.include],
        exclude: ["**/node_modules/**", ...(suite.exclude ?? [])],
        // An agent would outlive its test.
        // A submit is refused if the test's nodes cannot use the developer's Python environment.
        env: { GPUMESH_AGENT: "off", VIRTUAL_ENV: "", CONDA_PREFIX: "" },
        globalSetup: suite.sharedMesh === undefined ? [] : ["test/harness/shared-mesh-setup.ts"],
        pool: "forks",
        maxWorkers: suite.workers === "all cores" ? "100%" : (suite.workers ?? 1),
        isolate: suite.workers !== "all cores",
        sequence: { groupOrder },
        // Node itself loads the code, as it does in a daemon.
        experimental: { viteModuleRunner: false, nodeLoader: false },
        testTimeout: suite.testTimeoutMs,
        hookTimeout: suite.testTimeoutMs,
        setupFiles: ["test/runner/wait-timeout.ts", "test/runner/seed.ts", "test/runner/compile-cache.ts"],
        expect: { poll: { timeout: HANG_MS, interval: suite.workers === undefined ? 200 : 50 } },
      },
    })),
  },
});
