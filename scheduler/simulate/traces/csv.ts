import type { Cell } from "./cell.ts";
import { TraceFault } from "./trace-fault.ts";

/** One row of a table, by the names in its header. */
export interface Row {
  readonly line: number;
  /** Throws a `TraceFault` if the table has no such column, or the row ends before it. */
  cell(name: string): Cell;
  /** An empty text if the table has no such column, or the row ends before it. */
  text(name: string): string;
}

type Value = Pick<Cell, "text" | "column">;

interface Header {
  /** The index of its line. */
  readonly at: number;
  readonly separator: string;
  readonly names: readonly string[];
  /** The needed columns that it lacks. */
  readonly missing: readonly string[];
}

const SEPARATORS = [",", ";", "\t", "|"];
/** The header is looked for in so many lines that are not empty. */
const TITLE_LINES_MAX = 100;
const TOTAL_LABEL = /^(?:(?:grand |sub-?)?totals?|sum|summe|gesamt)(?:$|[\s:])/i;

/**
 * Reads a table with a header, as programs and spreadsheets save it. Its values may be separated by commas, semicolons,
 * tabs or bars, and stand in quotes. Titles, comments, empty rows, repeated headers and totals are left out.
 *
 * @param needed the columns that it must have
 * @param isRecord true for a row that is no total, even if it begins with a name such as "sum"
 */
export function readCsv(
  text: string,
  needed: readonly string[],
  isRecord: (row: Row) => boolean = () => false,
): readonly Row[] {
  const lines = linesOf(text);
  const { at, separator, names, missing } = headerOf(lines, needed);
  if (missing.length > 0)
    throw new TraceFault(
      at + 1,
      1,
      `expected a header with the columns ${needed.join(", ")}; ${missing.join(", ")} ${missing.length === 1 ? "is" : "are"} missing`,
    );
  const twice = needed.find((name) => names.indexOf(name) !== names.lastIndexOf(name));
  if (twice !== undefined) throw new TraceFault(at + 1, 1, `two columns are named ${twice}: expected one`);

  const rows: Row[] = [];
  const sums = new Map(needed.map((name) => [name, 0]));
  for (const [index, line] of lines.entries()) {
    if (index <= at) continue;
    const values = cellsOf(line, separator);
    const first = values.find((value) => value.text !== "");
    if (first === undefined || (first.text.startsWith("#") && values.length < names.length)) continue;
    const row = rowOf(values, names, index + 1, line.length);
    if (needed.every((name) => columnName(row.text(name)) === name)) continue;
    const extra = values.slice(names.length).find((value) => value.text !== "");
    if (extra !== undefined)
      throw new TraceFault(
        row.line,
        extra.column,
        `this line has ${values.length} values, but the header has ${names.length}; quote any value that contains ${JSON.stringify(separator)}`,
      );
    if (TOTAL_LABEL.test(first.text) && !isRecord(row)) {
      if (needed.some((name) => Number(row.text(name)) === sums.get(name))) continue;
      throw new TraceFault(
        row.line,
        first.column,
        `${JSON.stringify(first.text)} looks like a total, but is not the sum of the rows above: remove or rename this row`,
      );
    }
    for (const [name, sum] of sums) sums.set(name, sum + Number(row.text(name)));
    rows.push(row);
  }
  for (const name of needed) refuseAmbiguousPoints(rows, name);
  return rows;
}

/** In many countries `1.500` is 1500. Another value of the column, such as `0.25` or `1500`, shows that it is not. */
function refuseAmbiguousPoints(rows: readonly Row[], name: string): void {
  const pointed = rows.find((row) => row.text(name).includes("."));
  if (pointed === undefined || !rows.every((row) => /^(?:0|[1-9]\d{0,2}(?:\.\d{3})*)$/.test(row.text(name))))
    return;
  const { text, line, column } = pointed.cell(name);
  throw new TraceFault(
    line,
    column,
    `${name} is "${text}", where the dot could be a thousands separator: write ${text.replaceAll(".", "")}, or ${text}0 for a fraction`,
  );
}

/** Whether the table's header has this column. */
export function hasColumn(text: string, name: string): boolean {
  return headerOf(linesOf(text), [name]).missing.length === 0;
}

/** A row with line breaks in a quoted value becomes one line. Empty lines follow it, so that later ones keep their numbers. */
function linesOf(text: string): readonly string[] {
  const rows = text
    .replace(/^\uFEFF/, "")
    .replaceAll(/\r\n?/g, "\n")
    .matchAll(/^(?:(?<=^|[,;\t|])(?:"[^"]*")+(?=$|[,;\t|])|[^\n])*/gm);
  return [...rows].flatMap(([row]) => {
    const parts = row.split("\n");
    return parts.map((_, nth) => (nth === 0 ? parts.join(" ") : ""));
  });
}

/** The first line with most of the needed columns. */
function headerOf(lines: readonly string[], needed: readonly string[]): Header {
  let best: Header = { at: 0, separator: ",", names: [], missing: needed };
  for (const [at, line] of lines
    .entries()
    .filter(([, one]) => one.trim() !== "")
    .take(TITLE_LINES_MAX)) {
    for (const separator of SEPARATORS) {
      const names = cellsOf(line, separator).map(({ text }) => columnName(text));
      const missing = needed.filter((name) => !names.includes(name));
      if (missing.length < best.missing.length) best = { at, separator, names, missing };
    }
  }
  return best;
}

/** `Submit Time` means `submit_time`. */
function columnName(text: string): string {
  return text
    .trim()
    .toLowerCase()
    .replaceAll(/[\s-]+/g, "_");
}

function rowOf(values: readonly Value[], names: readonly string[], line: number, length: number): Row {
  const valueOf = (name: string): Value | undefined => values[names.indexOf(name)];
  return {
    line,
    text: (name) => valueOf(name)?.text ?? "",
    cell: (name) => {
      const value = valueOf(name);
      if (value !== undefined) return { ...value, line, name };
      throw new TraceFault(
        line,
        length + 1,
        `the line ends after ${values.length} of ${names.length} values: expected ${name}`,
      );
    },
  };
}

function cellsOf(line: string, separator: string): readonly Value[] {
  const cells: Value[] = [];
  let from = 0;
  for (let at = 0, quoted = false; at <= line.length; at++) {
    if (line[at] === '"') quoted = !quoted;
    if (at < line.length && (quoted || line[at] !== separator)) continue;
    const raw = line.slice(from, at);
    const trimmed = raw.trim();
    const text = /^".*"$/.test(trimmed) ? trimmed.slice(1, -1).replaceAll('""', '"') : trimmed;
    cells.push({ text, column: from + 1 + (raw.length - raw.trimStart().length) });
    from = at + 1;
  }
  return cells;
}
