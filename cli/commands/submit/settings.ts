import { patched } from "../../../scheduler/jobfile/merge-patch.ts";
import { CliError, EXIT } from "../../exit-code.ts";

/** The job with the properties of `--set`. A value is JSON if it can be, else text; null removes the property. */
export function withSettings<Job extends object>(
  job: Job,
  { set = [] }: { readonly set?: readonly string[] },
): Job {
  return set.reduce((changed, pair) => {
    const [, path, text = ""] = /^(\w+(?:\.[\w-]+)*)=(.*)$/s.exec(pair) ?? [];
    if (path === undefined)
      throw new CliError(
        `--set ${JSON.stringify(pair)}: give PROPERTY=VALUE, such as outputs.keep=2`,
        EXIT.usage,
      );
    return patched(
      changed,
      path.split(".").reduceRight((inner, key) => ({ [key]: inner }), parseValue(text)),
    ) as Job;
  }, job);
}

function parseValue(text: string): unknown {
  try {
    return JSON.parse(text);
  } catch {
    return text;
  }
}

/** The place of a fault whose property came from `--set`; undefined for any other. */
export function placeInSettings(
  path: string,
  { set = [] }: { readonly set?: readonly string[] },
): string | undefined {
  const [property] = path.split(/[.[]/);
  return set.some((pair) => pair.split(/[.=]/)[0] === property) ? `--set ${path}` : undefined;
}
