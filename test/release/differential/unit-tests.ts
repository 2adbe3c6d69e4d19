import { execFile } from "node:child_process";
import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { promisify } from "node:util";
import type { ViteUserConfig } from "vitest/config";
import type { Command } from "../../../model/command.ts";
import { repositoryRoot } from "../../machine.ts";
import { plant, type Edit } from "../../sim/mutants/mutant.ts";
import type { RecordedCommand } from "./recorder.ts";

/** Longer logs test limits of size. They are slow, or have a command that raft would not take. */
const LOG_CHARACTERS_MAX = 50_000;
const CONFIG: ViteUserConfig = {
  test: {
    include: ["{state,scheduler}/**/*.test.ts"],
    // These take seconds each.
    exclude: ["**/*.{ci,histories,long}.test.ts", "scheduler/**/{cycle,endless-jobs,indexed-order}.test.ts"],
    setupFiles: [join(repositoryRoot, "test/runner/seed.ts")],
    pool: "threads",
    maxWorkers: 1,
    isolate: false,
    experimental: { viteModuleRunner: false, nodeLoader: false },
    testTimeout: 300_000,
    cache: false,
  },
};

/** To check them after each command takes time, and changes no log. */
const WITHOUT_INVARIANTS: Edit = {
  file: "state/testing/cluster.fixture.ts",
  find: 'if (result.kind !== "refused")',
  put: "if (false)",
};

/** Runs the unit tests of a release's state machine and scheduler, and returns the logs that they apply. It edits the checkout. */
export async function recordUnitTests(checkout: string, seed: number): Promise<readonly Command[][]> {
  const recording = join(checkout, "commands.jsonl");
  plant(checkout, [...recordingTo(recording), WITHOUT_INVARIANTS]);
  writeFileSync(join(checkout, "vitest.config.ts"), `export default ${JSON.stringify(CONFIG)};`);
  await promisify(execFile)("node_modules/.bin/vitest", ["run", "--configLoader=native"], {
    cwd: checkout,
    // The checkout's path is new each time, so what it added to the cache would never be read.
    env: { ...process.env, NODE_DISABLE_COMPILE_CACHE: "1", GPUMESH_TEST_SEED: String(seed) },
  });
  return readLogs(recording);
}

/** A command at which `apply` throws is not recorded. */
function recordingTo(recording: string): readonly Edit[] {
  const file = "state/apply.ts";
  const recorder = JSON.stringify(import.meta.resolve("./recorder.ts"));
  const [anImport, end] = ['import type { State } from "./state.ts";', "return result;"];
  return [
    { file, find: anImport, put: `${anImport} import { recordCommand } from ${recorder};` },
    { file, find: end, put: `recordCommand(${JSON.stringify(recording)}, state, proposed); ${end}` },
  ];
}

/** Without duplicates, and the shortest first, so that a divergence is reported where it is easiest to read. */
function readLogs(recording: string): readonly Command[][] {
  const lines = readFileSync(recording, "utf8").trimEnd().split("\n");
  const recorded = lines.map((line) => JSON.parse(line) as RecordedCommand);
  const logs = Map.groupBy(recorded, ({ log }) => log).values();
  const texts = new Set(logs.map((log) => JSON.stringify(log.map(({ command }) => command))));
  return [...texts]
    .filter((text) => text.length <= LOG_CHARACTERS_MAX)
    .toSorted((one, other) => one.length - other.length || one.localeCompare(other))
    .map((text) => JSON.parse(text) as Command[]);
}
