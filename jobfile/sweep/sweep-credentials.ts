import { componentPath } from "../../model/job/component-path.ts";
import type { NamedValue } from "../../model/job/job.ts";
import { asSecret, isCredential } from "../../model/secrets/hidden-variables.ts";
import { canonical } from "../canonical.ts";
import { mapDocuments } from "../components/component-documents.ts";
import { isObject, type Entries } from "../merge-patch.ts";
import { readDocument } from "../text/read-document.ts";
import { PLACEHOLDER } from "./literal-values.ts";

export interface SplitSweepFile {
  readonly file: string;
  /** By the names of their variables, or by `componentPath`. */
  readonly credentials: ReadonlyMap<string, string>;
}

/**
 * Takes the values of credentials out of a sweep file, which then names them as secrets. A file without any stays as it is.
 *
 * @param file as the mesh keeps it, see `fileToKeep`
 */
export function splitOffCredentials(file: string): SplitSweepFile {
  const read = readDocument(file, "kept");
  const found: NamedValue[] = [];
  const sweep = read.kind !== "faults" && isObject(read.value) ? read.value : {};
  const { job: written } = sweep;
  const job = isObject(written)
    ? mapDocuments(written, (one, name) => withoutCredentials(one, found, name))
    : written;
  return {
    file: found.length === 0 ? file : JSON.stringify({ ...sweep, job }, null, 2),
    credentials: new Map(found.map(({ name, value }) => [name, value])),
  };
}

/** Adds the credentials to `found`. Faulty parts stay for the parser to report. */
function withoutCredentials(job: Entries, found: NamedValue[], component?: string): Entries {
  // Batch AI's form.
  if (isObject(job["properties"]))
    return { ...job, properties: withoutCredentials(job["properties"], found) };
  const property = "env" in job ? "env" : "environmentVariables";
  const written = canonical(job).job["env"];
  const variables = isObject(written)
    ? Object.entries(written).map(([name, value]) => ({ name, value }))
    : written;
  if (!Array.isArray(variables)) return job;
  const credentials = variables.filter(isFixedCredential);
  if (credentials.length === 0) return job;
  found.push(...credentials.map((one) => ({ ...one, name: componentPath(component, one.name) })));
  const { secrets = [] } = job;
  const added = credentials.map(asSecret);
  return {
    ...job,
    [property]: variables.filter((one) => !isFixedCredential(one)),
    secrets: isObject(secrets)
      ? { ...secrets, ...Object.fromEntries(added.map(({ name, ...rest }) => [name, rest])) }
      : [secrets, added].flat(),
  };
}

/** A value with a parameter differs between trials, and so cannot be one secret. */
function isFixedCredential(variable: unknown): variable is NamedValue {
  const { name, value } = isObject(variable) ? variable : ({} as Entries);
  if (typeof name !== "string" || typeof value !== "string") return false;
  return isCredential({ name, value }) && value.search(PLACEHOLDER) < 0;
}
