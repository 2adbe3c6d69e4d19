import { spawn } from "node:child_process";
import { cpSync, mkdtempSync, rmSync, symlinkSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { parseArgs } from "node:util";
import { BUNDLE_VARIABLE } from "../../../package/programs.fixture.ts";
import { MUTANTS } from "./mutants.ts";
import { plant, type Mutant } from "./mutant.ts";

/**
 * Plants each bug of the table in a copy of the project and lets the simulator look for it, from two first seeds.
 * If only one of these hunts finds it, a third decides.
 *
 *   --only A,B   only these bugs, or all of `replicas`, `mesh`, `machines`, `waiting`, `fencing` or `year`
 *   --limit N    seeds after which a bug counts as not caught (400)
 *   --json       only the last line: the result as a JSON object
 *
 * Exits with 1 when a bug is not caught.
 */
const { values: options } = parseArgs({
  options: {
    only: { type: "string" },
    limit: { type: "string", default: "400" },
    json: { type: "boolean", default: false },
  },
});
const limit = Number(options.limit);
const only = options.only?.split(",");
const chosen = (["replicas", "mesh", "machines", "waiting", "fencing", "year"] as const).flatMap(
  (simulator) =>
    MUTANTS[simulator]
      .filter(({ bug }) => only?.some((name) => name === bug || name === simulator) ?? true)
      .map((mutant) => ({ simulator, mutant })),
);
if (chosen.length === 0)
  throw new Error(`no planted bug is called ${options.only}; see docs/internals/testing.md`);
const STARTS = [1, 100_001];
const DECIDING_START = 200_001;
const root = join(import.meta.dirname, "../../..");

interface Result {
  readonly bug: string;
  readonly what: string;
  /** For each first seed, how many it took; null for more than the limit. Empty where unit tests look for it. */
  readonly seeds: readonly (number | null)[];
  /** Of two hunts, the longer. Null when most hunts found nothing: the bug survives. */
  readonly median: number | null;
  readonly invariants: readonly string[];
}

/** The tests that have passed without a bug. */
const sound = new Set<string>();
const mutants: Result[] = [];
for (const { simulator, mutant } of chosen) {
  const result = await hunt(simulator, mutant);
  mutants.push(result);
  const { bug, what, seeds, median, invariants } = result;
  if (options.json) continue;
  const caught = median === null ? `NOT in ${limit}` : seeds.length === 0 ? "unit test" : String(median);
  const each = seeds.map((count) => count ?? "-").join(" ");
  console.log(`${bug.padEnd(30)} ${caught.padStart(10)}  (${each})  ${what}  [${invariants.join("; ")}]`);
}
const survived = mutants.filter(({ median }) => median === null).length;
console.log(JSON.stringify({ mutants, caught: mutants.length - survived, survived }));
process.exitCode = survived === 0 ? 0 : 1;

/** Plants the mutant in a copy, and lets the simulator loose on it from each first seed. */
async function hunt(simulator: string, mutant: Mutant): Promise<Result> {
  const { bug, what, edits, unitTests, testNamePattern = "" } = mutant;
  const copy = mkdtempSync(join(tmpdir(), "gpumesh-mutant-"));
  try {
    for (const part of [
      "cli",
      "clients",
      "dashboard",
      "package",
      "daemon",
      "model",
      "state",
      "jobfile",
      "launch",
      "migration",
      "scheduler",
      "proto",
      "runtime",
      "slurm",
      "transfer",
      "test",
      "package.json",
      "vitest.config.ts",
    ]) {
      cpSync(join(root, part), join(copy, part), { recursive: true });
    }
    symlinkSync(join(root, "node_modules"), join(copy, "node_modules"));
    const selection = `${unitTests} ${testNamePattern}`;
    // Else they would fail with any bug, and without one.
    if (unitTests !== undefined && !sound.has(selection)) {
      const { hasPassed, output } = await runTests(copy, unitTests, testNamePattern);
      if (!hasPassed) throw new Error(`${unitTests} fails without the bug ${bug}:\n${output}`);
      sound.add(selection);
    }
    plant(copy, edits);
    if (unitTests !== undefined) {
      const { hasPassed } = await runTests(copy, unitTests, testNamePattern);
      const median = hasPassed ? null : 0;
      return { bug, what, seeds: [], median, invariants: [unitTests] };
    }
    const hunts = await Promise.all(STARTS.map((from) => huntFrom(copy, simulator, from)));
    if (hunts.filter((each) => each.seeds === null).length === 1)
      hunts.push(await huntFrom(copy, simulator, DECIDING_START));
    const seeds = hunts.map((each) => each.seeds);
    const ascending = seeds.map((count) => count ?? Infinity).toSorted((a, b) => a - b);
    const middle = ascending[Math.floor(ascending.length / 2)] ?? Infinity;
    const invariants = [...new Set(hunts.flatMap(({ invariant }) => invariant ?? []))];
    return { bug, what, seeds, median: middle === Infinity ? null : middle, invariants };
  } finally {
    rmSync(copy, { recursive: true });
  }
}

function runTests(
  copy: string,
  unitTests: string,
  testNamePattern: string,
): Promise<{ hasPassed: boolean; output: string }> {
  const vitest = join(copy, "node_modules/vitest/vitest.mjs");
  const args = [vitest, "run", "--bail", "1", "--testNamePattern", testNamePattern, unitTests];
  const child = spawn(process.execPath, args, {
    cwd: copy,
    // The bundle of the long stage lacks the bug.
    env: { ...process.env, [BUNDLE_VARIABLE]: undefined },
    stdio: ["ignore", "pipe", "pipe"],
  });
  let output = "";
  for (const stream of [child.stdout, child.stderr])
    stream.setEncoding("utf8").on("data", (text: string) => (output += text));
  return new Promise((resolve, reject) => {
    child.once("error", reject);
    child.once("close", (code) => resolve({ hasPassed: code === 0, output }));
  });
}

function huntFrom(
  copy: string,
  simulator: string,
  from: number,
): Promise<{ readonly seeds: number | null; readonly invariant: string | null }> {
  const args = [join(copy, "test/sim/mutants/hunt.ts"), simulator, String(from), String(limit)];
  const child = spawn(process.execPath, args, { stdio: ["ignore", "pipe", "inherit"] });
  let text = "";
  child.stdout.on("data", (chunk) => (text += String(chunk)));
  return new Promise((resolve, reject) => {
    child.once("error", reject);
    child.once("close", (code) => {
      if (code === 0) resolve(JSON.parse(text) as { seeds: number | null; invariant: string | null });
      else reject(new Error(`the hunt from seed ${from} ended with ${code}`));
    });
  });
}
