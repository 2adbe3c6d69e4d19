import { parseArgs } from "node:util";
import { mpiFaults } from "../hosts/mpi-faults.ts";
import { MPIS, MpiJobs } from "../hosts/mpi-jobs.ts";
import type { BenchArguments, BenchResult } from "./bench.ts";
import { durationsMs, monotonicNs, RawLog, readRawLog } from "./raw-log.ts";

const ROUNDS_DEFAULT = 20;

/**
 * Applies the faults of test/hosts/mpi-faults.ts to MPI jobs repeatedly, by Open MPI and MPICH in turn. It reports how
 * often the result was right, how long a job took to end after the mesh had seen that it must, and what was left
 * running on any host.
 *
 *   --rounds N     of each (20)
 *   --only WORDS   the faults whose names have these words
 */
export async function run({ rawFile, flags }: BenchArguments): Promise<BenchResult> {
  const { values } = parseArgs({
    args: [...flags],
    options: { rounds: { type: "string" }, only: { type: "string", default: "" } },
  });
  const rounds = Number(values.rounds ?? ROUNDS_DEFAULT);
  if (!Number.isInteger(rounds) || rounds < 1)
    throw new Error(`--rounds wants a whole number above 0: ${values.rounds}`);
  const faults = Object.entries(mpiFaults()).filter(([name]) => name.includes(values.only));
  const raw = new RawLog(rawFile);
  const jobs = await MpiJobs.start();
  try {
    for (let round = 0; round < rounds; round += 1) {
      console.error(`round ${round + 1} of ${rounds}`);
      for (const mpi of MPIS) {
        for (const [name, fault] of faults) {
          const [endingMs, wrong] = await fault(jobs, mpi).then(
            (ms) => [ms, ""] as const,
            (error: unknown) => [0, String(error)] as const,
          );
          const left = jobs.running().length;
          const at = monotonicNs();
          const key = { mpi, name, round: `${mpi} ${name} ${round}` };
          raw.add("kill", { ...key, wrong, left }, at - Math.round(endingMs * 1e6));
          raw.add("stop", key, at);
          jobs.hosts.heal();
          await jobs.cancelAll();
        }
      }
    }
  } finally {
    await jobs.stop();
    raw.close();
  }
  return metricsOf(rawFile);
}

function metricsOf(rawFile: string): BenchResult {
  const events = readRawLog(rawFile);
  const kinds = Map.groupBy(events, ({ mpi, name }) => `${String(mpi).padEnd(9)}${String(name).padEnd(60)}`);
  const metrics = [...kinds].map(([kind, own]) => {
    const rounds = own.filter(({ event }) => event === "kill");
    const wrong = rounds.flatMap((round) => (round["wrong"] === "" ? [] : [String(round["wrong"])]));
    const left = rounds.reduce((sum, round) => sum + Number(round["left"]), 0);
    const slowestMs = Math.max(...durationsMs(own, { from: "kill", to: "stop", by: "round" }));
    return { kind, rounds: rounds.length, wrong, left, slowestMs };
  });
  const lines = metrics.map(({ kind, rounds, wrong, left, slowestMs }) =>
    [
      `${kind}${rounds - wrong.length} of ${rounds} right, slowest end ${(slowestMs / 1_000).toFixed(1)} s, ${left} left running`,
      ...wrong,
    ].join("\n  "),
  );
  const sum = (values: readonly number[]): number => values.reduce((total, value) => total + value, 0);
  const result = {
    rounds: sum(metrics.map(({ rounds }) => rounds)),
    wrong: sum(metrics.map(({ wrong }) => wrong.length)),
    leftRunning: sum(metrics.map(({ left }) => left)),
    slowestEndS: Math.round(Math.max(...metrics.map(({ slowestMs }) => slowestMs)) / 100) / 10,
  };
  return { table: lines.join("\n"), result, failed: result.wrong > 0 || result.leftRunning > 0 };
}
