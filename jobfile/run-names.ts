import { isObject, patched, type Entries } from "./merge-patch.ts";

/** Options of `gpumesh run` that a job file takes as other names for these properties. */
export const RUN_NAMES = {
  env: "environmentVariables",
  workdir: "workingDirectory",
  retries: "maxRetries",
  slots: "slotsPerNode",
  memory: "resources.memory",
  nodelist: "nodeNames.only",
  excludeNodes: "nodeNames.except",
} as const;

export type RunName = keyof typeof RUN_NAMES;

export function findLongPath(name: string): readonly string[] | undefined {
  return Object.hasOwn(RUN_NAMES, name) ? RUN_NAMES[name as RunName].split(".") : undefined;
}

/** The value as the longer property takes it. Only `env` has a form of its own: a list of `NAME=VALUE`. */
export function toLongValue(name: string, value: unknown): unknown {
  if (name !== "env" || !Array.isArray(value)) return value;
  return value.map((item: unknown) => {
    const [, variable, text] = (typeof item === "string" && /^([^=]+)=(.*)$/s.exec(item)) || [];
    return variable === undefined ? item : { name: variable, value: text };
  });
}

/**
 * An unchecked job file with the longer properties in place of those names, for code that changes the file. A name that is given
 * in both ways stays, so that the parser refuses it.
 */
export function withLongNames<Job extends object>(job: Job): Job {
  return Object.entries(job).reduce((file, [name, value]: [string, unknown]) => {
    const path = findLongPath(name);
    if (path === undefined || value === undefined || value === null) return file;
    const { [name]: _, ...others } = file as Entries;
    return (withProperty(others, path, toLongValue(name, value)) ?? file) as Job;
  }, job);
}

/** Null if the job has that property already. */
export function withProperty(job: Entries, path: readonly string[], value: unknown): Entries | null {
  const written = path.reduce<unknown>((outer, key) => (isObject(outer) ? outer[key] : outer), job);
  if (written !== undefined) return null;
  const [key = "", ...inner] = path;
  const patch = inner.reduceRight((nested, name) => ({ [name]: nested }), value);
  return { ...job, [key]: inner.length === 0 ? value : patched(job[key], patch) };
}

/** `PROPERTY=VALUE` of `--set`, with the longer property in place of such a name. */
export function toLongSetting(pair: string): string {
  return pair.replace(/^\w+(?=[.=])/, (name) => findLongPath(name)?.join(".") ?? name);
}
