import { SlurmError } from "../getopt.ts";

export type Value = string | number;

/** A field of squeue or sinfo: its letter for `-o` (or none), its name for `-O`, and its heading. */
export type Field<Row> = readonly [
  letter: string,
  name: string,
  heading: string,
  value: (row: Row) => Value,
  sortKey?: (row: Row) => Value,
];

export interface Column<Row> {
  readonly field: Field<Row>;
  /** 0 for that of each value, `#` for that of the longest. */
  readonly width: number | "#";
  readonly isRight: boolean;
}

/** Columns, and the text between them. */
export type Layout<Row> = readonly (Column<Row> | string)[];

const COLUMNS_MAX = 200;
const WIDTH_MAX = 4_096;

export function parseWidth(digits: string): number {
  if (Math.abs(Number(digits)) > WIDTH_MAX)
    throw new SlurmError(`a field can be at most ${WIDTH_MAX} characters wide`);
  return Number(digits);
}

export function checkColumns(count: number): void {
  if (count > COLUMNS_MAX) throw new SlurmError(`a format can have at most ${COLUMNS_MAX} fields`);
}

/** `-o`: `%[.][width]letter` among other text. */
export function parseFormat<Row>(fields: readonly Field<Row>[], format: string): Layout<Row> {
  const text =
    format === "%all" ? fields.flatMap(([letter]) => (letter ? `%${letter}` : [])).join("|") : format;
  checkColumns(text.split("%").length - 1);
  return [...text.matchAll(/%(\.?)(#|\d*)(.?)|[^%]+/gs)].map(([whole, dot, width = "", letter]) => {
    if (letter === undefined || letter === "%") return letter ?? whole;
    return {
      field: findField(fields, 0, letter),
      width: width === "#" ? width : parseWidth(width),
      isRight: dot === ".",
    };
  });
}

/** `-O`: a list of `name[:[.][width][suffix]]`. */
export function parseLongFormat<Row>(fields: readonly Field<Row>[], format: string): Layout<Row> {
  const items = format.match(/[^,]+/g) ?? [];
  checkColumns(items.length);
  return items.flatMap((item) => {
    const [, name = "", dot, width = "20", suffix = ""] = /^([^:]*)(?::(\.?)(\d*)(.*))?$/s.exec(item) ?? [];
    return [
      {
        field: findField(fields, 1, name.trim().toLowerCase()),
        width: parseWidth(width),
        isRight: dot === ".",
      },
      suffix,
    ];
  });
}

function findField<Row>(fields: readonly Field<Row>[], by: 0 | 1, key: string): Field<Row> {
  const known = fields.filter((field) => field[by] !== "");
  const found = known.find((field) => field[by] === key);
  if (found !== undefined) return found;
  throw new SlurmError(
    `Invalid format specification: ${key}; the fields are ${known.map((field) => field[by]).join(" ")}`,
  );
}

export function renderTable<Row>(layout: Layout<Row>, rows: readonly Row[], hasHeader: boolean): string {
  const columns = layout.map((column) => {
    if (typeof column === "string") return column;
    const [, , heading, value] = column.field;
    const cells = [heading, ...rows.map((row) => oneLine(value(row)))];
    const width =
      column.width === "#" ? cells.reduce((most, { length }) => Math.max(most, length), 0) : column.width;
    // Slurm never cuts a duration.
    const cut = (cell: string): string =>
      width === 0 || /^[\d-]+(?::\d\d)+$/.test(cell) ? cell : cell.slice(0, width);
    return cells.map((cell) => (column.isRight ? cut(cell).padStart(width) : cut(cell).padEnd(width)));
  });
  const all = Array.from({ length: rows.length + 1 }, (_, nth) =>
    columns.map((cells) => (typeof cells === "string" ? cells : cells[nth])).join(""),
  );
  return lines(all.slice(hasHeader ? 0 : 1));
}

/** @param order letters of fields, each with `-` before it for descending order */
export function sortRows<Row>(
  fields: readonly Field<Row>[],
  rows: readonly Row[],
  order: string,
): readonly Row[] {
  return (order.match(/-?[^-+,#]/g) ?? []).reduceRight((sorted, word) => {
    const [, , , value, key = value] = findField(fields, 0, word.slice(-1));
    const sign = word.startsWith("-") ? -1 : 1;
    const keyed = sorted.map((row) => [key(row), row] as const);
    return keyed.toSorted(([a], [b]) => sign * (Number(a > b) - Number(a < b))).map(([, row]) => row);
  }, rows);
}

/** Another user's job name must not add rows or control the terminal. */
export function oneLine(value: Value): string {
  return String(value).replaceAll(/[\p{Cc}\p{Cf}\p{Zl}\p{Zp}]/gu, "?");
}

export function lines(texts: readonly string[]): string {
  return texts.map((text) => `${text}\n`).join("");
}

/** `[D-]HH:MM:SS` */
export function duration(seconds: number): string {
  if (seconds === Infinity) return "UNLIMITED";
  const days = Math.floor(seconds / 86_400);
  return (days > 0 ? `${days}-` : "") + new Date(seconds * 1_000).toISOString().slice(11, 19);
}

export function memory(mebibytes: number): string {
  if (mebibytes === 0) return "0";
  return mebibytes % 1_024 === 0 ? `${mebibytes / 1_024}G` : `${mebibytes}M`;
}

/** Slurm's "trackable resources". */
export function tres(cpus: number, mebibytes: number, nodes: number, gpus: number): string {
  return [`cpu=${cpus}`, `mem=${memory(mebibytes)}`, `node=${nodes}`, `gres/gpu=${gpus}`]
    .filter((one) => !one.endsWith("=0"))
    .join(",");
}

/** The first line of `--long`, as ctime(3) writes it. */
export function dateLine(now: number): string {
  const [weekday, month, day = "", year, clock] = new Date(now).toString().split(" ");
  return `${weekday} ${month} ${day.replace(/^0/, " ")} ${clock} ${year}\n`;
}
