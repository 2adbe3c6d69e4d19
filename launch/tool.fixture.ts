import { spawnSync } from "node:child_process";
import { join } from "node:path";
import { launchInput, type Scenario } from "./testing/launch-scenario.ts";
import { launchPart } from "./launch.ts";

const standIns = join(import.meta.dirname, "../test/harness/stand-ins");

/**
 * The output of a tool's stand-in when the job's first command on a node calls it. The stand-in decides as the tool's
 * source does.
 *
 * @param part the node, from 0
 */
export function saidByTool(
  scenario: Scenario,
  part: number,
  environment: Readonly<Record<string, string>> = {},
): string {
  const launch = launchPart(launchInput(scenario, part));
  if (launch.kind === "refused") throw new Error(launch.reason);
  const [task] = launch.tasks;
  if (task === undefined) throw new Error("nothing starts there");
  return saidByLine(task.argv.at(-1) ?? "", { ...task.environment, ...environment });
}

/** The same for a shell line. */
export function saidByLine(line: string, environment: Readonly<Record<string, string>>): string {
  const { stdout, stderr } = spawnSync("/bin/sh", ["-c", line], {
    encoding: "utf8",
    env: {
      PYTHONPATH: `${standIns}/modules`,
      PYTHONDONTWRITEBYTECODE: "1",
      ...environment,
      PATH: `${standIns}/bin:/usr/bin:/bin`,
    },
  });
  return stdout === "" ? (stderr.trimEnd().split("\n").at(-1) ?? "") : stdout.trimEnd();
}
