import { existsSync, globSync, readFileSync, writeFileSync } from "node:fs";
import { cpus } from "node:os";
import { parseArgs } from "node:util";
import { repositoryRoot, whyNot } from "./machine.ts";
import { EMPTY_OUTCOME } from "./runner/outcome.ts";
import { packPrograms } from "./runner/pack-programs.ts";
import { VERBOSE_VARIABLE } from "./runner/reports.ts";
import { runSuite } from "./runner/run-suite.ts";
import type { Suite, TestSuite } from "./runner/suite.ts";
import { formatCounts, summarize, Tally } from "./runner/summary.ts";
import { suites } from "./suites.ts";

/**
 * Runs the suites of one stage that this machine can run, and names the others with the reason. The last line is
 * `N passed, N failed`; the exit code is 1 when anything failed.
 *
 *   --stage S       test (the default), ci or long: see test/suites.ts
 *   --only A,B      these suites, of any stage
 *   --must-run A,B  these suites too, of any stage; a failure where one of them cannot run here
 *   --tally FILE    add to the outcomes that FILE holds, so that two runs count as one
 *   --no-summary    leave the summary to the next run with that file
 *   --verbose       print all output as it comes
 */
const { values: options } = parseArgs({
  options: {
    stage: { type: "string", default: "test" },
    only: { type: "string" },
    "must-run": { type: "string" },
    tally: { type: "string" },
    "no-summary": { type: "boolean", default: false },
    verbose: { type: "boolean", default: false },
  },
});
if (options.verbose) process.env[VERBOSE_VARIABLE] = "1";

const stop = new AbortController();
for (const signal of ["SIGINT", "SIGTERM"] as const) process.once(signal, () => stop.abort());

const tally = readTally(options.tally);
const mustRun = named(options["must-run"]) ?? [];
const chosen = chosenSuites();
console.log(`Running ${chosen.map(({ name }) => name).join(", ")}`);
if (chosen.some(({ kind }) => kind === "tests")) await packPrograms();
for (const suite of chosen) {
  if (chosen.some(({ name }) => name === suite.beside)) continue;
  const runCompany = async (): Promise<void> => {
    for (const other of chosen.filter(({ beside }) => beside === suite.name)) await runOne(other);
  };
  await Promise.all([runOne(suite), runCompany()]);
}
if (stop.signal.aborted) fail("the run", ["stopped by a signal before the end"]);

if (options.tally !== undefined) writeFileSync(options.tally, JSON.stringify(tally));
if (!options["no-summary"]) {
  if (options.only === undefined && options.stage === "test") {
    console.log("Left out: the stages ci (.ci/run) and long (npm run test:long)");
  }
  console.log(`\n${summarize(tally)}`);
}
process.exitCode = Object.values(tally).some(({ failed }) => failed > 0) ? 1 : 0;

async function runOne(suite: Suite): Promise<void> {
  // A second run neither repeats a suite nor forgets its failure, but it may run one that the first had to skip.
  const earlier = tally[suite.name];
  if (stop.signal.aborted || (earlier !== undefined && earlier.unmetNeeds === undefined)) return;
  const unmetNeeds = whyNotRun(suite);
  if (unmetNeeds.length > 0) {
    if (mustRun.includes(suite.name)) fail(suite.name, unmetNeeds);
    else tally[suite.name] = { ...EMPTY_OUTCOME, unmetNeeds };
    return;
  }
  const begun = performance.now();
  const idleMs = idleTime();
  const outcome = await runSuite(suite, stop.signal);
  const tookMs = performance.now() - begun;
  const busy = 1 - (idleTime() - idleMs) / (tookMs * cpus().length);
  tally[suite.name] = outcome;
  const time = `${Math.round(tookMs / 1_000)} s (${Math.round(busy * 100)} % busy)`;
  console.log(`${outcome.failed === 0 ? "ok  " : "FAIL"} ${suite.name}: ${formatCounts(outcome)} in ${time}`);
}

function fail(name: string, faults: readonly string[]): void {
  tally[name] = { ...EMPTY_OUTCOME, failed: 1, faults: [...faults] };
}

function chosenSuites(): readonly Suite[] {
  const names =
    named(options.only) ?? suites.filter(({ stage }) => stage === options.stage).map(({ name }) => name);
  if (names.length > 0) return suites.filter(({ name }) => names.includes(name) || mustRun.includes(name));
  console.error(`There is no stage ${options.stage}; there are test, ci and long.`);
  process.exit(2);
}

/** How long the cores of this machine have had nothing to do, in ms. */
function idleTime(): number {
  return cpus().reduce((sum, { times: { idle } }) => sum + idle, 0);
}

/** The suites of a list; undefined where there is no list. */
function named(list: string | undefined): readonly string[] | undefined {
  const names = list?.split(",");
  const unknown = names?.filter((name) => !suites.some((suite) => suite.name === name)) ?? [];
  if (unknown.length === 0) return names;
  const known = suites.map(({ name }) => name).join(", ");
  console.error(`There is no suite ${unknown.join(", ")}; there are ${known}.`);
  process.exit(2);
}

function whyNotRun(suite: Suite): readonly string[] {
  const reasons = suite.needs.map(whyNot).filter((reason) => reason !== undefined);
  return suite.kind === "tests" && !holdsTests(suite) ? [...reasons, "it holds no test yet"] : reasons;
}

function holdsTests({ include, exclude = [] }: TestSuite): boolean {
  const files = globSync(include, { cwd: repositoryRoot, exclude: ["**/node_modules", ...exclude] });
  return files.length > 0;
}

function readTally(file: string | undefined): Tally {
  const text = file !== undefined && existsSync(file) ? readFileSync(file, "utf8") : "";
  return text === "" ? {} : Tally.parse(JSON.parse(text));
}
