/* The variables and secrets of an unchecked job, which may have each as a list or as a map. */
import { canonical } from "../../../jobfile/canonical.ts";
import type { Entries } from "../../../jobfile/merge-patch.ts";
import { listVariables } from "../../../jobfile/variable-list.ts";
import type { NamedValue } from "../../../model/job/job.ts";

/** The patch that gives the job these variables and secrets. Each replaces the job's variable or secret of its name. */
export function changeVariables(
  job: Entries,
  variables: readonly NamedValue[],
  secrets: readonly { readonly name: string; readonly value?: string }[] = [],
): Entries {
  const own = canonical(job).job;
  const named: ReadonlySet<unknown> = new Set([...variables, ...secrets].map(({ name }) => name));
  const change = (property: string, added: readonly object[]): Entries => {
    const old = listVariables(own[property]);
    const kept = old.filter(({ name }) => !named.has(name));
    return kept.length === old.length && added.length === 0 ? {} : { [property]: [...kept, ...added] };
  };
  return { ...change("env", variables), ...change("secrets", secrets) };
}

/** The names in a job's `env` or `secrets`. */
export function listVariableNames(given: unknown): readonly string[] {
  return listVariables(given).map(({ name }) => String(name));
}
