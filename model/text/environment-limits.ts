import { expander, toDefinition } from "./expand.ts";
import type { Fault } from "../fault.ts";
import type { NamedValue } from "../job/job.ts";

/** How many variables one job's document may have, see `jobSpec` in `job-spec.ts`. */
export const VARIABLES_MAX = 10_000;
/**
 * In UTF-16 units, of at most three bytes each. Folders have two variables each; all together stay below Linux's
 * usual limit of 2 MiB for arguments and environment.
 */
export const VARIABLES_LENGTH_MAX = 300_000;

/**
 * The fault of an environment with which no node could start a command. Each node checks again with the values that
 * only it knows.
 */
export function faultOfEnvironment(environment: readonly NamedValue[]): Fault | null {
  const fault = (found: string, allowed: string): Fault => ({ path: "environmentVariables", found, allowed });
  if (environment.length > VARIABLES_MAX)
    return fault(`${environment.length} variables`, `at most ${VARIABLES_MAX}`);
  const definitions = environment.map(toDefinition);
  const expand = expander({}, new Map(definitions));
  let length = 0;
  for (const { name } of environment) {
    const value = expand.value(name);
    if (value?.kind === "refused") return fault(value.reason, "variables that can be expanded");
    length += value?.text.length ?? 0;
  }
  if (length <= VARIABLES_LENGTH_MAX) return null;
  return fault(
    `${length} characters`,
    `at most ${VARIABLES_LENGTH_MAX} in total; put large values in a file that the job reads`,
  );
}
