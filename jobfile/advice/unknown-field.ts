import type { z } from "zod";
import { NO_SUCH_FIELD } from "../../model/fault.ts";
import { findMisspelt, plainSpelling } from "../../model/text/spelling.ts";
import { withLongNames } from "../canonical.ts";
import { formsOf } from "../text/as-meant.ts";
import type { Path } from "../text/document-path.ts";
import { OUTPUTS_ALLOWED, type Counterpart } from "./counterparts.ts";
import { findCounterparts, findSynonym, formatField, splitField } from "./find-counterparts.ts";

export interface FileForm {
  readonly kind: "job" | "pool" | "sweep";
  readonly schema: z.ZodType;
}

/** Deeper fields mean too little by their name alone. */
const SEARCH_DEPTH = 3;
const PLACES_NAMED_MAX = 2;
const AT_TOP = " at the top level";

/**
 * The `allowed` of the fault for an unknown field; undefined if nothing is known about its name. Its meaning counts before its
 * spelling.
 *
 * @param known the fields of the object at `path`
 */
export function adviseOnField(
  name: string,
  path: Path,
  known: readonly string[],
  { kind, schema }: FileForm,
): string | undefined {
  const restyled = known.find((other) => plainSpelling(other) === plainSpelling(name));
  if (restyled !== undefined) return `did you mean ${restyled}?`;
  if (path.at(-1) === "outputs" && findMisspelt(name, known) === undefined) return OUTPUTS_ALLOWED;
  // SkyPilot and dstack have much under `resources` that stands at the top here.
  const isAtTop = path.every(
    (key, nth) =>
      ["resources", "alternatives", "components"].includes(String(key)) ||
      typeof key === "number" ||
      path[nth - 1] === "components",
  );
  const elsewhere = findElsewhere(name, schema);
  const [entry] = isAtTop && !elsewhere[0]?.endsWith(AT_TOP) ? findCounterparts(kind, name) : [];
  if (entry !== undefined) return describeCounterpart(entry.row, path.includes("resources"));

  // Pool files and Batch AI's form have a job's fields under their long names.
  const ofJob = findCounterparts("job", name).flatMap(({ row }) =>
    row.lacks ? [] : splitField(row.field ?? "")[0],
  );
  const names = [name, ...ofJob.slice(0, 1)].flatMap((one) => [
    one,
    ...Object.keys(withLongNames({ [one]: "" })),
  ]);
  const beside =
    findSynonym(name, known) ?? names.find((one) => known.includes(one)) ?? findMisspelt(name, known);
  const meant =
    beside === undefined
      ? (names.map((one) => findElsewhere(one, schema)).find(({ length }) => length > 0) ?? [])
      : [beside];
  return meant.length === 0 ? undefined : `did you mean ${meant.join(" or ")}?`;
}

function describeCounterpart(
  { field, option, command, note, lacks }: Counterpart,
  isNested: boolean,
): string {
  if (field !== undefined && !lacks) {
    const place = isNested ? AT_TOP : "";
    return `did you mean ${splitField(field)[0][0]}${place}, as in ${formatField(field)}${note ? ` (${note})` : ""}?`;
  }
  const way = field ? formatField(field) : option ? `the option ${option}` : command && `gpumesh ${command}`;
  const advice = way && (lacks ? `the nearest is ${way}` : `use ${way}`);
  return NO_SUCH_FIELD + [advice, note].filter(Boolean).join("; ");
}

/** The paths of the fields with this name that are nearest to the top of the file. */
function findElsewhere(name: string, schema: z.ZodType): readonly string[] {
  let level: readonly (readonly [path: readonly string[], schema: z.core.$ZodType])[] = [[[], schema]];
  for (let depth = 0; depth < SEARCH_DEPTH; depth++) {
    level = level.flatMap(([path, outer]) =>
      formsOf(outer).flatMap((form) =>
        Object.entries(form.type === "object" ? form.shape : {}).map(
          ([key, inner]) => [[...path, key], inner] as const,
        ),
      ),
    );
    const found = level.filter(([path]) => plainSpelling(path.at(-1) ?? "") === plainSpelling(name));
    const paths = new Set(found.map(([path]) => (depth === 0 ? `${path[0]}${AT_TOP}` : path.join("."))));
    if (paths.size > 0) return [...paths].slice(0, PLACES_NAMED_MAX);
  }
  return [];
}
