import { existsSync } from "node:fs";
import { basename, join } from "node:path";
import { repositoryRoot } from "../machine.ts";
import { stageOf } from "../runner/selection.ts";
import type { Stage } from "../runner/suite.ts";
import { MUTANTS } from "../sim/mutants/mutants.ts";
import { suites } from "../suites.ts";
import { isTest, type Complaint, type SourceFile } from "./source-file.ts";

const ROW = /^\| (?!-|Guarantee ).*/gm;
const TEST_AND_BUG = /\| `(\S+)` +\| `(\S+)` +\|$/;
const REMEDY = "End each row with a test that runs in CI, and a bug of test/sim/mutants that this test finds";

/** Finds the guarantees whose test is not that of their planted bug, or does not run in CI. */
export function guaranteeComplaints({ path, text }: SourceFile): readonly Complaint[] {
  const faults = text.match(ROW)?.flatMap((row) => findFault(row) ?? []) ?? ["has no guarantees"];
  return faults.map((what) => ({ path, what, remedy: REMEDY }));
}

function findFault(row: string): string | undefined {
  const [, name, bug] = TEST_AND_BUG.exec(row) ?? [];
  if (name === undefined || bug === undefined) return `a row lacks its test or its bug: ${row}`;
  const test = findTestOf(bug);
  if (test === undefined) return `no planted bug is called ${bug}`;
  if (basename(test) !== name) return `the test of ${bug} is ${basename(test)}, not ${name}`;
  if (isTest(test) && !existsSync(join(repositoryRoot, test))) return `${test} does not exist`;
  return runsInCi(test) ? undefined : `${test} does not run in CI`;
}

/** The path of a test file, or the npm script of a simulator. */
function findTestOf(bug: string): string | undefined {
  for (const [simulator, mutants] of Object.entries(MUTANTS)) {
    const mutant = mutants.find((each) => each.bug === bug);
    const script = simulator === "replicas" ? "sim" : `sim:${simulator}`;
    if (mutant !== undefined) return mutant.unitTests ?? script;
  }
  return undefined;
}

function runsInCi(test: string): boolean {
  if (isTest(test)) return isOfCi(stageOf(test));
  return suites.some((suite) => suite.kind === "program" && suite.script === test && isOfCi(suite.stage));
}

function isOfCi(stage: Stage | undefined): boolean {
  return stage === "test" || stage === "ci";
}
