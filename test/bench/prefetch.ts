import { parseArgs } from "node:util";
import { table } from "../../cli/output/table.ts";
import { ASSUMED_RESUMABLE_PERCENT } from "../../scheduler/simulate/queue/choices.ts";
import { MESH_OPTIONS } from "../../scheduler/simulate/sharing/compare.ts";
import type { PrefetchCounts } from "../../scheduler/simulate/sharing/prefetch.ts";
import type { BenchArguments, BenchResult } from "./bench.ts";
import type { RawEvent } from "./raw-log.ts";
import { runOnSlices } from "./sharing/slices.ts";

const POLICIES = Object.keys(MESH_OPTIONS);
const IN_VAIN_PERCENT_MAX = 25;
const LEGEND = [
  "waited = starts that did not come at the submit, restarts included",
  "complete = % of those whose nodes were all guessed",
  "guessed = % of those with at least one guessed node",
  "right = % of the guessed starts that were on every guessed node",
  "present = % of the needed bytes that were there at the start",
  "fetchedGB = all prefetched bytes",
  "inVain = % of those that went to a node on which the next attempt did not start",
];

/** How often prefetch guesses the nodes of a start on traces of teams, and how many bytes it fetches in vain. */
export function run({ rawFile, flags }: BenchArguments): Promise<BenchResult> {
  const worker = new URL("./sharing/prefetch-worker.ts", import.meta.url);
  const { traces } = parseArgs({ args: [...flags], options: { traces: { type: "string" } } }).values;
  const scenarios = POLICIES.map((policy) => ({ policy, resumable: ASSUMED_RESUMABLE_PERCENT, draw: 1 }));
  return runOnSlices({ rawFile, traces, worker, scenarios, summarize });
}

function summarize(slices: readonly string[], events: readonly RawEvent[]): BenchResult {
  const runs = POLICIES.flatMap((policy) => slices.map((slice) => measure(events, slice, policy)));
  const header = Object.keys(runs[0] ?? {});
  const rows = runs.map((one) => Object.values(one).map(String));
  return {
    table: [...LEGEND, "", table(header, rows)].join("\n"),
    result: { runs },
    failed: runs.some(({ inVain }) => Number(inVain) > IN_VAIN_PERCENT_MAX),
  };
}

function measure(
  events: readonly RawEvent[],
  slice: string,
  policy: string,
): Record<string, string | number> {
  const own = events.filter((event) => event["slice"] === slice && event["policy"] === policy);
  const count = (metric: keyof PrefetchCounts): number =>
    Number(own.find((event) => event["metric"] === metric)?.["value"]);
  const waited = count("waitedStarts");
  const fetched = count("fetchedBytes");
  return {
    slice,
    policy,
    waited,
    complete: percent(count("completeStarts"), waited),
    guessed: percent(count("guessedStarts"), waited),
    right: percent(count("rightStarts"), count("guessedStarts")),
    present: percent(count("usedBytes"), count("neededBytes")),
    fetchedGB: Math.round(fetched / 1e9),
    inVain: percent(fetched - count("usedBytes"), fetched),
  };
}

function percent(part: number, whole: number): number {
  return whole === 0 ? 0 : Number(((100 * part) / whole).toFixed(1));
}
