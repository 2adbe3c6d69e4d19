import type { Trial } from "./simulator.ts";
import { simulatorNamed } from "./simulators.ts";

/** A worker's report about one seed. */
export interface Report {
  readonly trial: Trial;
  /** CPU time in seconds, summed over all cores. */
  readonly coreSeconds: number;
}

// Simulated replicas refuse thousands of times, so stack traces are off. To explain a failure, the seed runs again with
// them.
Error.stackTraceLimit = 0;

const simulator = await simulatorNamed(process.argv[2]);

/**
 * One seed in this many runs twice. A run that cannot be repeated shows soon, and other seeds are a better use of the
 * time.
 */
const REPEATED_EVERY = 10;

/** Tries each seed that the parent process sends, until the parent disconnects. */
process.on("message", (seed: number) => {
  const before = process.cpuUsage();
  const trying = seed % REPEATED_EVERY === 0 ? simulator.tryTwice(seed) : simulator.tryOnce(seed);
  void trying.then((trial) => {
    const { user, system } = process.cpuUsage(before);
    const report: Report = { trial, coreSeconds: (user + system) / 1e6 };
    process.send?.(report);
  });
});
