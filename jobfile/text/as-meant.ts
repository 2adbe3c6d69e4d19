import type { z } from "zod";

/**
 * The document with each scalar as its schema means it. A scalar becomes text if the schema wants text (`N: 1`), and
 * quoted text becomes a number or boolean if the schema wants one (`nodeCount: "2"`). Properties that hold anchors,
 * `x-...`, are left out. A value that fits no schema stays as it is.
 */
export function asMeant(value: unknown, schema: z.core.$ZodType): unknown {
  return convert(value, formsOf(schema));
}

type Form = z.core.$ZodTypes["_zod"]["def"];

/** The forms that may stand at a place, one for each choice. */
export function formsOf(schema: z.core.$ZodType): readonly Form[] {
  const def = (schema as z.ZodType).def as Form;
  if (def.type === "optional") return formsOf(def.innerType);
  return def.type === "union" ? def.options.flatMap(formsOf) : [def];
}

function convert(value: unknown, forms: readonly Form[]): unknown {
  if (Array.isArray(value)) {
    const inner = forms.flatMap((form) => (form.type === "array" ? formsOf(form.element) : []));
    return inner.length === 0 ? value : value.map((item) => convert(item, inner));
  }
  if (typeof value === "object" && value !== null) return convertObject(value, forms);
  const isMeant = (...types: readonly Form["type"][]): boolean =>
    forms.some(({ type }) => types.includes(type));
  const isText = isMeant("string", "enum");
  if (typeof value === "number" || typeof value === "boolean")
    return isText && !isMeant(typeof value) ? String(value) : value;
  if (typeof value !== "string" || isText) return value;
  const word = value.trim();
  if (isMeant("number") && NUMBER_PATTERN.test(word)) return Number(word);
  return isMeant("boolean") ? (BOOLEANS.get(word.toLowerCase()) ?? value) : value;
}

function convertObject(value: object, forms: readonly Form[]): object {
  const entries = Object.entries(value).flatMap(([name, item]: [string, unknown]) => {
    const inner = forms.flatMap((form) => {
      if (form.type === "record") return formsOf(form.valueType);
      const known = form.type === "object" && Object.hasOwn(form.shape, name) ? form.shape[name] : undefined;
      return known === undefined ? [] : formsOf(known);
    });
    if (inner.length > 0) return [[name, convert(item, inner)] as const];
    const isHolder = name.startsWith("x-") && forms.some(({ type }) => type === "object");
    return isHolder ? [] : [[name, item] as const];
  });
  return Object.fromEntries(entries);
}

/** The numbers of YAML's core schema (yaml.org/spec/1.2.2, 10.3.2), except infinity and NaN. */
const NUMBER_PATTERN = /^(?:[-+]?(?:\.\d+|\d+(?:\.\d*)?)(?:[eE][-+]?\d+)?|0o[0-7]+|0x[\da-fA-F]+)$/;

/** The booleans of YAML 1.1 (yaml.org/type/bool.html), which many tools still write. */
const BOOLEANS: ReadonlyMap<string, boolean> = new Map(
  [
    ["true", "yes", "on", "y"],
    ["false", "no", "off", "n"],
  ].flatMap((words, nth) => words.map((word) => [word, nth === 0] as const)),
);
