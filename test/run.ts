import { existsSync, globSync, readFileSync, writeFileSync } from "node:fs";
import { cpus } from "node:os";
import { parseArgs } from "node:util";
import { z } from "zod";
import { repositoryRoot, whyNot } from "./machine.ts";
import { packPrograms } from "./runner/pack-programs.ts";
import { runSuite } from "./runner/run-suite.ts";
import type { Stage, Suite, TestSuite } from "./runner/suite.ts";
import { suites } from "./suites.ts";

/**
 * Runs the suites of one stage that this machine can run, and names the others with the reason. The last line is
 * `N passed, N failed`; the exit code is 1 when anything failed.
 *
 *   --stage S       test (the default), ci or long: see test/suites.ts
 *   --only A,B      these suites, of any stage
 *   --must-run A,B  these suites too, of any stage; a failure where one of them cannot run here
 *   --tally FILE    add the counts and notes that FILE holds, and write the sums back, so that two runs count as one
 */
const { values: options } = parseArgs({
  options: {
    stage: { type: "string", default: "test" },
    only: { type: "string" },
    "must-run": { type: "string" },
    tally: { type: "string" },
  },
});

const Tally = z.object({ passed: z.number(), failed: z.number(), notes: z.array(z.string()) });

const stop = new AbortController();
for (const signal of ["SIGINT", "SIGTERM"] as const) process.once(signal, () => stop.abort());

const tally = readTally(options.tally);
const times: string[] = [];
const mustRun = named(options["must-run"]) ?? [];
const chosen = chosenSuites();
// This run decides anew about a suite that the earlier one had to skip.
const notes = tally.notes.filter(
  (note) => !chosen.some(({ name }) => note.startsWith(`${name} could not run:`)),
);
if (chosen.some(({ kind }) => kind === "tests")) await packPrograms();
for (const suite of chosen) {
  if (chosen.some(({ name }) => name === suite.beside)) continue;
  const runCompany = async (): Promise<void> => {
    for (const other of chosen.filter(({ beside }) => beside === suite.name)) await runOne(other);
  };
  await Promise.all([runOne(suite), runCompany()]);
}
if (stop.signal.aborted) {
  tally.failed += 1;
  notes.push("stopped by a signal before the end");
}

console.log(`\nTimes: ${times.join(", ")}`);
if (options.only === undefined && options.stage === "test") {
  const others = (stage: Stage): string =>
    suites
      .filter((suite) => suite.stage === stage)
      .map(({ name }) => name)
      .join(", ");
  console.log(`Left out: ${others("ci")} (.ci/run runs them too); ${others("long")} (npm run test:long)`);
}
console.log(`${notes.map((note) => `${note}\n`).join("")}${tally.passed} passed, ${tally.failed} failed`);
if (options.tally !== undefined) writeFileSync(options.tally, JSON.stringify({ ...tally, notes }));
process.exitCode = tally.failed === 0 ? 0 : 1;

async function runOne(suite: Suite): Promise<void> {
  if (stop.signal.aborted) return;
  const reasons = whyNotRun(suite);
  if (reasons.length > 0) {
    notes.push(`${suite.name} could not run: ${reasons.join("; ")}`);
    if (mustRun.includes(suite.name)) tally.failed += 1;
    return;
  }
  const begun = performance.now();
  const idleMs = idleTime();
  console.log(
    `\nSuite ${suite.name}${suite.kind === "program" ? `: npm run ${[suite.script, "--", ...suite.args].join(" ")}` : ""}`,
  );
  const outcome = await runSuite(suite, stop.signal);
  const tookMs = performance.now() - begun;
  const busy = 1 - (idleTime() - idleMs) / (tookMs * cpus().length);
  times.push(`${suite.name} ${Math.round(tookMs / 1_000)} s (${Math.round(busy * 100)} % busy)`);
  tally.passed += outcome.passed;
  tally.failed += outcome.failed;
  for (const fault of outcome.faults) notes.push(`${suite.name} failed: ${fault}`);
  for (const test of outcome.skipped) notes.push(`${suite.name} skipped: ${test}`);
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

function readTally(file: string | undefined): { passed: number; failed: number; readonly notes: string[] } {
  const text = file !== undefined && existsSync(file) ? readFileSync(file, "utf8") : "";
  return text === "" ? { passed: 0, failed: 0, notes: [] } : Tally.parse(JSON.parse(text));
}
