import { z } from "zod";

/** How a unit ended. */
export const Outcome = z.object({
  passed: z.number(),
  failed: z.number(),
  /** Each failure in short. */
  faults: z.array(z.string()),
  /** One for each skipped test. */
  skipReasons: z.array(z.string()),
  /** The files in which every test skipped itself. */
  skippedFiles: z.array(z.string()).readonly().optional(),
  /** Why the file or program was not started. */
  unmetNeeds: z.array(z.string()).readonly().optional(),
  /** The seeds or fuzz inputs that passed. */
  samples: z.object({ unit: z.string(), count: z.number() }).optional(),
  output: z.string().optional(),
});
export type Outcome = Readonly<z.infer<typeof Outcome>>;

export const EMPTY_OUTCOME: Outcome = { passed: 0, failed: 0, faults: [], skipReasons: [] };

/** Each fault counts as one failure. */
export function addFaults(outcome: Outcome, faults: readonly string[]): Outcome {
  return { ...outcome, failed: outcome.failed + faults.length, faults: [...outcome.faults, ...faults] };
}

/** How the process of a unit ended. */
export type Exit = { readonly code: number | null; readonly timedOut: boolean };

const Report = z.object({
  numPassedTests: z.number(),
  numFailedTests: z.number(),
  testResults: z.array(
    z.object({
      name: z.string(),
      status: z.string(),
      message: z.string(),
      assertionResults: z.array(
        z.object({
          fullName: z.string(),
          status: z.string(),
          failureMessages: z.array(z.string()).default([]),
        }),
      ),
    }),
  ),
});

/**
 * Counts the results in the report of vitest's JSON reporter; undefined if there is no report. A file that could not
 * be loaded, a time-out and an error outside every test count as failures too. vitest counts no test for them.
 *
 * @param strayErrors the errors outside every test, as text
 */
export function outcomeOfTests(
  report: string | undefined,
  { code, timedOut }: Exit,
  strayErrors = "",
): Outcome {
  const faults: string[] = [];
  if (timedOut) faults.push("took longer than its limit and was stopped");
  if (report === undefined) {
    if (!timedOut) faults.push(`vitest ended with ${String(code)} and without a report`);
    return { ...EMPTY_OUTCOME, failed: faults.length, faults };
  }
  const { numPassedTests, numFailedTests, testResults } = Report.parse(JSON.parse(report));
  for (const { name, status, message, assertionResults } of testResults) {
    const hasFailedTest = assertionResults.some((test) => test.status === "failed");
    if (status === "failed" && !hasFailedTest)
      faults.push(`${name} could not be run: ${beginningOf(message)}`);
  }
  if (strayErrors !== "") faults.push(`an error outside every test: ${beginningOf(strayErrors)}`);
  if (code !== 0 && !timedOut && numFailedTests === 0 && faults.length === 0) {
    faults.push(`vitest ended with ${String(code)}`);
  }
  const failedTests = testResults.flatMap(({ name, assertionResults }) =>
    assertionResults
      .filter(({ status }) => status === "failed")
      .map(
        ({ fullName, failureMessages }) => `${name}: ${fullName}\n${beginningOf(failureMessages.join("\n"))}`,
      ),
  );
  const skippedFiles = testResults
    .filter(
      ({ status, assertionResults }) =>
        status !== "failed" && !assertionResults.some((test) => test.status === "passed"),
    )
    .map(({ name }) => name);
  return {
    ...EMPTY_OUTCOME,
    skippedFiles,
    passed: numPassedTests,
    failed: numFailedTests + faults.length,
    faults: [...failedTests, ...faults],
  };
}

/**
 * Uses the counts in a program's last line. Without them, or if they count samples in `unit`, the program itself is one
 * test.
 */
export function outcomeOfProgram(lastLine: string, { code, timedOut }: Exit, unit?: string): Outcome {
  const counts = readCounts(lastLine);
  const faults: string[] = [];
  if (timedOut) faults.push("took longer than its limit and was stopped");
  else if (counts !== undefined && counts.failed > 0) faults.push(beginningOf(lastLine));
  else if (code !== 0) faults.push(`ended with ${String(code)}`);
  const oneTest = { ...EMPTY_OUTCOME, passed: 1 - faults.length, failed: faults.length, faults };
  if (counts === undefined) return oneTest;
  if (unit !== undefined) return { ...oneTest, samples: { unit, count: counts.passed } };
  return { ...oneTest, passed: counts.passed, failed: Math.max(counts.failed, faults.length) };
}

/** Enough to see what failed and where, even if only the end of a long output is kept. */
function beginningOf(text: string): string {
  return text.split("\n").slice(0, 12).join("\n").slice(0, 1_200);
}

const Counts = z.object({ passed: z.number(), failed: z.number() });

function readCounts(line: string): z.infer<typeof Counts> | undefined {
  try {
    return Counts.safeParse(JSON.parse(line)).data;
  } catch {
    return undefined;
  }
}
