import { readFileSync } from "node:fs";
import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { parseArgs } from "node:util";
import type { TestMesh } from "../harness/test-mesh.ts";
import { BASELINE, sideBySide } from "../release/side-by-side.ts";
import type { BenchArguments, BenchResult } from "./bench.ts";
import { percentile } from "./percentile.ts";
import { durationsMs, monotonicNs, RawLog, readRawLog, unanswered } from "./raw-log.ts";

const DAEMONS = 3;
const JOBS_DEFAULT = 100;
const WARM_UP_JOBS = 5;
/** The pause between two jobs. After a job its nodes clean up, and then the mesh is idle again. */
const REST_MS = 250;
const PERCENTS = [50, 90, 99, 100] as const;

/**
 * The time from the call to submit a job until its only rank runs, on an idle mesh of three daemons, one job after
 * another. The rank itself reports the time: its first action is to start date(1), so the start of that program is
 * included. A mesh of the last release takes turns with it.
 *
 *   --jobs N   how many are measured (100); five more go before them
 */
export async function run({ rawFile, flags }: BenchArguments): Promise<BenchResult> {
  const { values } = parseArgs({ args: [...flags], options: { jobs: { type: "string" } } });
  const jobs = Number(values.jobs ?? JOBS_DEFAULT);
  if (!Number.isInteger(jobs) || jobs < 1)
    throw new Error(`--jobs wants a whole number above 0: ${values.jobs}`);
  const releasedFile = `${rawFile}.${BASELINE}`;
  await sideBySide({ daemons: DAEMONS, slots: 2 }, async (released, present) => {
    const logs = new Map([
      [released, new RawLog(releasedFile)],
      [present, new RawLog(rawFile)],
    ]);
    for (let number = 1 - WARM_UP_JOBS; number <= jobs; number += 1)
      for (const [mesh, raw] of logs) {
        await measureOne(mesh, number, raw);
        await sleep(REST_MS);
      }
    for (const raw of logs.values()) raw.close();
  });
  const { table, result } = metricsOf(rawFile);
  const releasedP50Ms = metricsOf(releasedFile).result.p50Ms;
  const ratio = Number((result.p50Ms / releasedP50Ms).toFixed(2));
  return {
    table: `${table}\np50 in ${BASELINE}: ${releasedP50Ms} ms; ratio ${ratio}`,
    result: { ...result, releasedP50Ms, ratio },
  };
}

async function measureOne(mesh: TestMesh, number: number, raw: RawLog): Promise<void> {
  const told = join(mesh.dir, `start-${number}`);
  const commandLine = `date +%s%N >${told}`;
  const job = { name: "latency", slotsPerNode: 1, customToolkitSettings: { commandLine } };
  // The two clocks may drift apart during the whole run, but not during one job.
  const wallAheadNs = (performance.timeOrigin + performance.now()) * 1e6 - monotonicNs();
  const submitNs = monotonicNs();
  const id = await mesh.submit(job);
  const ackNs = monotonicNs();
  await mesh.succeeded(id);
  if (number < 1) return;
  raw.add("submit", { job: id }, submitNs);
  raw.add("ack", { job: id }, ackNs);
  raw.add("start", { job: id }, Math.round(Number(readFileSync(told, "utf8")) - wallAheadNs));
}

function metricsOf(rawFile: string) {
  const events = readRawLog(rawFile);
  const missing = unanswered(events, { from: "submit", to: "start", by: "job" });
  if (missing.length > 0)
    throw new Error(`jobs ${missing.join(", ")} did not start after they were submitted`);
  const acks = durationsMs(events, { from: "submit", to: "ack", by: "job" });
  const starts = durationsMs(events, { from: "submit", to: "start", by: "job" });
  const row = (title: string, cells: readonly string[]): string =>
    [title.padEnd(28), ...cells.map((cell) => cell.padStart(9))].join("");
  const metrics = (values: readonly number[]): readonly string[] =>
    PERCENTS.map((p) => percentile(values, p).toFixed(1));
  const table = [
    `${starts.length} jobs of one rank, one after the other, on ${DAEMONS} idle daemons; ms`,
    row(
      "from the call to submit",
      PERCENTS.map((p) => (p === 100 ? "max" : `p${p}`)),
    ),
    row("to its acknowledgement", metrics(acks)),
    row("to the rank's first action", metrics(starts)),
  ].join("\n");
  const rounded = (p: number): number => Math.round(percentile(starts, p) * 100) / 100;
  return { table, result: { p50Ms: rounded(50), p99Ms: rounded(99) } };
}
