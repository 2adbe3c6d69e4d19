import { TraceFault } from "./trace-fault.ts";

/** Columns in which users can put bars and line breaks. */
const FREE_TEXT = /jobname|comment|constraints|submitline|workdir|extra|wckey|container|std(?:in|out|err)/i;
const TIME = /^(?:\d{4}-\d\d-\d\d[T ][\d:]+|\d{9,10})$/;
const RESOURCES = /^\S*\b(?:cpu|mem|node|gres\/gpu)=\d\S*$/;
const EMPTY_OR_COMMENT = /^\s*(?:#|```|$)/;
const READ = /^(?:jobid|user|submit|eligible|start|elapsed|timelimit|alloctres)(?:raw)?$/i;

/** sacct quotes nothing. This blanks users' text that has bars or line breaks. All other values keep their line and column. */
export function blankFreeText(text: string): string {
  const lines = text.split(/\r\n|\n|\r/);
  const headerAt = lines.findIndex((line) => line.includes("|") && /alloctres/i.test(line));
  const header = lines[headerAt];
  if (header === undefined || header.includes('"')) return text;
  const names = header.split("|").map((name) => name.trim());
  const free = [...names.keys()].filter((at) => FREE_TEXT.test(names[at] ?? ""));
  const read = [...names.keys()].filter((at) => READ.test(names[at] ?? ""));
  const submitAt = names.findIndex((name) => /^submit$/i.test(name));
  const resourcesAt = names.findIndex((name) => /^alloctres$/i.test(name));
  const lastRead = Math.max(...read);
  const endsWithText = free.some((at) => at > lastRead);
  // Other columns have resources too, such as ReqTRES.
  const isMisplaced = (value: string, at: number): boolean =>
    isResources(value) && !/tres/i.test(names[at] ?? "");
  const isAligned = (values: readonly string[]): boolean =>
    values.length > lastRead &&
    isTime(values[submitAt]) &&
    (values[resourcesAt] === "" ? !values.some(isMisplaced) : isResources(values[resourcesAt]));

  /** Null if the line's values cannot be told apart. */
  const blankLine = (values: readonly string[]): string | null => {
    const bars = values.length - names.length;
    if (bars === 0) return values.join("|");
    // A line with neither a time nor resources is no record. It may be the rest of a text with line breaks.
    const isRecord = values.length > 1 && values.some((value) => isTime(value) || isResources(value));
    if (!isRecord && (endsWithText || EMPTY_OR_COMMENT.test(values.join("")))) return "";
    if (bars < 0) return isAligned(values) || Math.min(...free) > lastRead ? values.join("|") : null;
    const readings = free.map((at) => blankColumn(values, at, bars)).filter(isAligned);
    const [first] = readings;
    const isClear = readings.every((other) => read.every((at) => other[at] === first?.[at]));
    return first !== undefined && isClear ? first.join("|") : null;
  };

  const blanked = lines.map((line, index) => {
    const unquoted = line.replaceAll('"', "'");
    if (index <= headerAt || free.length === 0) return unquoted;
    const plain = blankLine(unquoted.split("|"));
    if (plain !== null) return plain;
    const columns = free.map((at) => names[at]).join(", ");
    throw new TraceFault(
      index + 1,
      1,
      `this line does not have the header's ${names.length} values, as with a bar or a line break in users' text: leave out ${columns}`,
    );
  });
  return blanked.join("\n");
}

/** The values, if this column has all the surplus bars. */
function blankColumn(values: readonly string[], at: number, bars: number): readonly string[] {
  const { length } = values.slice(at, at + bars + 1).join("|");
  return values.toSpliced(at, bars + 1, " ".repeat(length));
}

function isTime(value = ""): boolean {
  return TIME.test(value.trim());
}

function isResources(value = ""): boolean {
  return RESOURCES.test(value.trim());
}
