import { spawnSync } from "node:child_process";
import { mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { parseArgs } from "node:util";
import { z } from "zod";
import { table } from "../../cli/output/table.ts";
import { readTeams } from "../../scheduler/simulate/traces/teams.ts";
import type { TraceJob } from "../../scheduler/simulate/traces/trace-job.ts";
import { repositoryRoot, sharedData } from "../machine.ts";
import { installRelease } from "../release/release.ts";
import { BASELINE } from "../release/side-by-side.ts";
import { Random } from "../sim/random.ts";
import type { BenchArguments, BenchResult } from "./bench.ts";

const NODE_COUNT = 128;
const GPUS_EACH = 8;
/** The part of the GPUs' time that the jobs ask for. */
const LOAD = 0.8;
/** The long trace has this many times the jobs of the short one. */
const LONGER = 10;

const OPTIONS = {
  jobs: { type: "string", default: "10000" },
  seed: { type: "string", default: "42" },
  traces: { type: "string", default: join(sharedData, "traces/teams") },
} as const;

const useSchema = z.object({ cpuS: z.number(), peakMb: z.number() });
type Use = z.infer<typeof useSchema>;

/**
 * The CPU time of `simulate queue` for a large cluster: against the last release, and for ten times the jobs.
 * `--jobs` are drawn with `--seed` from the tables in `--traces`.
 */
export function run({ flags }: BenchArguments): Promise<BenchResult> {
  const { values } = parseArgs({ args: [...flags], options: OPTIONS });
  const count = z.coerce.number().int().positive().parse(values.jobs);
  const given = readJobs(values.traces);
  const folder = mkdtempSync(join(tmpdir(), "gm-release-"));
  const measure = (root: string, jobs: number): Use => {
    const trace = join(folder, "trace.csv");
    writeFileSync(trace, drawTrace(given, jobs, new Random(values.seed)));
    const use = runComparison(root, trace);
    console.error(`${root}, ${jobs} jobs: ${use.cpuS.toFixed(1)} CPU s`);
    return use;
  };
  try {
    installRelease(join(folder, BASELINE), BASELINE);
    const released = measure(join(folder, BASELINE), count);
    const short = measure(repositoryRoot, count);
    const long = measure(repositoryRoot, LONGER * count);
    return Promise.resolve(summarize(count, released, short, long));
  } finally {
    rmSync(folder, { recursive: true });
  }
}

function summarize(jobs: number, released: Use, short: Use, long: Use): BenchResult {
  const ofRelease = short.cpuS / released.cpuS;
  const growth = long.cpuS / short.cpuS;
  const goals = [
    { what: `CPU time of ${jobs} jobs, over ${BASELINE}'s`, value: ofRelease, most: 1.1 },
    { what: `CPU time of ${LONGER * jobs} jobs, over that of ${jobs}`, value: growth, most: 12 },
    { what: `peak memory of ${LONGER * jobs} jobs, GB`, value: long.peakMb / 1_000, most: 2 },
  ];
  const rows = goals.map(({ what, value, most }) => [what, value.toFixed(2), `at most ${most}`]);
  return {
    table: table(["what", "result", "goal"], rows),
    result: { jobs, released, short, long, ofRelease, growth },
    failed: goals.some(({ value, most }) => value > most),
  };
}

/** Each trace has its own users. Jobs from before a trace began are left out, because only long ones are among them. */
function readJobs(folder: string): readonly TraceJob[] {
  const files = readdirSync(folder).filter((file) => file.endsWith(".csv"));
  return files.toSorted().flatMap((file, index) => {
    const { jobs } = readTeams(readFileSync(join(folder, file), "utf8"));
    const submitted = jobs.filter(({ isWarm }) => isWarm !== true);
    return submitted.map((job) => ({ ...job, user: `${job.user}-${index}` }));
  });
}

/** A table in the format `teams`, whose jobs come at random times. */
function drawTrace(given: readonly TraceJob[], count: number, random: Random): string {
  const gpuMsEach = given.reduce((sum, { gpus, runMs }) => sum + gpus * runMs, 0) / given.length;
  const gapMs = gpuMsEach / (NODE_COUNT * GPUS_EACH * LOAD);
  let submitS = 0;
  const rows = Array.from({ length: count }, () => {
    submitS += Math.round(random.around(gapMs) / 1_000);
    const { runMs, nodes = 1, gpus, user, limitMs } = random.pick(given);
    const limitS = limitMs === null ? "" : limitMs / 1_000;
    return [submitS, runMs / 1_000, nodes, gpus / nodes, user, limitS].join();
  });
  return ["submit_s,run_s,nodes,gpus_per_node,user,limit_s", ...rows].join("\n");
}

/** Runs the whole command from the sources in `root`. */
function runComparison(root: string, trace: string): Use {
  const reporter = join(import.meta.dirname, "large-cluster/report-use.js");
  const program = ["--import", reporter, join(root, "cli/main.ts"), "simulate", "queue"];
  const options = ["--trace", trace, "--format", "teams", "--cluster", `${NODE_COUNT}x${GPUS_EACH}`];
  const { status, signal, output } = spawnSync(process.execPath, [...program, ...options], {
    stdio: ["ignore", "ignore", "inherit", "pipe"],
    encoding: "utf8",
  });
  if (status !== 0) throw new Error(`simulate queue of ${root} ended with ${status ?? signal}`);
  return useSchema.parse(JSON.parse(output[3] ?? ""));
}
