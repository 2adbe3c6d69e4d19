import type { z } from "zod";
import { UNKNOWN_PROPERTY, type Fault } from "../../model/fault.ts";
import { pathText } from "../text/document-path.ts";
import type { Path } from "../text/document-path.ts";
import { adviseOnField, type FileForm } from "../advice/unknown-field.ts";
import { faultOfWholeProperty } from "../components/component-rules.ts";
import { NATIVE_ONLY_NAMES, nativeJobFile } from "./job-file-schema.ts";
import { FAULTS_MAX } from "../limits.ts";
import { oddIn, shownText } from "../text/odd-character.ts";
import { listedNames } from "./schema-parts.ts";

/** The result for a file with faults. It reports the first ones and counts the others. */
export function refused(faults: readonly Fault[]): {
  readonly kind: "faults";
  readonly faults: readonly Fault[];
} {
  if (faults.length <= FAULTS_MAX) return { kind: "faults", faults };
  const rest = { path: "", found: `${faults.length - FAULTS_MAX} more faults`, allowed: "none" };
  return { kind: "faults", faults: [...faults.slice(0, FAULTS_MAX), rest] };
}

/**
 * The schema's issues as faults, each with the value that stands in the document at that place. Each place has one
 * fault.
 */
export function faultsOfIssues(
  issues: readonly z.core.$ZodIssue[],
  document: unknown,
  form: FileForm,
): readonly Fault[] {
  const faults = new Map<string, Fault>();
  for (const fault of issues.flatMap((issue) => faultsOf(issue, [], document, form))) {
    if (!faults.has(fault.path)) faults.set(fault.path, fault);
  }
  return [...faults.values()];
}

/** A value for an error message, cut to one line. It shows nothing of a value that may be a secret. */
function describeFound(value: unknown, path: Path): string {
  if (value === undefined || value === null) return "nothing";
  if (path.some(isSecret) && typeof value !== "object") return "a value (not shown)";
  if (typeof value === "string") return shownText(value);
  if (Array.isArray(value)) return `a list of ${value.length}`;
  if (typeof value === "object") return "an object";
  return typeof value === "number" || typeof value === "boolean" ? String(value) : `a ${typeof value}`;
}

function faultsOf(issue: z.core.$ZodIssue, base: Path, document: unknown, form: FileForm): readonly Fault[] {
  const path = [...base, ...issue.path];
  const place = pathText(path);
  switch (issue.code) {
    case "unrecognized_keys":
      // The search for advice is costly, and later faults are only counted.
      return issue.keys.map((name, nth) =>
        unknownProperty(name, path, issue.message, nth < FAULTS_MAX ? form : undefined),
      );
    case "invalid_union":
      return faultsOfUnion(issue, path, document, form);
    case "invalid_key":
      return [{ path: place, found: "this name", allowed: issue.issues[0]?.message ?? issue.message }];
    default: {
      const value = valueAt(document, path);
      const isRequired = value === undefined && path[0] === "properties";
      const allowed = isRequired ? `${issue.message} (Batch AI requires it)` : issue.message;
      return [{ path: place, found: describeFound(value, path), allowed }];
    }
  }
}

/** The faults of the choice whose outer type fits. If none fits, the fault says so. */
function faultsOfUnion(
  issue: z.core.$ZodIssueInvalidUnion,
  path: Path,
  document: unknown,
  form: FileForm,
): readonly Fault[] {
  const meant = issue.errors.find((issues) =>
    issues.every((inner) => inner.path.length > 0 || inner.code === "unrecognized_keys" || isTooLong(inner)),
  );
  if (meant !== undefined) return meant.flatMap((inner) => faultsOf(inner, path, document, form));
  const found = describeFound(valueAt(document, path), path);
  return [{ path: pathText(path), found, allowed: issue.message }];
}

function isTooLong(issue: z.core.$ZodIssue): boolean {
  return issue.code === "too_big" && issue.origin === "array";
}

/** @param known the property names of that place, separated by commas: the message of `record` */
function unknownProperty(name: string, path: Path, known: string, form?: FileForm): Fault {
  const names = known.split(", ");
  const found = UNKNOWN_PROPERTY + oddIn(name);
  const place = pathText([...path, name]);
  if (/^\/[/*]/.test(name))
    return { path: place, found: "a comment of JSON in YAML", allowed: "# before a comment" };
  if (NATIVE_ONLY_NAMES.includes(name) && path[0] === "properties") {
    return { path: place, found, allowed: `${name} only in a job file without the "properties" wrapper` };
  }
  if (path.at(-2) === "components" && Object.hasOwn(nativeJobFile.shape, name))
    return faultOfWholeProperty(place, name);
  const advice = form && adviseOnField(name, path, names, form);
  return { path: place, found, allowed: advice ?? `one of ${listedNames(names)}` };
}

function valueAt(document: unknown, path: Path): unknown {
  let value = document;
  for (const key of path) {
    if (typeof value !== "object" || value === null || !Object.hasOwn(value, key)) return undefined;
    value = (value as Readonly<Record<PropertyKey, unknown>>)[key];
  }
  return value;
}

const SECRET_PROPERTIES: ReadonlySet<PropertyKey> = new Set(["secrets", "accountKey", "password"]);
const isSecret = (key: PropertyKey): boolean => SECRET_PROPERTIES.has(key);
