import { z } from "zod";
import { Outcome } from "./outcome.ts";

const INDEX_LINE_MAX = 240;

/** The outcomes of a run, by the name of the unit or of the skipped file. */
export const Tally = z.record(z.string(), Outcome);
export type Tally = z.infer<typeof Tally>;

/** The end of a run's output. Its last line counts tests, and scripts rely on its form. */
export function summarize(tally: Tally): string {
  const suites = Object.entries(tally);
  const outcomes = Object.values(tally);
  const failing = suites.filter(([, { failed }]) => failed > 0);
  const total = {
    passed: sum(outcomes.map(({ passed }) => passed)),
    failed: sum(outcomes.map(({ failed }) => failed)),
  };
  return [
    skipLines(tally),
    ...failing.map(([name, { output }]) => (output ? [`Output of ${name}:`, output] : [])),
    failing.flatMap(([name, { faults }]) => faults.map((fault) => `${name} failed: ${fault}`)),
    indexLines(tally),
    [...sampleLines(outcomes), formatCounts(total)],
  ]
    .filter((lines) => lines.length > 0)
    .map((lines) => lines.join("\n"))
    .join("\n\n");
}

export function formatCounts({ passed, failed }: Pick<Outcome, "passed" | "failed">): string {
  return `${passed} passed, ${failed} failed`;
}

/** A log that is cut short keeps its end, and one failure with its output can fill that. */
function indexLines(tally: Tally): readonly string[] {
  const faults = Object.entries(tally).flatMap(([name, outcome]) =>
    outcome.faults.map((fault) => `${name}: ${fault}`),
  );
  if (!faults.some((fault) => fault.includes("\n"))) return [];
  const lines = faults.map((fault) =>
    fault
      .split("\n", 2)
      .map((line) => line.slice(0, INDEX_LINE_MAX))
      .join("\n    "),
  );
  return ["Failed:", ...lines.map((line) => `  ${line}`)];
}

function skipLines(tally: Tally): readonly string[] {
  const skips = Object.entries(tally).flatMap(([name, { unmetNeeds = [], skipReasons }]) => [
    ...unmetNeeds.map((reason) => ({ reason, subject: name })),
    ...[...Map.groupBy(skipReasons, String)].map(([reason, { length }]) => ({
      reason,
      subject: `${length} in ${name}`,
    })),
  ]);
  const lines = [...Map.groupBy(skips, ({ reason }) => reason)].map(
    ([reason, group]) => `  ${reason}: ${group.map(({ subject }) => subject).join(", ")}`,
  );
  return lines.length === 0 ? [] : ["Skipped:", ...lines];
}

function sampleLines(outcomes: readonly Outcome[]): readonly string[] {
  const all = outcomes.flatMap(({ samples }) => samples ?? []);
  const totals = [...Map.groupBy(all, ({ unit }) => unit)].map(
    ([unit, group]) => `${sum(group.map(({ count }) => count))} ${unit}`,
  );
  return totals.length === 0 ? [] : [`Not counted as tests: ${totals.join(", ")}`];
}

function sum(numbers: readonly number[]): number {
  return numbers.reduce((total, number) => total + number, 0);
}
