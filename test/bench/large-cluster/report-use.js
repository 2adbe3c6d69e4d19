// Loaded with --import. At its exit, the process writes its CPU time and peak memory to file descriptor 3.
import { writeSync } from "node:fs";

process.on("exit", () => {
  const { userCPUTime, systemCPUTime, maxRSS } = process.resourceUsage();
  const cpuS = (userCPUTime + systemCPUTime) / 1e6;
  const peakMb = (maxRSS * 1_024) / 1e6;
  writeSync(3, JSON.stringify({ cpuS, peakMb }));
});
