import { z } from "zod";
import { anchor, code, prose } from "./markdown.ts";
import type { Repeats } from "./repeats.ts";

type Schema = z.core.JSONSchema.JSONSchema;

export interface Property {
  readonly name: string;
  readonly schema: Schema;
  readonly isRequired: boolean;
}

/** The top-level properties of a file, in alphabetical order. */
export function fileProperties(file: z.ZodType): readonly Property[] {
  return innerProperties(z.toJSONSchema(file, { io: "input" }))
    .filter(({ name }) => name !== "$schema")
    .toSorted((a, b) => (a.name < b.name ? -1 : 1));
}

export function propertySection(property: Property, repeats: Repeats): readonly string[] {
  const { name, schema } = property;
  if (schema.description === undefined)
    throw new Error(`the property ${name} needs .describe() in its schema`);
  const inner = innerProperties(schema);
  const isUntyped = inner.length > 0 && inner.every((each) => typeName(each.schema) === ANY);
  return [
    `### ${name}`,
    prose(schema.description),
    `Type: ${signature(property)}.`,
    isUntyped
      ? `It may set ${inner.map((each) => code(each.name)).join(", ")}.`
      : listLines(inner, [name], repeats).join("\n"),
  ];
}

/** Lets another page refer to these properties of the page `file`, and to those inside them. */
export function addDescribed(
  repeats: Repeats,
  title: string,
  file: string,
  properties: readonly Property[],
): void {
  repeats.add(`[${title}](${file}#properties)`, properties.map(asItem));
  for (const { name, schema } of properties)
    repeats.add(`[${code(name)} of ${title}](${file}#${anchor(name)})`, innerProperties(schema).map(asItem));
}

const ANY = "any value";

/** The list of the properties inside the one at `path`. */
function listLines(
  properties: readonly Property[],
  path: readonly [string, ...string[]],
  repeats: Repeats,
): readonly string[] {
  const { own, references } = repeats.split(
    `[${code(path.join("."))}](#${anchor(path[0])})`,
    properties.map(asItem),
  );
  return [
    ...own.flatMap(({ property }) => [
      `- ${summary(property)}`,
      ...listLines(innerProperties(property.schema), [...path, property.name], repeats).map(
        (line) => `  ${line}`,
      ),
    ]),
    ...references.map((sentence) => `- ${sentence}`),
  ];
}

function asItem(property: Property): {
  readonly property: Property;
  readonly name: string;
  readonly text: string;
} {
  const inner = innerProperties(property.schema).map((each) => asItem(each).text);
  const name = code(property.name) + (property.isRequired ? " (required)" : "");
  return { property, name, text: `${summary(property)} {${inner.join(" ")}}` };
}

function summary(property: Property): string {
  const { name, schema } = property;
  const description = schema.description === undefined ? "" : `: ${prose(schema.description)}`;
  return `${code(name)} (${signature(property)})${description}`;
}

function signature({ schema, isRequired }: Property): string {
  return typeName(schema) + (isRequired ? ", required" : "");
}

function typeName(schema: Schema): string {
  const { type, anyOf, minimum, maximum } = schema;
  if (anyOf !== undefined) return [...new Set(anyOf.map(typeName))].join(" or ");
  if (schema.enum !== undefined) return `one of ${schema.enum.map((word) => code(String(word))).join(", ")}`;
  if (type === undefined) return ANY;
  const element = elementSchema(schema);
  if (element !== undefined) {
    const name =
      element.anyOf === undefined
        ? typeName(element).replace(/^(?:string|integer|number|object|map)/, "$&s")
        : `(${typeName(element)})`;
    return `${type === "array" ? "list of" : "map to"} ${name}`;
  }
  return (
    String(type) + (minimum === undefined || maximum === undefined ? "" : ` from ${minimum} to ${maximum}`)
  );
}

/** The schema of a list's items, or of a map's values. */
function elementSchema({ items, additionalProperties }: Schema): Schema | undefined {
  const element = items ?? additionalProperties;
  return typeof element === "object" && !Array.isArray(element) ? element : undefined;
}

/** The properties of the first object in a schema, which may be inside lists, maps and unions. */
function innerProperties(schema: Schema): readonly Property[] {
  const { properties = {}, required = [], anyOf } = schema;
  if (anyOf !== undefined) return anyOf.map(innerProperties).find(({ length }) => length > 0) ?? [];
  const element = elementSchema(schema);
  if (element !== undefined) return innerProperties(element);
  return Object.entries(properties).flatMap(([name, inner]) =>
    typeof inner === "object" ? [{ name, schema: inner, isRequired: required.includes(name) }] : [],
  );
}
