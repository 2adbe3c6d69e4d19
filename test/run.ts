import { spawnSync } from "node:child_process";
import { cpus } from "node:os";
import { join } from "node:path";
import { repositoryRoot, whyNot } from "./machine.ts";
import { packPrograms } from "./runner/pack-programs.ts";
import { VERBOSE_VARIABLE } from "./runner/reports.ts";
import { parseRequest, UsageError } from "./runner/request.ts";
import { runRequest } from "./runner/run-request.ts";
import { runUnit } from "./runner/run-unit.ts";
import { describeSource } from "./runner/tally.ts";

const EXIT_USAGE = 2;

const stop = new AbortController();
for (const signal of ["SIGINT", "SIGTERM"] as const) process.once(signal, () => stop.abort());

// `parseRequest` lists the options, and `runRequest` the exit codes.
try {
  const request = parseRequest(process.argv.slice(2));
  if (request.isVerbose) process.env[VERBOSE_VARIABLE] = "1";
  if (request.wantsBundle) await packPrograms();
  process.exitCode = await runRequest(request, {
    whyNot,
    hasMicromamba: () => spawnSync("micromamba", ["--version"]).status === 0,
    runUnit,
    busySeconds,
    describeSource: () => describeSource(repositoryRoot),
    recordsFolder: join(repositoryRoot, "node_modules/.cache"),
    print: console.log,
    signal: stop.signal,
  });
} catch (error) {
  if (!(error instanceof UsageError)) throw error;
  console.error(error.message);
  process.exitCode = EXIT_USAGE;
}

function busySeconds(): number {
  return cpus().reduce((sum, { times: { user, nice, sys } }) => sum + user + nice + sys, 0) / 1_000;
}
