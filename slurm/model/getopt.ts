/** A mistake of the user. Commands print it as Slurm does, `sbatch: error: MESSAGE`, and exit with 1. */
export class SlurmError extends Error {
  override readonly name = "SlurmError";
}

interface Definition {
  readonly name: string;
  readonly value: "none" | "required" | "optional";
}

/** Options by each of their spellings, with the dashes. */
export type OptionTable = ReadonlyMap<string, Definition>;

/**
 * @param text a word for each option: its name and other spellings, then `=` if it needs a value or `?` if it may have
 *   one, as in `nodes,N= label,l exclusive?`
 */
export function optionTable(text: string): OptionTable {
  const entries = (text.match(/\S+/g) ?? []).flatMap((word) => {
    const [name = "", ...others] = word.replace(/[=?]$/, "").split(",");
    const withValue = word.endsWith("=") ? "required" : "optional";
    const definition: Definition = { name, value: /[=?]$/.test(word) ? withValue : "none" };
    return [name, ...others].map((one) => [`${one.length === 1 ? "-" : "--"}${one}`, definition] as const);
  });
  return new Map(entries);
}

const OPTIONS_MAX = 1_000;

export interface ParsedWords {
  /** In the order of the words, so that the last one counts in a `Map`. A flag has the empty value. */
  readonly options: readonly (readonly [name: string, value: string])[];
  /** Options that the table lacks, with their dashes. */
  readonly unknown: readonly string[];
  readonly operands: readonly string[];
}

/**
 * Reads words as getopt_long(3) does, abbreviations included. Throws a SlurmError.
 *
 * @param until with `operand`, the first word that is no option ends the options
 */
export function getopt(table: OptionTable, words: readonly string[], until: "operand" | "end"): ParsedWords {
  const options: [string, string][] = [];
  const unknown: string[] = [];
  const operands: string[] = [];
  const left = words.toReversed();
  for (let word = left.pop(); word !== undefined && word !== "--"; word = left.pop()) {
    if (!/^-./s.test(word)) {
      operands.push(word);
      if (until === "operand") break;
      continue;
    }
    if (options.length + unknown.length >= OPTIONS_MAX)
      throw new SlurmError(`give at most ${OPTIONS_MAX} options`);
    const isLong = word.startsWith("--");
    const [, spelling = "", attached] = (isLong ? /^([^=]*)(?:=(.*))?$/s : /^(..)(.+)?$/s).exec(word) ?? [];
    const found = isLong ? findLong(table, spelling) : table.get(spelling);
    if (found === undefined) unknown.push(spelling);
    else if (found.value === "none") {
      if (attached !== undefined && isLong) throw new SlurmError(`${spelling} takes no value`);
      if (attached !== undefined) left.push(`-${attached}`);
      options.push([found.name, ""]);
    } else {
      const value = attached ?? (found.value === "required" ? left.pop() : "");
      if (value === undefined) throw new SlurmError(`${spelling} needs a value`);
      options.push([found.name, value]);
    }
  }
  return { options, unknown, operands: [...operands, ...left.toReversed()] };
}

function findLong(table: OptionTable, spelling: string): Definition | undefined {
  const start = spelling.replaceAll("_", "-");
  if (table.has(start)) return table.get(start);
  const found = [...new Set([...table].filter(([one]) => one.startsWith(start)).map(([, one]) => one))];
  if (found.length <= 1) return found[0];
  throw new SlurmError(
    `${spelling} is ambiguous: write ${found.map(({ name }) => `--${name}`).join(" or ")}`,
  );
}
