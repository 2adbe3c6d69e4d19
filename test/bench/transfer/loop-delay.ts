import { renameSync, writeFileSync } from "node:fs";
import { monitorEventLoopDelay } from "node:perf_hooks";

/* Preloaded into a daemon. On SIGUSR2 it writes the longest delay of its event loop since the last one, in ms. */
if (process.argv.includes("run")) {
  const delays = monitorEventLoopDelay({ resolution: 10 });
  const path = `${process.env["GPUMESH_TEST_DAEMON"]}/loop-delay`;
  delays.enable();
  process.on("SIGUSR2", () => {
    writeFileSync(`${path}.new`, String(delays.max / 1e6));
    renameSync(`${path}.new`, path);
    delays.reset();
  });
}
