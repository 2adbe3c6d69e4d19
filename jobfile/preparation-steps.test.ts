import { spawnSync } from "node:child_process";
import { expect, it } from "vitest";
import { launchPart } from "../launch/launch.ts";
import { launchInput } from "../launch/testing/launch-scenario.ts";
import { parseJobDocument } from "./parse-job-file.ts";
import { resolve } from "./resolve.ts";

/** The exit code of the job's preparation. */
function prepare(commandLine: string, properties: object = {}): number | null {
  const parsed = parseJobDocument({ command: "train", jobPreparation: { commandLine }, ...properties });
  if (parsed.kind === "faults") throw new Error(JSON.stringify(parsed.faults));
  const spec = resolve(parsed.job);
  const launch = launchPart(launchInput({ toolkit: spec.toolkit, spec }));
  if (launch.kind === "refused") throw new Error(launch.reason);
  const [program = "", ...args] = launch.preparation?.argv ?? [];
  return spawnSync(program, args).status;
}

it.each(["sh -c 'exit 42'\necho on", "sh -c 'exit 42' | cat"])(
  "a preparation ends at its first failed step, unless the job has failFast: false: %j",
  (commandLine) => {
    expect(prepare(commandLine)).toBe(42);
    expect(prepare(commandLine, { failFast: false })).toBe(0);
  },
);
