import { plainSpelling } from "../../model/text/spelling.ts";
import { COUNTERPARTS, SOURCES, SYNONYMS, type Counterpart, type Source } from "./counterparts.ts";

/** One name of another system, with its row. */
export interface Entry {
  readonly source: Source;
  /** As that system's manual has it: `sky jobs queue`, `resources.cpu`, `--mem`. */
  readonly name: string;
  /** The part that a user would type here: `queue`, `cpu`, `--mem`. */
  readonly word: string;
  readonly row: Counterpart;
}

export function listEntries(rows: readonly Counterpart[]): readonly Entry[] {
  return rows.flatMap((row) =>
    (Object.keys(SOURCES) as Source[]).flatMap((source) =>
      (row[source]?.split(", ") ?? []).map((name) => ({
        source,
        name,
        word: name.replace(/.*[ .]/, ""),
        row,
      })),
    ),
  );
}

/** One entry for each row that has the word. A short option may have several meanings. */
export function findCounterparts(place: keyof typeof COUNTERPARTS, word: string): readonly Entry[] {
  const found = listEntries(COUNTERPARTS[place]).filter((entry) => isSameWord(entry.word, word));
  return found.filter(({ row }, nth) => found.findIndex((other) => other.row === row) === nth);
}

/** The first of the known names that means the same as the word. */
export function findSynonym(word: string, known: readonly string[]): string | undefined {
  return SYNONYMS.map((group) => group.split(" "))
    .filter((group) => group.some((other) => isSameWord(other, word)))
    .flat()
    .flatMap((other) => known.filter((name) => isSameWord(name, other)))[0];
}

/** The path and the value of a row's `field`. */
export function splitField(field: string): readonly [path: readonly string[], value: string] {
  const [path = "", value = ""] = field.split(/=(.*)/s);
  return [path.split("."), value];
}

/** A row's `field` as a line of YAML. */
export function formatField(field: string): string {
  const [path, value] = splitField(field);
  const plain = /^[[{]/.test(value)
    ? value
        .replaceAll(/(?<="):|,/g, "$& ")
        .replaceAll('"', "")
        .replaceAll("{", "{ ")
        .replaceAll("}", " }")
    : value;
  return path.reduceRight(
    (inner, key, depth) => (depth === 0 ? `${key}: ${inner}` : `{ ${key}: ${inner} }`),
    plain,
  );
}

/** `-n` and `-N` differ, but `--num-nodes`, `num_nodes` and `numNodes` do not. */
function isSameWord(one: string, other: string): boolean {
  return [one, other].some((word) => /^-\w$/.test(word))
    ? one === other
    : plainSpelling(one) === plainSpelling(other);
}
