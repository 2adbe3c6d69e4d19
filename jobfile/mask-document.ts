import { maskAssignments, maskValue, STARS } from "../model/command-line/assignments.ts";
import { maskArguments } from "../model/secrets/values-of-others.ts";
import { isObject } from "./merge-patch.ts";
import { PLACEHOLDER } from "./sweep/literal-values.ts";

const LINE = /^(?:command|commandLine|setup|onPreempt|jobPreparation)$/;
const ARGUMENTS = /(?:^arguments|[cC]ommandLineArgs)$/;

/** A job as it was written, as other users may see it: see `asSeenBy`. It lacks `x-` properties, which may hold anything. */
export function maskDocument(value: unknown, key = ""): unknown {
  if (key === "env" || key === "environmentVariables") return maskVariables(value);
  if (typeof value === "string")
    return LINE.test(key) ? maskAssignments(value) : ARGUMENTS.test(key) ? maskArguments(value) : value;
  if (Array.isArray(value)) return value.map((item) => maskDocument(item, key));
  if (!isObject(value)) return value;
  const entries = Object.entries(value).filter(([name]) => !name.startsWith("x-"));
  // A component may have any name.
  return Object.fromEntries(
    entries.map(([name, inner]) => [name, maskDocument(inner, key === "components" ? "" : name)]),
  );
}

/** Takes a map, or a list of entries with `name` and `value`. */
function maskVariables(written: unknown): unknown {
  if (Array.isArray(written)) return written.map(maskEntry);
  if (!isObject(written)) return maskEntry(written);
  return Object.fromEntries(Object.entries(written).map(([name, entry]) => [name, maskEntry(entry)]));
}

function maskEntry(entry: unknown): unknown {
  if (isObject(entry) && "value" in entry) return { ...entry, value: maskEntry(entry["value"]) };
  if (typeof entry !== "string") return entry;
  return maskValue(entry.replace(PLACEHOLDER, "")) === STARS ? STARS : entry;
}
