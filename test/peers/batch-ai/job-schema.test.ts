// Needs: shared data
import { describe, expect, it } from "vitest";
import { z } from "zod";
import { batchAiJobFile } from "../../../jobfile/schema/job-file-schema.ts";
import { parseJobDocument } from "../../../jobfile/parse-job-file.ts";
import { propertyOf, readSchema, resolve, type JsonSchema } from "./published-schema.ts";

/** Compares our job schema with Batch AI's API definition (2018-05-01) and its published job schema. */

const peers: readonly (readonly [string, JsonSchema])[] = [
  ["swagger", readSchema("swagger/BatchAI.json")],
  ["job.json", readSchema("json-schemas/job.json")],
];
const ours = propertyOf(z.toJSONSchema(batchAiJobFile, { io: "input" }) as JsonSchema, "properties");

/** Properties that only Batch AI requires. Its own recipes leave them to the command line. */
const requiredThereOnly = new Set([
  "cluster",
  "mountVolumes.azureFileShares[].accountName",
  "mountVolumes.azureFileShares[].credentials",
  "mountVolumes.azureBlobFileSystems[].accountName",
  "mountVolumes.azureBlobFileSystems[].credentials",
]);
/** Properties that only we require, because the job would have nothing to run without them. */
const requiredHereOnly = new Set(["customToolkitSettings.commandLine"]);

/** Properties of the versions 2018-03-01 and 2017-09-01-preview that we accept too. */
const older = {
  experimentName: "string",
  priority: "integer",
  "outputDirectories[].createNew": "boolean",
  "outputDirectories[].type": "string",
};

/** gpumesh's own, which `gpumesh job submit` can add to a file for Batch AI. */
const own = {
  workspace: "string",
  after: "array",
  "after[]": "string",
  "containerSettings.entrypoint": "boolean",
  "containerSettings.pull": "string",
};

describe.each(peers)("our job schema and Batch AI's %s", (_, peer) => {
  const definitions = peer.definitions ?? {};
  const theirs = definitions["JobBaseProperties"] ?? {};

  it("have the same properties with the same types at every depth", () => {
    expect(outline(ours, {})).toEqual({ ...outline(theirs, definitions), ...older, ...own });
    expect(Object.keys(outline(theirs, definitions)).length).toBeGreaterThan(100);
  });

  it("require the same properties", () => {
    const there = requiredPaths(theirs, definitions).filter((path) => !requiredThereOnly.has(path));
    const here = requiredPaths(ours, {}).filter((path) => !requiredHereOnly.has(path));
    expect(here).toEqual(there);
    expect(requiredPaths(theirs, definitions)).toEqual(expect.arrayContaining([...requiredThereOnly]));
  });

  it("have the same enumerated values", () => {
    expect(enums(theirs, definitions)).toEqual({ schedulingPriority: ["high", "low", "normal"] });
    expect(enums(ours, {})).toEqual({
      ...enums(theirs, definitions),
      "containerSettings.pull": ["always", "missing"],
    });
  });
});

it("the values that the API's descriptions name are accepted in upper and lower case", () => {
  for (const word of ["TCP", "Gloo", "MPI", "gloo", "mpi"]) {
    expect(kindOf({ pyTorchSettings: { pythonScriptFilePath: "a", communicationBackend: word } })).toBe(
      "job",
    );
  }
  expect(kindOf({ cntkSettings: { languageType: "BrainScript", configFilePath: "a" } })).toBe("job");
  expect(kindOf({ cntkSettings: { languageType: "python", pythonScriptFilePath: "a" } })).toBe("job");
});

describe("we refuse what Batch AI's schema refuses", () => {
  const [, [, schema]] = peers as readonly [unknown, readonly [string, JsonSchema]];
  const definitions = schema.definitions ?? {};
  it.each([
    ["nodeCount", { nodeCount: "two" }],
    ["schedulingPriority", { schedulingPriority: "urgent" }],
    ["cluster", { cluster: {} }],
    ["stdOutErrPathPrefix", { stdOutErrPathPrefix: 7 }],
    ["inputDirectories", { inputDirectories: [{ id: "A" }] }],
    ["outputDirectories", { outputDirectories: [{ pathPrefix: "/a" }] }],
    ["environmentVariables", { environmentVariables: [{ name: "A" }] }],
    ["containerSettings", { containerSettings: {} }],
    ["containerSettings", { containerSettings: { imageSourceRegistry: { serverUrl: "x" } } }],
    ["horovodSettings", { horovodSettings: { processCount: 2 } }],
    ["customMpiSettings", { customMpiSettings: { commandLine: "a", processCount: true } }],
  ])("%s: %j", (name, change) => {
    const there = propertyOf(definitions["JobBaseProperties"] ?? {}, name);
    const value = (change as Readonly<Record<string, unknown>>)[name];
    expect(violates(value, there, definitions)).toBe(true);
    expect(
      kindOf({ ...(name.endsWith("Settings") && name !== "containerSettings" ? {} : toolkit), ...change }),
    ).toBe("faults");
  });

  it("but we accept a document that it accepts", () => {
    const whole = { nodeCount: 1, stdOutErrPathPrefix: "/logs", cluster: { id: "a" }, ...toolkit };
    expect(violates(whole, definitions["JobBaseProperties"] ?? {}, definitions)).toBe(false);
    expect(kindOf({})).toBe("faults");
    expect(kindOf(toolkit)).toBe("job");
  });
});

const toolkit = { customMpiSettings: { commandLine: "a.out" } };

function kindOf(change: Readonly<Record<string, unknown>>): string {
  const properties = { nodeCount: 1, stdOutErrPathPrefix: "/logs", ...change };
  return parseJobDocument({ properties }).kind;
}

type Visit = (path: string, schema: JsonSchema) => void;

function walk(
  start: JsonSchema,
  definitions: Readonly<Record<string, JsonSchema>>,
  visit: Visit,
  path = "",
): void {
  const schema = resolve(start, definitions);
  visit(path, schema);
  if (schema.items !== undefined) walk(schema.items, definitions, visit, `${path}[]`);
  for (const [name, property] of Object.entries(schema.properties ?? {})) {
    walk(property, definitions, visit, path === "" ? name : `${path}.${name}`);
  }
}

function outline(
  schema: JsonSchema,
  definitions: Readonly<Record<string, JsonSchema>>,
): Record<string, string> {
  const found: Record<string, string> = {};
  walk(schema, definitions, (path, { type, properties }) => {
    found[path] = type ?? (properties === undefined ? "any" : "object");
  });
  return found;
}

function requiredPaths(
  schema: JsonSchema,
  definitions: Readonly<Record<string, JsonSchema>>,
): readonly string[] {
  const found: string[] = [];
  walk(schema, definitions, (path, { required }) => {
    for (const name of required ?? []) found.push(path === "" ? name : `${path}.${name}`);
  });
  return found.toSorted();
}

function enums(
  schema: JsonSchema,
  definitions: Readonly<Record<string, JsonSchema>>,
): Readonly<Record<string, readonly string[]>> {
  const found: Record<string, readonly string[]> = {};
  walk(schema, definitions, (path, { enum: words }) => {
    if (words !== undefined) found[path] = words.toSorted();
  });
  return found;
}

/**
 * Checks the part of JSON Schema that Batch AI's job schema uses: types, enums, required names, nested objects and
 * lists.
 */
function violates(
  value: unknown,
  start: JsonSchema,
  definitions: Readonly<Record<string, JsonSchema>>,
): boolean {
  const schema = resolve(start, definitions);
  const type = Array.isArray(value) ? "array" : Number.isInteger(value) ? "integer" : typeof value;
  const wanted = schema.type ?? (schema.properties === undefined ? type : "object");
  if (type !== wanted) return true;
  if (schema.enum !== undefined && !schema.enum.includes(String(value))) return true;
  if (Array.isArray(value)) return value.some((item) => violates(item, schema.items ?? {}, definitions));
  if (typeof value !== "object" || value === null) return false;
  const names = Object.keys(value);
  return (
    (schema.required ?? []).some((name) => !names.includes(name)) ||
    Object.entries(value).some(([name, inner]) => {
      const property = schema.properties?.[name];
      return property !== undefined && violates(inner, property, definitions);
    })
  );
}
