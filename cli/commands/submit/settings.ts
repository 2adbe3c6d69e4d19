import { withLongNames } from "../../../jobfile/canonical.ts";
import type { ShortName } from "../../../model/job/long-names.ts";
import type { Entries } from "../../../jobfile/merge-patch.ts";
import { overlay } from "../../../jobfile/overlay.ts";
import { parseSetting, SettingError } from "../../../jobfile/settings.ts";
import { CliError, EXIT } from "../../exit-code.ts";

/** `sweep create` knows a stored sweep again by the text of its file, so these keep the long names that such files have. */
const SENT_LONG: readonly ShortName[] = [
  "env",
  "workdir",
  "retries",
  "slots",
  "memory",
  "nodelist",
  "excludeNodes",
];

/** `overlay` for a job that goes to the leader. Read the result through `canonical`. Throws a usage error. */
export function changeJob(job: Entries, ...patches: readonly Entries[]): Entries {
  const added = SENT_LONG.filter((name) => !(name in job));
  return asUsage(() => withLongNames(overlay(job, ...patches), added));
}

/** `changeJob` with the properties of `--set`. */
export function withSettings<Job extends object>(
  job: Job,
  { set = [] }: { readonly set?: readonly string[] },
): Job {
  return set.length === 0 ? job : (changeJob(job as Entries, ...asUsage(() => set.map(parseSetting))) as Job);
}

function asUsage<Result>(change: () => Result): Result {
  try {
    return change();
  } catch (error) {
    throw error instanceof SettingError ? new CliError(error.message, EXIT.usage) : error;
  }
}
