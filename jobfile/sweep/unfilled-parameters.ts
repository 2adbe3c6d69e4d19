import type { Fault } from "../../model/fault.ts";
import { isObject } from "../merge-patch.ts";
import { readDocument } from "../text/read-document.ts";
import { BRACES, nameInFile } from "./parameter-names.ts";

const VARIABLE = /\$\{?(PARAM_\w+)/g;

/**
 * Finds `{lr}` and `$PARAM_lr`, which look like a parameter but get no value. Only for new sweeps: stored ones keep their
 * meaning. If the job sets `PARAM_LR` in its `env`, the braces are its program's own, and get only a warning.
 *
 * @param names those of a trial's parameters
 */
export function checkUnfilledParameters(
  file: string,
  names: readonly string[],
): { readonly faults: readonly Fault[]; readonly warning: string | undefined } {
  const read = readDocument(file, "kept");
  const job = read.kind !== "faults" && isObject(read.value) ? read.value["job"] : {};
  const whole = JSON.stringify(job);
  const byVariable = new Map(names.map((name) => [`PARAM_${name.toUpperCase()}`, name]));
  const inEnv = new Set(whole.match(/(?<=(?<!\\)")PARAM_\w+(?=")/g));
  const ownVariables = inEnv.union(new Set(whole.match(/PARAM_\w+(?==)/g)));
  const faults = new Map<string, Fault>();
  let warning: string | undefined;
  for (const [path, text] of listTexts(job, "job")) {
    for (const [typed, inside = ""] of text.matchAll(BRACES)) {
      const variable = `PARAM_${nameInFile(inside)}`;
      const name = byVariable.get(variable);
      if (name === undefined) continue;
      const value = `parameters['${name}']`;
      if (inEnv.has(variable))
        warning ??= `${typed} in ${path} stays as it is; for the trial's value, write ${value}`;
      else
        faults.set(typed, {
          path,
          found: `${typed}, which would be the same text in all trials`,
          allowed: `${value} for the trial's value. To keep the braces, add to the job: env: { ${variable}: "${value}" }`,
        });
    }
    for (const [, typed = ""] of text.matchAll(VARIABLE))
      if (!byVariable.has(typed) && byVariable.has(typed.toUpperCase()) && !ownVariables.has(typed))
        faults.set(typed, {
          path,
          found: `$${typed}, which would be empty`,
          allowed: `$${typed.toUpperCase()}`,
        });
  }
  return { faults: [...faults.values()], warning };
}

function* listTexts(value: unknown, path: string): Generator<readonly [path: string, text: string]> {
  if (typeof value === "string") yield [path, value];
  else if (Array.isArray(value))
    for (const [nth, item] of value.entries()) yield* listTexts(item, `${path}[${nth}]`);
  else if (isObject(value))
    for (const [key, item] of Object.entries(value))
      if (!key.startsWith("x-")) yield* listTexts(item, `${path}.${key}`);
}
