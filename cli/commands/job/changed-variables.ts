import type { Cli } from "../../cli.ts";
import type { RerunOptions } from "../../client/client.ts";
import { variablesOfOptions, withCallerValues } from "../submit/common-options.ts";

/** The variables of `--env` for a job that exists. A value that `--env NAME` takes from the shell is hidden. */
export function readChangedVariables(
  cli: Cli,
  words: readonly string[] = [],
): NonNullable<RerunOptions["env"]> {
  return variablesOfOptions(withCallerValues(cli, { env: words })).map((one) => ({
    ...one,
    ...(words.includes(one.name) && { hidden: true }),
  }));
}
