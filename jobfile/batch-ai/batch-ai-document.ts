import { isObject, type Entries } from "../merge-patch.ts";

/**
 * A Batch AI job in the form of a request of the last API version; null if the document is no such job. The document
 * may have any API version. It may also be the service's answer, with the job's state, or the output of Batch AI's
 * command line, with null for absent values and without `properties`.
 */
export function batchAiDocument(given: unknown): Entries | null {
  if (!isObject(given)) return null;
  if (Object.hasOwn(given, "properties")) return asRequest(given);
  const isPrinted = Object.hasOwn(given, "provisioningState") && Object.hasOwn(given, "toolType");
  if (!isPrinted) return null;
  const entries = Object.entries(given);
  const outer = entries.filter(([name]) => OF_RESOURCE.has(name));
  const properties = Object.fromEntries(entries.filter(([name]) => !OF_RESOURCE.has(name)));
  return asRequest({ ...Object.fromEntries(outer), properties });
}

const OF_RESOURCE: ReadonlySet<string> = new Set([
  "id",
  "name",
  "type",
  "location",
  "tags",
  "resourceGroup",
  "additionalProperties",
]);

/** Properties that occur only in answers. */
const OF_ANSWER: ReadonlySet<string> = new Set([
  "toolType",
  "jobOutputDirectoryPathSegment",
  "creationTime",
  "provisioningState",
  "provisioningStateTransitionTime",
  "executionState",
  "executionStateTransitionTime",
  "executionInfo",
]);

function asRequest(given: Entries): Entries {
  const { id: _, ...document } = withoutNulls(given) as Entries;
  if (!isObject(document["properties"])) return document;
  const properties = Object.fromEntries(
    Object.entries(document["properties"])
      .filter(([name]) => !OF_ANSWER.has(name))
      .map(([name, value]) => [name, name === "schedulingPriority" ? lowerCase(value) : value]),
  );
  return { ...document, properties: isOfPreview(document) ? withEmptyVariables(properties) : properties };
}

/** The value without nulls, and without what Batch AI's command line added to each object that it printed. */
function withoutNulls(value: unknown): unknown {
  if (Array.isArray(value)) return value.map(withoutNulls);
  if (!isObject(value)) return value;
  const isResource = Object.hasOwn(value, "id");
  const kept = Object.entries(value).filter(
    ([name, inner]) =>
      inner !== null && name !== "additionalProperties" && !(isResource && name === "resourceGroup"),
  );
  return Object.fromEntries(kept.map(([name, inner]) => [name, withoutNulls(inner)]));
}

/** Batch AI accepted its words in upper and lower case. */
function lowerCase(value: unknown): unknown {
  return typeof value === "string" ? value.toLowerCase() : value;
}

/** Version 2017-09-01-preview, the only one in which a variable needs no value. */
function isOfPreview({ $schema, location }: Entries): boolean {
  return typeof $schema === "string" ? $schema.includes("/2017-09-01-preview/") : location !== undefined;
}

function withEmptyVariables(properties: Entries): Entries {
  const { environmentVariables: variables } = properties;
  if (!Array.isArray(variables)) return properties;
  const environmentVariables = variables.map((variable: unknown) =>
    isObject(variable) ? { value: "", ...variable } : variable,
  );
  return { ...properties, environmentVariables };
}
