import { parseArgs } from "node:util";
import { Year } from "../sim/year/year.ts";
import type { BenchArguments, BenchResult } from "./bench.ts";

/** A year in virtual time: the size of the state and the cost of the leader's cycle in each month. */
export async function run({ flags }: BenchArguments): Promise<BenchResult> {
  const { values } = parseArgs({
    args: [...flags],
    options: {
      seed: { type: "string", default: "1" },
      months: { type: "string", default: "12" },
      "jobs-per-hour": { type: "string", default: "23.5" },
    },
  });
  const result = new Year({
    seed: Number(values.seed),
    months: Number(values.months),
    jobsPerHour: Number(values["jobs-per-hour"]),
  }).run();
  const rows = result.months.map(({ stateBytes, readsPerCycle, microsecondsPerCycle }, at) =>
    [at + 1, stateBytes / 1e3, readsPerCycle, microsecondsPerCycle]
      .map((value) => value.toFixed(0).padStart(12))
      .join(""),
  );
  const sums = `${result.jobs} jobs, ${result.spotMachines} spot machines, ${result.evictions} evictions of one job`;
  return { table: [sums, "       month    state kB reads/cycle    µs/cycle", ...rows].join("\n"), result };
}
