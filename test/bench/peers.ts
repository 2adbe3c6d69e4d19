import { spawnSync } from "node:child_process";
import { join } from "node:path";
import { parseArgs } from "node:util";
import { whyNot } from "../machine.ts";
import { SLURM_NETWORK } from "../slurm/slurm-daemons.ts";
import type { BenchArguments, BenchResult } from "./bench.ts";
import { hasNomad } from "./peers/nomad.ts";
import { percentile } from "./percentile.ts";
import { etcdMissing } from "./raft/etcd-group.ts";
import { readRawLog } from "./raw-log.ts";

/**
 * gpumesh's archive beside Slurm, in turns, as users use them from a shell. Commands are also set beside a Node that does
 * nothing, and submits beside etcd's writes. All runs in a network namespace, so it needs root.
 *
 *   --rounds N   each metric is the median of so many (5)
 *   --jobs       only the empty jobs
 *   --commands   only the commands in a loop, beside Slurm and Nomad where they are installed
 */
export async function run({ rawFile, flags }: BenchArguments): Promise<BenchResult> {
  const { values } = parseArgs({
    args: [...flags],
    options: {
      rounds: { type: "string", default: "5" },
      commands: { type: "boolean", default: false },
      jobs: { type: "boolean", default: false },
    },
  });
  if (!/^[1-9]\d*$/.test(values.rounds))
    throw new Error(`--rounds wants a whole number above 0: ${values.rounds}`);
  const slurmMissing = whyNot("slurm");
  const missing = slurmMissing ?? (values.jobs ? null : etcdMissing());
  if (missing !== null && !values.commands) throw new Error(missing);
  if (slurmMissing !== undefined) console.error(`Slurm is left out: ${slurmMissing}`);
  if (!values.jobs && !hasNomad())
    console.error("Nomad is left out: there is no nomad on PATH; conda-forge has it");
  const main = [
    process.execPath,
    join(import.meta.dirname, "peers/main.ts"),
    rawFile,
    values.rounds,
    values.commands ? "commands" : values.jobs ? "jobs" : "all",
  ];
  const words = ["--net", "--uts", "sh", "-ec", `${SLURM_NETWORK}; hostname bench; exec "$@"`, "sh", ...main];
  const { status } = spawnSync("unshare", words, { stdio: "inherit" });
  if (status !== 0) throw new Error(`the measurement ended with ${status}`);

  const metrics = Map.groupBy(readRawLog(rawFile), ({ metric }) => String(metric));
  const rows = [...metrics].flatMap(([metric, events]) => {
    const medians = [...Map.groupBy(events, ({ system }) => String(system))].map(([system, own]) => {
      const all = own.map(({ value }) => Number(value));
      return { system, median: percentile(all, 50) };
    });
    const gpumesh = medians.find(({ system }) => system === "gpumesh")?.median ?? NaN;
    return medians
      .filter(({ system }) => system !== "gpumesh")
      .map(({ system, median }) => ({
        metric,
        gpumesh,
        beside: system,
        theirs: median,
        ratio: gpumesh / median,
      }));
  });
  const lines = rows.map(
    ({ metric, gpumesh, beside, theirs, ratio }) =>
      `${metric.padEnd(44)}${cell(gpumesh)}  ${beside.padEnd(6)}${cell(theirs)}${cell(ratio)}`,
  );
  return {
    table: [`${"gpumesh".padStart(52)}  beside${"ratio".padStart(16)}`, ...lines].join("\n"),
    result: { rows },
  };
}

function cell(value: number): string {
  return (Number.isFinite(value) ? String(Number(value.toPrecision(3))) : "").padStart(8);
}
