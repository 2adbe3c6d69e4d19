import { z } from "zod";

/** How a suite ended. `skipped` and `faults` are for users. `faults` names each failure with its reason. */
export type Outcome = {
  readonly passed: number;
  readonly failed: number;
  readonly skipped: readonly string[];
  readonly faults: readonly string[];
};

/** How the process of a suite ended. */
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
    return { passed: 0, failed: faults.length, skipped: [], faults };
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
  const skipped = testResults.flatMap(({ assertionResults }) =>
    assertionResults.filter(({ status }) => !RAN_STATUSES.has(status)).map(({ fullName }) => fullName),
  );
  const failedTests = testResults.flatMap(({ name, assertionResults }) =>
    assertionResults
      .filter(({ status }) => status === "failed")
      .map(
        ({ fullName, failureMessages }) => `${name}: ${fullName}\n${beginningOf(failureMessages.join("\n"))}`,
      ),
  );
  return {
    passed: numPassedTests,
    failed: numFailedTests + faults.length,
    skipped,
    faults: [...failedTests, ...faults],
  };
}

/** Uses the counts in a program's last line. Without them, the program itself counts as one test. */
export function outcomeOfProgram(lastLine: string, { code, timedOut }: Exit): Outcome {
  const counts = readCounts(lastLine);
  const { passed, failed } = counts ?? { passed: 0, failed: 0 };
  if (timedOut) {
    return {
      passed,
      failed: failed + 1,
      skipped: [],
      faults: ["took longer than its limit and was stopped"],
    };
  }
  if (code !== 0 && failed === 0) {
    return { passed, failed: 1, skipped: [], faults: [`ended with ${String(code)}`] };
  }
  const faults = failed === 0 ? [] : [beginningOf(lastLine)];
  return { passed: counts ? passed : 1, failed, skipped: [], faults };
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

const RAN_STATUSES = new Set(["passed", "failed"]);
