import { toLongSetting, withLongNames } from "../../../jobfile/run-names.ts";
import { mergeSettings, nameProperty, SettingError } from "../../../jobfile/settings.ts";
import { CliError, EXIT } from "../../exit-code.ts";

/** The job with the properties of `--set` merged into it. Throws a usage error. */
export function withSettings<Job extends object>(
  job: Job,
  { set = [] }: { readonly set?: readonly string[] },
): Job {
  try {
    return set.length === 0 ? job : mergeSettings(withLongNames(job), set.map(toLongSetting));
  } catch (error) {
    throw error instanceof SettingError ? new CliError(error.message, EXIT.usage) : error;
  }
}

/** The place of a fault whose property came from `--set`; undefined for any other. */
export function placeInSettings(
  path: string,
  { set = [] }: { readonly set?: readonly string[] },
): string | undefined {
  const [property] = path.split(/[.[]/);
  return set.some((pair) => nameProperty(toLongSetting(pair)) === property) ? `--set ${path}` : undefined;
}
